// One thing that went wrong in a run, together with what follows from it. Pure; any thread.
//
//   fingerprint                      symptom                       kind
//   linearizable/stale-read/links    linearizable/stale-read       inconsistency
//   exits/assertion-failed/nodes     crash/assertion-failed        crash
//   availability/outage/no-fault     outage                        outage
//
// The fingerprint and the symptom are identifiers. Only this module composes them or takes them apart.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/pipeline/check_kind.h"
#include "checker/verdict.h"
#include "harness/record/results/trait.h"

namespace ordeal::harness {

inline constexpr const char* stale_read_anomaly = "stale-read";
inline constexpr const char* lost_write_anomaly = "lost-write";
inline constexpr const char* unknown_value_anomaly = "unknown-value";

enum class FailureKind : std::uint8_t {
  inconsistency,  // of the data, whichever check has noticed it
  outage,
  crash,
  alarm,           // in a log, or from a sanitizer
  states_differ,   // at a `same-state` step
  members_differ,  // at a step that awaits `same-members`
  other
};

// What was observed about how a failure came about. results.json stores these names.
enum class Circumstance : std::uint8_t {
  isolated_write,     // a leader acknowledged a write while it was cut off from every majority
  follower,           // served the stale read
  deposed_leader,     // served the stale read
  early_read,         // the current leader served the stale read
  incomplete_leader,  // a new leader had applied its whole log, and lacked the write
  unsynced_loss,      // a power failure discarded data that may have held the lost write
  disk_error,         // the node that lacks the write had continued after a failed write or sync
  lagging_node,
  no_leader,
  stuck_leader,
};

inline constexpr std::size_t most_unusual_traits = 10;

struct RunFailure {
  std::string fingerprint{}, symptom{};
  checker::Verdict verdict = checker::Verdict::invalid;
  std::string summary{};
  std::vector<std::string> explains{};  // the other checks whose findings follow from it
  bool is_known = false;                // to the campaign that started the run
  std::optional<Circumstance> circumstance{};
  std::uint64_t compared_with = 0;      // passed runs
  std::vector<Trait> unusual{};         // what the run did before the failure, and hardly any of those; by time
  std::vector<std::string> uncommon{};  // the texts of what at most a third of them did, by time
  std::vector<std::string> logged{};    // the `log` patterns of known failures that its own lines match
  std::vector<std::string> nearby{};    // the templates of the last of those lines; see own_lines.h
  // These are not stored; see complete_stored().
  std::string check{}, anomaly{};
  FailureKind kind = FailureKind::other;

  bool is_of(checker::CheckKind wanted) const { return !check.empty() && checker::check_kind(check) == wanted; }
  bool is_failed_step() const { return is_of(checker::CheckKind::steps) && kind != FailureKind::outage; }
  std::string without_fault() const;  // "linearizable/stale-read"
  // The symptom, except that all inconsistencies are one: chance and the workload decide which check notices them.
  std::string family() const { return kind == FailureKind::inconsistency ? "inconsistency" : symptom; }
};

bool is_outage(checker::CheckKind check, checker::Verdict verdict);

// `anomaly` may be empty. `fault` is the class of the latest fault.
RunFailure named_failure(const std::string& check, const std::string& anomaly, std::string_view fault,
                         checker::Verdict verdict);
// Derives the typed members from the fingerprint of any version, and from its symptom if it has one.
void complete_stored(RunFailure& failure);

// In the order in which reports list failures.
enum class Urgency : std::uint8_t { safety_violation, alarm, crash, other };
Urgency urgency_of(const RunFailure& failure);

// What an entry of a `known` file covers.
struct KnownPattern {
  std::string failure{};
  std::string log{};  // which one of the failure's own lines must contain; empty: nothing
};

// The `failure` of an entry is a fingerprint, or a prefix followed by `*`.
bool fingerprint_matches(std::string_view pattern, std::string_view fingerprint);
bool may_match_check(std::string_view pattern, const std::string& check);  // with any anomaly and fault

}  // namespace ordeal::harness
