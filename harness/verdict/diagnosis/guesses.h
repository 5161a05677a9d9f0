// Names the kinds of bugs that a failure's experiments point to. Without an experiment there is no guess, because an
// event near a failure is mostly chance. Pure; any thread.
//
// Specific evidence comes before general evidence: a script may need a leadership transfer only to start an election,
// but hardly needs a clock fault for anything else.

#pragma once

#include <string>
#include <vector>

#include "harness/record/results/run_failure.h"
#include "harness/verdict/diagnosis/experiments.h"

namespace ordeal::harness {

// Each is a name, followed by a sentence that says what goes wrong. The best comes first.
std::vector<std::string> guess_causes(const RunFailure& failure, const Experiments& experiments);

}  // namespace ordeal::harness
