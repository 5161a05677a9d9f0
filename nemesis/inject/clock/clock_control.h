// Sets and reads the clocks of a running process that was prepared by clock_patch.h. Any thread, but only one at a time
// for the same process.

#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>

#include "nemesis/inject/clock/clock_page.h"
#include "nemesis/plan/clock_skew.h"

namespace ordeal::nemesis {

// `page`: what control_clocks() returned for the process, or for the one from which it was forked. Both functions throw
// std::runtime_error if the machine refuses. false or nullopt: the page does not exist, because the process has ended
// or has executed another program.
bool set_clocks(pid_t process, std::uintptr_t page, const ClockSetting& setting);
std::optional<ClockSlot> current_slot(pid_t process, std::uintptr_t page);

// Reads the clocks of this process, which nobody changes.
RealTime real_time();

}  // namespace ordeal::nemesis
