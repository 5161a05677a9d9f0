#include "harness/campaign/summary/regressions.h"

#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

TEST(SuggestedBisect, StartsAtTheNewestCommitThatPassedThePlanAndNeverShowedTheFailure) {
  const RunRow failed{.plan = "p",
                      .build = "main",
                      .folder = "1",
                      .kept = Kept::all,
                      .failures = {named_failure("set", "lost", "links", checker::Verdict::invalid)}};
  const GitBuild a{"main", "/r", "a"}, b{"main", "/r", "b"}, bad{"main", "/r", "c"}, stable{"stable", "/r", "s"};
  const struct {
    std::vector<TestedCommit> tested;
    std::string good;
  } table[] = {
      {{{b, {"p"}}, {a, {"p"}}}, "b"},
      {{{b, {"p"}, {"exits/x"}}}, "b"},
      {{{b, {"q"}}, {a, {"p"}}}, "a"},
      {{{b, {"p"}}, {b, {}, {"set/lost"}}, {a, {"p"}}}, "a"},
      {{{stable, {"p"}}, {a, {"p"}}}, "a"},
      {{{stable, {"p"}}}, "s"},
      {{{bad, {"p"}}}, ""},
      {{{GitBuild{"main", "/other", "o"}, {"p"}}}, ""},
  };
  for (const auto& row : table) {
    EXPECT_EQ(suggest_bisect({failed}, {bad}, row.tested, "/my store"),
              row.good.empty() ? "" : "ordeal bisect '/my store/1' --good " + row.good + " --bad c");
  }
}

}  // namespace
}  // namespace ordeal::harness
