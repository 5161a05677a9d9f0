// Reduces the violations of a run to its failures, so that a known failure excuses its consequences and nothing else.
// Pure; any thread.
//
// The idea: a violation that follows from no other one is a failure, and explains all that follow from it.
//
//   violations                                       failures
//   exits         n1 panics at each restart          exits/panic-nil-map/nodes, which explains the next two
//   log-alarms    "panic: nil map"
//   liveness      n1 serves no read after healing
//   log-alarms    "slow apply loop"                  log-alarms/slow-apply-loop/nodes
//
// In doubt, two violations are independent: that costs another line in a `known` file, but hides no bug.

#pragma once

#include <string>
#include <vector>

#include "harness/verdict/diagnosis/fingerprint.h"
#include "harness/verdict/stage_findings.h"

namespace ordeal::harness {

// Sets `failures`, `fingerprint` and `other_fingerprints`. A failed check that has no entry in `violations` has found
// one violation. New failures come before those that match `known`, and then urgency_of() decides.
void add_failures(Results& results, const Violations& violations, const std::vector<FaultSpan>& faults,
                  const RunStages& stages, const std::vector<std::string>& known = {});

}  // namespace ordeal::harness
