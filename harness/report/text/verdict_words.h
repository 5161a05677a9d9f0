// What a verdict means, in words that every report shares. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "checker/verdict.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

// "INVALID", "NOT EXERCISED": the one word that the eye finds first.
std::string verdict_word(checker::Verdict verdict);

// One sentence: what the verdict says about the target, or about the run.
std::string verdict_meaning(checker::Verdict verdict);

// The same, but a valid run also names the checks that were skipped or partial.
std::string verdict_meaning(checker::Verdict verdict, const std::vector<checker::Finding>& findings);

// A calibration records its operations, but neither its load nor its faults, so reports must not count those.
bool is_calibration(const Results& results);

// The verdict, "skipped" or "partial": a check that examined nothing, or only a part, must not look like a pass.
std::string finding_label(const checker::Finding& finding);

}  // namespace ordeal::harness
