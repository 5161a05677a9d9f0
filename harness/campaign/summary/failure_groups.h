// Groups the failed runs of a campaign, so that one bug is reported once. Pure; any thread.
//
//   run  symptom                  faults            experiments       group
//   1    linearizable/stale-read  partition, kill   needs partition   inconsistency, needs partition
//   2    counter/lost             partition                           inconsistency, needs partition
//   3    linearizable/stale-read  kill                                linearizable/stale-read
//   4    crash/index-failed       partition                           crash/index-failed
//
// A run with several failures is in several groups, but its new inconsistencies share one, since they usually have one
// cause. Known failures are grouped by fingerprint alone, so that a known failure never absorbs a new one.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/campaign/index/campaign_index.h"

namespace ordeal::harness {

struct FailureGroup {
  std::string fingerprint{};  // of the first run
  // A row for each failure, which is the only one in its `failures`.
  std::vector<RunRow> runs{};  // the most useful first: explained ones, shrunk ones, complete directories, small ones
  bool is_known = false;
  std::string link{};        // only for a known failure
  bool seen_before = false;  // an earlier campaign had all of its fingerprints
  std::string name{};
  std::string bisect{};  // the command that finds the commit (regressions.h); empty: there is none

  std::uint64_t run_count() const;
};

bool is_shrunk(const RunRow& run);  // and the file is still there

// Leaves `link`, `seen_before` and `bisect` to the caller.
std::vector<FailureGroup> group_failures(const std::vector<RunRow>& runs,
                                         const std::function<bool(const RunFailure&)>& is_known);

std::vector<FailureGroup> split_by_fingerprint(const FailureGroup& group);  // the first part has its first run

}  // namespace ordeal::harness
