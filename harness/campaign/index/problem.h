// A reason, other than a failed run, why a campaign is not green. Plain values; any thread.

#pragma once

#include <cstdint>
#include <string>

namespace ordeal::harness {

// The most serious kind comes first. The index stores these numbers, so they must not change.
enum class ProblemKind : std::uint8_t {
  rejected = 0,         // flags or files cannot be used
  aborted = 1,          // an error ended the campaign
  harness_failure = 2,  // ordeal or its environment failed in a run or in a shard
  build_failed = 3,
  missing_shards = 4,
  stopped_early = 5,
  inconclusive = 6,  // no run passed or failed
  too_short = 7,     // the budget ended before enough had been tested
};

struct Problem {
  ProblemKind kind = ProblemKind::aborted;
  std::string subject{};  // a build or a shard; empty: the campaign. The index keeps one problem per kind and subject
  std::string text{};     // stands alone: "build main: exit status 2: ..."
};

}  // namespace ordeal::harness
