// How long clients should wait for an answer. A node that was paused or cut off while another one became leader may
// give outdated answers when it goes on; a client that has given up by then never sees them. Pure; any thread.

#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "harness/spec/plan/plan.h"

namespace ordeal::harness {

// For a plan without `timeout`: longer than each of its pauses, within reason.
std::chrono::nanoseconds usual_timeout(const nemesis::NemesisSpec& nemesis);

// What is wrong with the plan's own timeout, and the cure; nullopt: it is longer than every pause.
std::optional<std::string> impatience(const Plan& plan);

}  // namespace ordeal::harness
