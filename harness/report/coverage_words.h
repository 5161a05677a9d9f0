// How thorough a run was, in words. Pure; any thread.

#pragma once

#include <string>

#include "harness/report/results.h"

namespace ordeal::harness {

// "10 of 13 situations came up, 34 a minute"; empty: the results contain no coverage.
std::string coverage_words(const Results& results);

}  // namespace ordeal::harness
