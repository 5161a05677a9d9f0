// Puts a decision into sentences and fingerprints. Nothing that it writes is read again to reach a verdict. Pure; any
// thread.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/record/events/fault_spans.h"
#include "harness/record/results/results.h"
#include "harness/verdict/decide.h"

namespace ordeal::harness {

// Sets the members of the failure that depend on the known failures and on the logs.
using MatchKnown = std::function<void(const Violation& cause, RunFailure& failure)>;

// Sets the verdict, the findings, the failures and their fingerprints. New failures come before known ones, and then
// urgency_of() decides. If the finding of the first failure begins with another one, sets the title.
void describe_decision(const Decision& decision, const RunEvidence& evidence, const std::vector<FaultSpan>& faults,
                       const MatchKnown& match_known, Results& results);

}  // namespace ordeal::harness
