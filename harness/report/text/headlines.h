// The observations that lead the report of a failed run, beside its verdict. They never affect it. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/record/results/results.h"

namespace ordeal::harness {

class HistoryDigest;

struct Headline {
  std::string label, text;
};

// "Kept logging" in an outage; "Two leaders", if the claims of two nodes alternated; and "Crash", if the first finding
// is about something else. A deposed leader of an older term is common and legal, so it counts only near the
// failure.
std::vector<Headline> headlines_of(const Results& results, const HistoryDigest& history);

}  // namespace ordeal::harness
