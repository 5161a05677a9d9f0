#include "checker/pipeline/catalogue.h"

#include <gtest/gtest.h>

#include <set>

#include "checker/testing/histories.h"
#include "checker/testing/judged.h"

namespace ordeal::checker {
namespace {

TEST(Catalogue, HasOneCompleteLineForEachJudge) {
  std::set<std::string_view> names;
  for (const Judge& judge : judges()) {
    SCOPED_TRACE(judge.name);
    EXPECT_TRUE(names.insert(judge.name).second);
    EXPECT_EQ(judge_named(judge.name), &judge);
    EXPECT_NE(judge.model.has_value(), judge.event_check != nullptr);
    EXPECT_FALSE(judge.operations.empty());
    EXPECT_FALSE(judge.promise.empty());
    if (!judge.weaker.empty()) {
      ASSERT_NE(judge_named(judge.weaker), nullptr);
      EXPECT_NE(judge_named(judge.weaker), &judge);
    }
  }
  EXPECT_EQ(judge_named("stack"), nullptr);
}

TEST(Catalogue, HasAReentrantMutexThatStopsWhenItIsInterrupted) {
  std::string text = "0 invoke acquire; 0 ok acquire; 0 invoke acquire; 0 ok acquire; 0 invoke release; 0 ok release";
  for (int i = 0; i < 10'000; ++i) text += "; 0 invoke release; 0 ok release; 0 invoke acquire; 0 ok acquire";
  for (const bool interrupted : {false, true}) {
    const auto check = judge_named("reentrant-mutex")->event_check();
    check->keep_to({.cancelled = [interrupted] { return interrupted; }});
    EXPECT_EQ(judged(*check, history_of(text)).verdict, interrupted ? Verdict::unknown : Verdict::valid);
  }
}

TEST(Catalogue, KnowsWhatThePlansOfRunsCallAJudge) {
  EXPECT_EQ(judge_of_check("linearizable"), judge_named("cas-register"));
  EXPECT_EQ(judge_of_check("set"), judge_named("set"));
  EXPECT_EQ(judge_of_check("liveness"), nullptr);
}

}  // namespace
}  // namespace ordeal::checker
