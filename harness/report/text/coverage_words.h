// How thorough a run was, in words. Pure; any thread.

#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/record/results/results.h"

namespace ordeal::harness {

// "10 of 13 situations came up, 34 a minute"; empty: the results contain no coverage.
std::string coverage_words(const Results& results);

// "kill 12, pause 3": the most frequent first.
std::string fault_count_words(const std::map<std::string, std::uint64_t>& times_by_fault);

}  // namespace ordeal::harness
