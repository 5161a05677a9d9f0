// Which known bug a stale read looks like, by who led when it was answered. Pure; any thread.

#pragma once

#include <chrono>
#include <string>

#include "harness/report/diagnosis/clues.h"

namespace ordeal::harness {

struct StaleRead {
  std::string asked;  // the node that answered it
  std::chrono::nanoseconds called{0};
  std::string acknowledged_by{};  // the node that acknowledged the newer value; empty: not known
};

// A few sentences, with what would confirm them; empty if nothing known looks like this.
std::string explain(const StaleRead& read, const Clues& clues);

}  // namespace ordeal::harness
