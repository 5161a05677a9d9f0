#include "checker/pipeline/exercised.h"

#include <gtest/gtest.h>

#include "checker/testing/histories.h"

namespace ordeal::checker {
namespace {

TEST(Exercised, IsAHistoryInWhichSomethingWasAnswered) {
  struct Case {
    std::string history, why;
  };
  const std::vector<Case> cases = {
      {"", "the history contains no operations"},
      {"0 invoke read; 0 ok read nil", ""},
      {"0 invoke write 1; 0 ok write 1", ""},
      {"0 invoke write 1", "the only operation did not succeed"},
      {"0 invoke write 1; 0 fail write 1", "the only operation did not succeed"},
      {"0 invoke write 1; 0 info write 1; 1 invoke read; 1 info read", "none of the 2 operations succeeded"},
      {"0 invoke write 1; 0 info write 1", ""},  // there was no read
  };
  for (const Case& c : cases) {
    const History history = history_of(c.history);
    HistorySource source(history);
    EXPECT_EQ(why_nothing_is_proven(source), c.why) << c.history;
  }
}

}  // namespace
}  // namespace ordeal::checker
