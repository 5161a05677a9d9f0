// Describes what a failed run did that passed runs did not. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/record/results/run_failure.h"

namespace ordeal::harness {

std::string trait_words(const std::string& text);                         // `logged "lost entry *"`, or `fault: kill`
std::string trait_rarity(const Trait& trait, const RunFailure& failure);  // "3 times; in 0 of 312 passed runs"

// A line for each unusual trait, with its time and its place in the logs.
std::vector<std::string> unusual_lines(const RunFailure& failure);

}  // namespace ordeal::harness
