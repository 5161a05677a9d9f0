// Names each violation with a short text that is equal for violations of the same kind, whatever their seeds, values,
// nodes and times. Pure; any thread.
//
//   linearizable/stale-read/links        check / what went wrong / the class of the latest fault
//   exits/assertion-index-failed/nodes   the cause of a crash, without numbers
//
// A name consists of fixed words of the checks (EventCheck::anomalies), the shape of the witness, or the target's own
// message. It never depends on ordeal's sentences, since their wording may change.

#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "checker/event_check.h"
#include "harness/record/events/fault_spans.h"
#include "harness/record/results/results.h"
#include "harness/verdict/violation.h"

namespace ordeal::harness {

// `finding` has failed, and describes only this violation. `anomaly` is the check's own text for it; empty: it has
// none.
Violation violation_in(const checker::Finding& finding, const std::string& anomaly = "");
// The same for what a check has found besides the violation that its `finding` describes.
Violation further_violation(const checker::Finding& finding, const checker::NamedViolation& named);

std::string crash_anomaly(const NodeExit& crash);
std::string_view fault_class_at(std::chrono::nanoseconds moment, const std::vector<FaultSpan>& faults);

}  // namespace ordeal::harness
