// The mutation score as text for people. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/campaign/mutants/score.h"

namespace ordeal::harness {

// One row for each mutant, one line for each tier ("T1 8 of 9 killed"), and one row for each control.
std::string scores_table(const Scores& scores);

}  // namespace ordeal::harness
