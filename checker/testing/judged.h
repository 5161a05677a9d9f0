// For tests: what a check finds in a whole history, whose events it is told one by one, as by a run; and what
// is expected of that finding.

#pragma once

#include <gmock/gmock.h>

#include <cstdint>
#include <string>
#include <vector>

#include "checker/event_check.h"

namespace ordeal::checker {

inline Finding judged(EventCheck& check, const History& history) {
  for (const Event& event : history) check.observe(event);
  return check.finding(history);
}

inline Finding judged(EventCheck&& check, const History& history) {
  return judged(check, history);
}

// `says` is a part of the summary. A violation has a witness, and nothing else has.
inline void expect_finding(const Finding& finding, Verdict verdict, const std::string& says) {
  EXPECT_EQ(finding.verdict, verdict) << finding.summary;
  EXPECT_THAT(finding.summary, testing::HasSubstr(says));
  EXPECT_EQ(finding.witness.has_value(), verdict == Verdict::invalid);
}

inline std::vector<std::uint64_t> indexes_in(const Witness& witness) {
  std::vector<std::uint64_t> indexes;
  for (const Event& event : witness.operations) indexes.push_back(event.index);
  return indexes;
}

}  // namespace ordeal::checker
