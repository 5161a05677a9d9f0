// What went wrong in a failed run, whatever faults were injected. Pure; any thread.
//
//   fingerprint                   symptom                       anomaly
//   linearizable/stale/links      linearizable/stale            inconsistency
//   status/states-differ/nodes    status/states-differ          inconsistency
//   liveness/nodes                crash/assertion-index-failed  crash/assertion-index-failed
//   availability/no-fault         outage                        outage
//
// A fingerprint never changes, because users list it in `known` files. A symptom may become more exact.

#pragma once

#include <string>

#include "harness/record/results/results.h"

namespace ordeal::harness {

inline constexpr const char* outage_symptom = "outage";
inline constexpr const char* inconsistency_anomaly = "inconsistency";

std::string symptom_of(const Results& results);  // empty: the run did not fail

// Which check notices inconsistent data first depends on the workload and on chance. So all of these symptoms are one
// anomaly. Any other symptom is an anomaly of its own.
std::string anomaly_of_symptom(const std::string& symptom);

// Whether a repetition counts as the same failure: the anomalies are equal, and inconsistencies share a failed check.
bool is_same_failure(const Results& one, const Results& other);

}  // namespace ordeal::harness
