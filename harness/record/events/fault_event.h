// Makes the history's event for a fault. It says itself which nodes it affects (checker/status/affected.h), so
// that nothing that judges a run needs to know faults by name. Pure; any thread.

#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "checker/event.h"
#include "nemesis/inject/injector.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

// `phase`: "injected" or "healed". `since`: when that began, as it may take a while; nullopt: nothing was done.
// `label` replaces the fault's own description, unless it is empty.
checker::Event fault_event(const nemesis::ScheduledFault& fault, std::string_view phase, const nemesis::Aim& aim,
                           const nemesis::Evidence& evidence,
                           std::optional<std::chrono::nanoseconds> since = std::nullopt, const std::string& label = "");

// Reports to the checks which nodes vote from now on. Empty: that is unknown.
checker::Event voters_event(const nemesis::Nodes& voters);

}  // namespace ordeal::harness
