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
#include <string>
#include <string_view>
#include <vector>

#include "checker/pipeline/check_kind.h"
#include "checker/verdict.h"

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

struct RunFailure {
  std::string fingerprint{}, symptom{};
  checker::Verdict verdict = checker::Verdict::invalid;
  std::string summary{};
  std::vector<std::string> explains{};  // the other checks whose findings follow from it
  bool is_known = false;                // to the campaign that started the run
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

// The patterns of a `known` file are a fingerprint, or a prefix followed by `*`.
bool fingerprint_matches(std::string_view pattern, std::string_view fingerprint);
bool may_match_check(std::string_view pattern, const std::string& check);  // with any anomaly and fault

}  // namespace ordeal::harness
