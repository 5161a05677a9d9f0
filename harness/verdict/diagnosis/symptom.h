// What went wrong in a failed run, whatever faults were injected. Pure; any thread.
//
//   fingerprint                      symptom                       anomaly
//   linearizable/stale-read/links    linearizable/stale-read       inconsistency
//   status/states-differ/nodes       status/states-differ          inconsistency
//   exits/assertion-failed/nodes     crash/assertion-failed        crash/assertion-failed
//   availability/outage/no-fault     outage                        outage

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/record/results/results.h"

namespace ordeal::harness {

inline constexpr const char* outage_symptom = "outage";
inline constexpr const char* inconsistency_anomaly = "inconsistency";

bool is_outage(const checker::Finding& finding);

// Results::failures, or what the results of an earlier version say about them.
std::vector<RunFailure> failures_in(const Results& results);
std::string symptom_of(const Results& results);  // of the first failure; empty: the run did not fail

// In the order in which reports list failures.
enum class Urgency : std::uint8_t { safety_violation, alarm, crash, other };
Urgency urgency_of(const RunFailure& failure);

// Which check notices inconsistent data first depends on the workload and on chance. So all of these symptoms are one
// anomaly. Any other symptom is an anomaly of its own.
std::string anomaly_of_symptom(const std::string& symptom);

// Whether a repetition shows the first failure of the original: it has a failure with the same anomaly, and
// inconsistencies share a failed check. A known failure never stands in for a new one.
bool is_same_failure(const Results& repetition, const Results& original);

}  // namespace ordeal::harness
