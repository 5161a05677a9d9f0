// What a verdict means, in words that every report shares. Pure; any thread.

#pragma once

#include <string>

#include "checker/verdict.h"

namespace ordeal::harness {

// "INVALID", "NOT EXERCISED": the one word that the eye finds first.
std::string verdict_word(checker::Verdict verdict);

// One sentence: what the verdict says about the target, or about the run.
std::string verdict_meaning(checker::Verdict verdict);

// A check that had nothing to examine does not fail the run, but must not look like one that passed.
struct ShownFinding {
  std::string label;  // the verdict, "skipped" or "partial"
  std::string summary;
};
ShownFinding as_shown(const checker::Finding& finding);

}  // namespace ordeal::harness
