// Gathers what the reports say about a history in one pass over its events. A run of several days takes no more memory
// than one of a minute. Any history will do, even one that the checker refuses; operations.h says how calls and returns
// are paired. One thread.

#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/event.h"
#include "checker/groups/topology.h"
#include "checker/pipeline/check_kind.h"
#include "checker/statistics/history_statistics.h"
#include "harness/record/events/failure_moment.h"
#include "harness/record/events/fault_spans.h"
#include "harness/record/events/snapshots_seen.h"
#include "harness/record/events/time_slices.h"
#include "harness/record/results/progress_history.h"
#include "harness/record/results/results.h"
#include "harness/record/results/role_history.h"

namespace ordeal::harness {

// A node said that it is the leader.
struct Leadership {
  std::chrono::nanoseconds since{0};
  std::string node;
  std::int64_t term = 0;                            // 0: not told
  std::optional<std::chrono::nanoseconds> until{};  // when it said that it no longer is
  bool inferred = false;                            // the node reported nothing
};

// A role or group from this time on.
struct GroupChange {
  std::chrono::nanoseconds time;
  checker::Group group;
};

class HistoryDigest {
 public:
  HistoryDigest() = default;
  explicit HistoryDigest(checker::HistoryStatistics statistics);  // supports only count_into() and faults()

  void observe(const checker::Event& event);
  // Progress is expected between these two times. If they are not called: between the first event of a client and the
  // last.
  void load_began(std::chrono::nanoseconds time);
  void load_ended(std::chrono::nanoseconds time);

  // Everything of Results that the history alone says: operations, errors, latencies, faults, longest_stall.
  void count_into(Results& results) const;

  bool empty() const { return events_ == 0; }
  std::chrono::nanoseconds end() const { return end_; }  // the latest time of all events
  const std::vector<FaultSpan>& faults() const { return faults_.spans(); }
  const std::vector<Leadership>& leaders() const { return leaders_.empty() ? inferred_leaders_ : leaders_; }
  const RoleHistory& roles() const { return roles_; }
  const ProgressHistory& progress() const { return progress_; }
  const std::vector<GroupChange>& groups() const { return groups_; }
  // For the checks whose failures are events of the history, such as steps and liveness.
  std::vector<FailureMoment> moments_of(checker::CheckKind check) const;
  const std::vector<SnapshotSeen>& snapshots() const { return snapshots_.seen(); }
  const std::set<std::string>& nodes() const { return nodes_; }  // nodes that events name; only the first few hundred
  TimeSlices slices(std::chrono::nanoseconds end, std::size_t most) const;

 private:
  void observe_client(const checker::Event& event);
  void observe_leader(const checker::Event& event);
  void observe_inferred_leader(const checker::Event& event);
  void observe_failure(const checker::Event& event);
  bool is_under_load(std::chrono::nanoseconds time) const;

  std::uint64_t events_ = 0;
  std::chrono::nanoseconds end_{0};
  checker::HistoryStatistics statistics_;
  std::set<checker::Process> deleting_;
  OutcomeCounts deletes_;
  TimeSlicer slicer_;
  FaultSpans faults_;
  std::vector<Leadership> leaders_, inferred_leaders_;
  std::set<std::string> inferred_from_;
  RoleHistory roles_;
  ProgressHistory progress_;
  std::vector<GroupChange> groups_;
  std::map<checker::CheckKind, std::vector<FailureMoment>> failures_;
  std::chrono::nanoseconds step_began_{0}, healed_{0};
  std::optional<std::chrono::nanoseconds> stall_at_violation_;  // afterwards ordeal itself pauses the nodes
  SnapshotsSeen snapshots_;
  std::set<std::string> nodes_;

  std::optional<std::chrono::nanoseconds> began_, ended_;  // of the load
  checker::Stall under_load_;
};

}  // namespace ordeal::harness
