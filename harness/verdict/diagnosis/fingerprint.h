// A short text that is equal for failures of the same kind, whatever their seeds, values, nodes and times. Pure; any
// thread.
//
//   linearizable/stale/links             check / what went wrong / what was struck last: nodes, links, disks, clocks
//   exits/assertion-index-failed/nodes   why a node ended by itself, without numbers
//
// It consists of fixed words of the checks (EventCheck::anomaly), the shape of the witness, and the kinds of faults. It
// never depends on sentences, since their wording may change.

#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/record/events/fault_spans.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

// The kind of violation that each check found, by the check's name. Checks that tell no kind may be missing.
using Anomalies = std::map<std::string, std::string>;

// Empty: the run did not fail, that is, its verdict is neither invalid nor unavailable.
std::string fingerprint_of(const Results& results, const std::vector<FaultSpan>& faults, const Anomalies& anomalies);

// If the fingerprint is that of an exit: those of the first exits of other nodes for other reasons, each with a
// sentence.
std::map<std::string, std::string> fingerprints_of_other_exits(const Results& results, const std::string& fingerprint);

// Compares two fingerprints without their last part.
bool equal_except_for_fault(std::string_view one, std::string_view other);

}  // namespace ordeal::harness
