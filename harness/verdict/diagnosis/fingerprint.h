// Names each violation with a short text that is equal for violations of the same kind, whatever their seeds, values,
// nodes and times. Pure; any thread.
//
//   linearizable/stale-read/links        check / what went wrong / the class of the latest fault
//   exits/assertion-index-failed/nodes   the cause of a crash, without numbers
//
// A name consists of fixed words of the checks (EventCheck::anomaly), the shape of the witness, or the target's own
// message. It never depends on ordeal's sentences, since their wording may change.

#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/record/events/fault_spans.h"
#include "harness/record/events/history_digest.h"
#include "harness/record/results/results.h"
#include "harness/record/results/role_history.h"

namespace ordeal::harness {

// One thing that a failed check has found. A check may find several, such as two different crashes.
struct Violation {
  checker::Finding finding{};  // its summary describes only this violation
  std::string anomaly{};       // the middle of its fingerprint; may be empty
  // As versions up to 0.3.0 named it. `known` files may list that name, so its rules must not change.
  std::string former_anomaly{};
  std::optional<std::chrono::nanoseconds> time{};
  std::string node{};                    // that a crash or a sanitizer has ended; empty: none
  std::vector<std::string> lines{};      // what the node logged about it
  bool was_follower = false;             // another node was the last to lead before the crash
  std::vector<FailureMoment> moments{};  // when an outage began and ended
};
using Violations = std::map<std::string, std::vector<Violation>>;  // by check

inline constexpr const char* stale_read_anomaly = "stale-read";
inline constexpr const char* lost_write_anomaly = "lost-write";

// `anomaly` is the check's own text for the kind of violation; empty: it has none.
Violation violation_in(const checker::Finding& finding, const std::string& anomaly = "");
// `recorded` has the same exits with the lines of the history (crash_lines.h).
std::vector<Violation> crashes_among(const std::vector<NodeExit>& exits, const std::vector<NodeExit>& recorded,
                                     const RoleHistory& roles = {});
// `signatures` has one for each detail, or none.
std::vector<Violation> alarms_in(const checker::Finding& finding, const std::vector<std::string>& signatures = {});
// For a stale read that has proved to be one.
void call_it_lost_write(checker::Finding& finding);
void call_it_lost_write(Violation& violation);

std::string fingerprint_of(const std::string& check, const std::string& anomaly, std::chrono::nanoseconds time,
                           const std::vector<FaultSpan>& faults);

// Compares two fingerprints without their last part.
bool equal_except_for_fault(std::string_view one, std::string_view other);

}  // namespace ordeal::harness
