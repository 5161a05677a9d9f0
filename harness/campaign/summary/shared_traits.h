// Compares the failed runs of a group with each other and with the passed runs. Each row has one failure, and a run may
// have several rows. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/campaign/summary/failure_groups.h"

namespace ordeal::harness {

// The unusual log templates that every run has, by time.
std::vector<std::string> lines_of_all(const std::vector<RunRow>& rows, const PassedRuns& passed);

// The few traits that best separate these runs from the passed ones, by time.
std::vector<SharedTrait> shared_traits(const std::vector<RunRow>& rows, const PassedRuns& passed);

// Splits runs with the same failure into those that seem to have different causes.
//
// Any run may log an unusual line by chance, so a line separates runs only if at least a third of them have it, and
// either the others have a line of their own, or both sides have several runs. For runs with the lines ab, ab, c, c and
// cx, the parts are {ab, ab} and {c, c, cx}; x is too rare to split the second. Runs that have more lines in common
// than apart, such as abx, abx and aby, stay together.
std::vector<std::vector<RunRow>> split_by_evidence(std::vector<RunRow> rows, const PassedRuns& passed);

}  // namespace ordeal::harness
