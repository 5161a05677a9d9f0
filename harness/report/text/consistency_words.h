// What a check demands of a system, for readers of reports who do not know the checks. Pure; any thread.

#pragma once

#include <string>
#include <string_view>

#include "harness/record/results/results.h"

namespace ordeal::harness {

// One sentence: "What was added stays, and every later read shows it." Empty for a check that is not known here.
std::string promise_words(std::string_view check);

// Likewise for the failure of a run, which must have findings.
std::string violated_guarantee(const Results& failed);

}  // namespace ordeal::harness
