// What a campaign knows about a run before it starts, derived from the run's script. Pure; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "harness/campaign/feature_filter.h"

namespace ordeal::harness {

struct Target;
namespace script {
struct Script;
}

struct RunProfile {
  RunFeatures features{};
  int faults = 0;
  std::uint64_t disk_bytes = 0;        // estimate of what the data of all nodes occupies, with copies
  bool is_long = false;                // it takes minutes
  bool is_heavy = false;               // it writes much data in a short time
  std::chrono::nanoseconds length{0};  // estimated
  bool suits_simulation = false;       // it moves little data, and measures no resources
};

// `plan` is the name of the campaign's entry.
RunProfile profile_of(const script::Script& script, const std::string& plan, const Target& target);

}  // namespace ordeal::harness
