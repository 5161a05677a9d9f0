// The mutation score as one JSON object, as `ordeal mutants --json` prints it. Pure; any thread.
//
//   {"mutants":[{"name","tier","status","by","median_s","max_s","runs",...}],"controls":[{"name","status",...}]}

#pragma once

#include <string>

#include "harness/campaign/mutants/score.h"

namespace ordeal::harness {

std::string to_json(const Scores& scores);

}  // namespace ordeal::harness
