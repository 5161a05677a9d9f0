// Measures what causality.h describes, and adds it to the directory and the reports of a failed deterministic run. Main
// thread only, because it starts child processes.

#pragma once

#include "harness/study/explain/explain_run.h"
#include "harness/verdict/diagnosis/causality.h"

namespace ordeal::harness {

inline constexpr int real_time_replays = 4;  // by default

// Replays the run once exactly and `options.runs` times in real time, unless that was done before. Ignores the budget.
Causality test_repeatability(const RunDirectory& folder, const ExplainOptions& options);

// Measures up to `options.runs` branches at each moment. The run must be exactly repeatable.
void measure_causality(const RunDirectory& folder, const ExplainOptions& options);

}  // namespace ordeal::harness
