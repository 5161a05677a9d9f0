// Groups the failed runs of a campaign by bug. No verdict or exit code depends on the groups. Pure; any thread.
//
// Failures start in one group if they break the same guarantee under the same circumstance (broken_guarantee.h). A
// group is then split if its runs logged different unusual lines, or lack a fault that an experiment has shown to be
// needed. Groups are joined if they share their unusual line, or if the same runs keep showing both.
//
//   run  failures                       unusual lines       group
//   1    crash: fatal exit              listener stopped    A
//   2    crash: fatal exit              listener stopped    A
//   3    crash: fatal exit              no snapshot found   B
//   4    replicas diverge, stale read                       C
//   5    replicas diverge, stale read                       C
//   6    stale read                                         C
//
// A run with several failures can be in several groups, but its inconsistencies share one. Only failures that the same
// `known` entry covers, or none, share a group, so a known failure never absorbs a new one.

#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "harness/campaign/index/campaign_index.h"
#include "harness/verdict/diagnosis/passed_runs.h"

namespace ordeal::harness {

// What most runs of a group did, and few passed runs.
struct SharedTrait {
  std::string text{};  // as in Trait
  std::uint64_t runs = 0, passed_runs = 0;
};

struct FailureGroup {
  std::string fingerprint{};  // of the first run
  // A row for each failure, which is the only one in its `failures`.
  std::vector<RunRow> runs{};  // the most useful first: explained ones, shrunk ones, complete directories, small ones
  bool is_known = false;
  std::string link{};        // only for a known failure
  bool seen_before = false;  // by an earlier campaign
  std::string name{};        // "stale-read/deposed-leader"
  std::string bisect{};      // the command that finds the commit (regressions.h); empty: there is none
  std::string id{}, title{};
  std::string first_seen{};            // UTC, ISO 8601
  std::set<std::string> guarantees{};  // `name`, and those of the groups that have joined
  std::vector<std::string> reasons{};  // why the runs belong together, as sentences
  std::vector<SharedTrait> shared{};   // by time
  std::vector<std::string> lines{};    // the unusual log templates that all runs have, by time
  std::string telltale{};              // the last of those that sets it apart from other groups; empty: there is none
  std::uint64_t compared_with = 0;     // passed runs
  KnownFailure entry{};                // that covers it

  std::uint64_t run_count() const;
  // The run with the fewest operations, among those that have kept the most of their directory.
  const RunRow& smallest_run() const;
};

bool is_shrunk(const RunRow& run);  // and the file is still there

struct GroupingContext {
  std::function<const KnownFailure*(const RunFailure&, const std::string& target)> find_known =
      [](const auto&, const auto&) { return nullptr; };
  std::function<PassedRuns(const std::string& target)> passed_runs = [](const std::string&) { return PassedRuns(); };
};

// Leaves `id`, `seen_before` and `bisect` to the caller. `first_seen` is that of these runs.
std::vector<FailureGroup> group_failures(const std::vector<RunRow>& runs, const GroupingContext& context);

std::vector<FailureGroup> split_by_fingerprint(const FailureGroup& group);  // the first part has its first run

}  // namespace ordeal::harness
