// What happened around a violation, for whoever looks for its cause: faults that had an effect, elections, snapshots,
// nodes that ended. What most likely did it stands first. Pure; any thread.
//
//   write 7 → ok     power failure of n2     n3 leads     read → 5   ← impossible
//   ^ from here ------------------------------------------ to here ^
//
// The time in question begins with the call of the last operation that was still right: what it showed or changed is
// contradicted afterwards. For a conflict between statuses of nodes it begins with the last one that can have been
// right. A fault counts if it was injected, active or healed in that time; an earlier one only if it made calls to a
// node's disk fail, and the node went on, or if it was the last to take unsynced data from a named node.

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/status/status_check.h"
#include "checker/verdict.h"
#include "harness/record/events/fault_spans.h"
#include "harness/record/events/history_digest.h"
#include "harness/record/events/snapshots_seen.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

struct Surroundings {
  const std::vector<FaultSpan>& faults;
  const std::vector<Leadership>& leaders;  // in the order of their times
  const std::vector<NodeExit>& exits;
  const std::vector<SnapshotSeen>& snapshots;
};

struct TimeInQuestion {
  std::chrono::nanoseconds from{0}, to{0};
  bool holds(std::chrono::nanoseconds time) const { return time >= from && time <= to; }
  bool meets(const FaultSpan& fault) const { return fault.began <= to && (!fault.healed || *fault.healed >= from); }
};

// What a failure is about.
struct Inquiry {
  TimeInQuestion time{};                // ends at 0 if the evidence has no times
  std::set<std::string> nodes{};        // that it names
  std::chrono::nanoseconds written{0};  // when the data was written that may be lost
};

Inquiry inquiry_into(const checker::Witness& witness);
Inquiry inquiry_into(const checker::StatusConflict& conflict);
Inquiry inquiry_into(const NodeExit& crash, const Surroundings& around);

// What happened in the time in question.
struct NearbyEvents {
  bool unsynced_loss = false;       // a power failure may have taken the data in question
  bool ignored_disk_error = false;  // at a node that the failure names
};

NearbyEvents nearby_events(const Inquiry& question, const Surroundings& around);

// One line for each event. Of many events, the first of each kind is always among those listed.
std::vector<std::string> suspects(const Inquiry& question, const Surroundings& around);

}  // namespace ordeal::harness
