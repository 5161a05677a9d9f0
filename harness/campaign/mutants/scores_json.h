// The mutation score as one JSON object. `ordeal mutants --json` prints it, and target-raftd/mutants/scores.json holds
// it. Pure; any thread.
//
//   {"mutants":[{"name","tier","status","by","median_s","max_s","runs",...}],"controls":[{"name","status",...}]}

#pragma once

#include <string>
#include <string_view>

#include "harness/campaign/mutants/score.h"

namespace ordeal::harness {

std::string to_json(const Scores& scores);

// The inverse; `file` is only for error messages. Unknown fields are ignored. Throws ConfigError.
Scores scores_from_json(std::string_view text, const std::string& file);

}  // namespace ordeal::harness
