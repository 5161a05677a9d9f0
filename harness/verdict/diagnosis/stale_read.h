// Who served a stale read, by the role that its node reported before and after it. Pure; any thread.

#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "harness/verdict/diagnosis/clues.h"
#include "harness/verdict/diagnosis/seen_circumstance.h"

namespace ordeal::harness {

struct StaleRead {
  std::string node;  // that served it
  std::chrono::nanoseconds called{0};
  std::string acknowledged_by{};  // the node that acknowledged the newer value; empty: unknown
};

// nullopt: the facts fit no circumstance, or the newer value was lost, so that the read is not to blame.
std::optional<SeenCircumstance> observe_stale_read(const StaleRead& read, const Clues& clues);

}  // namespace ordeal::harness
