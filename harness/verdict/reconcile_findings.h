// Corrects what a check says in the light of the other findings of its run, so that a report agrees with itself. Pure;
// any thread.

#pragma once

#include <vector>

#include "harness/record/events/fault_spans.h"
#include "harness/verdict/stage_findings.h"

namespace ordeal::harness {

void reconcile_findings(const RunStages& stages, const std::vector<FaultSpan>& faults,
                        std::vector<checker::Finding>& findings);

}  // namespace ordeal::harness
