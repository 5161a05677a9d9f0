// The observations that lead the report of a failed run, beside its verdict. They never affect it. Pure; any thread.

#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "harness/record/results/results.h"
#include "harness/record/results/role_history.h"

namespace ordeal::harness {

class HistoryDigest;

struct Headline {
  std::string label, text;
};

// Two nodes whose claims to be the leader alternated.
struct LeaderOverlap {
  const RoleSpan *earlier, *later;

  std::chrono::nanoseconds end() const { return std::min(earlier->last, later->last); }
  bool in_one_term() const { return earlier->term != 0 && earlier->term == later->term; }
};

std::optional<LeaderOverlap> split_brain(const RoleHistory& roles);  // the first overlap within one term

// "Kept logging" in an outage; "Two leaders", if the claims of two nodes alternated; and "Crash", if the first finding
// is about something else. A deposed leader of an older term is common and legal, so it does not count.
std::vector<Headline> headlines_of(const Results& results, const HistoryDigest& history);

}  // namespace ordeal::harness
