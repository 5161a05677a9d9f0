#include "harness/scenario/outcome.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace ordeal::harness {
namespace {

using checker::EventType;
using checker::Verdict;

checker::Event completion(EventType type, const std::string& f, checker::Value value, const std::string& error = "") {
  return {.type = type, .f = f, .value = std::move(value), .error = error};
}

TEST(StepOutcome, ARefusalIsALackOfProgressAndAWrongAnswerAViolation) {
  const Expectation ok{.types = {EventType::ok}, .sees = {1, checker::Nil{}}};
  const Expectation none{.types = {EventType::fail, EventType::info}, .sees = {}};
  const Expectation unknown{.types = {EventType::info}, .sees = {}};
  const checker::Map sum{{"value", 1}, {"index", 9}};
  const struct {
    Expectation expectation;
    checker::Event completion;
    Verdict verdict;
  } table[] = {
      {ok, completion(EventType::ok, "read", 1), Verdict::valid},
      {ok, completion(EventType::ok, "read", checker::Nil{}), Verdict::valid},
      {ok, completion(EventType::ok, "read", 2), Verdict::invalid},
      {ok, completion(EventType::ok, "increment", sum), Verdict::valid},
      {ok, completion(EventType::ok, "write", 7), Verdict::valid},
      {ok, completion(EventType::info, "write", 7, "timeout"), Verdict::unavailable},
      {ok, completion(EventType::fail, "cas", 7, "mismatch"), Verdict::invalid},
      {none, completion(EventType::info, "write", 7, "timeout"), Verdict::valid},
      {none, completion(EventType::ok, "write", 7), Verdict::invalid},
      {unknown, completion(EventType::fail, "write", 7, "no_leader"), Verdict::not_exercised},
  };
  for (const auto& row : table) {
    const StepOutcome outcome = judge_return(row.expectation, row.completion);
    EXPECT_EQ(outcome.verdict, row.verdict) << outcome.detail;
    EXPECT_EQ(outcome.result == StepResult::passed, row.verdict == Verdict::valid) << outcome.detail;
  }
}

TEST(StepOutcome, AfterAStageThatWasOnlySeenOnTheWireItProvesOnlyWhatIsWrongAtAnyStage) {
  const Expectation sees_two{.sees = {2}};
  const Expectation no_answer{.types = {EventType::fail, EventType::info}};
  const struct {
    Expectation expectation;
    checker::Event completion;
    Verdict verdict;
  } table[] = {
      {sees_two, completion(EventType::ok, "read", 2), Verdict::valid},
      {sees_two, completion(EventType::ok, "read", 1), Verdict::not_exercised},  // the write may not have come so far
      {sees_two, completion(EventType::info, "read", 1, "timeout"), Verdict::not_exercised},
      {no_answer, completion(EventType::ok, "write", 2), Verdict::invalid},  // an answer without a majority
  };
  for (const auto& row : table) {
    const StepOutcome outcome = after_inferred_stage(judge_return(row.expectation, row.completion));
    EXPECT_EQ(outcome.verdict, row.verdict) << outcome.detail;
  }
}

TEST(StepOutcome, OfAnAnswerThatCannotHaveComeNamesTheBugThatItLooksLike) {
  const Expectation no_answer{.types = {EventType::fail, EventType::info}}, refused{.types = {EventType::fail}};
  const auto says = [](const Expectation& expectation, const char* f, const char* words) {
    return judge_return(expectation, completion(EventType::ok, f, 2)).detail.find(words) != std::string::npos;
  };
  EXPECT_TRUE(says(no_answer, "write", "acknowledged before they are committed"));
  EXPECT_TRUE(says(no_answer, "read", "without asking a majority"));
  EXPECT_FALSE(says(refused, "cas", "looks as if"));
}

TEST(StepOutcome, WhatLaterStepsNeedIsNoDemand) {
  const Expectation needs_ok{.only_needed = true};
  EXPECT_EQ(judge_return(needs_ok, completion(EventType::info, "write", 7, "timeout")).verdict, Verdict::not_exercised);
  EXPECT_EQ(judge_return(needs_ok, completion(EventType::ok, "write", 7)).verdict, Verdict::valid);
}

TEST(StepOutcome, IsAskedForAgainUnlessItCouldHappenTwice) {
  const Expectation ok{.types = {EventType::ok}, .sees = {}};
  EXPECT_TRUE(may_be_asked_again(ok, completion(EventType::fail, "write", 7, "no_leader")));
  EXPECT_TRUE(may_be_asked_again(ok, completion(EventType::info, "write", 7, "http-500")));
  EXPECT_FALSE(may_be_asked_again(ok, completion(EventType::info, "cas", 7, "http-500")));
  EXPECT_FALSE(may_be_asked_again(ok, completion(EventType::fail, "cas", 7, "mismatch")));
  const Expectation none{.types = {EventType::fail, EventType::info}, .sees = {}};
  EXPECT_FALSE(may_be_asked_again(none, completion(EventType::fail, "write", 7, "no_leader")));
}

TEST(StepOutcome, OfOneRequestThatWasLostIsNotTheLastWord) {
  const checker::Event lost = completion(EventType::fail, "read", 7, "timeout");
  EXPECT_TRUE(is_asked_again({}, lost, 1, /*time_is_up=*/true));
  EXPECT_FALSE(is_asked_again({}, lost, 2, /*time_is_up=*/true));
  EXPECT_TRUE(is_asked_again({}, lost, 2, /*time_is_up=*/false));
  EXPECT_FALSE(is_asked_again({}, completion(EventType::info, "cas", 7, "timeout"), 1, /*time_is_up=*/true));
}

TEST(StepOutcome, WhatTheTargetDoesNotTellIsSkippedByAnAssertionAndProvesNothingWhenItIsWaitedFor) {
  const Judged lacking{.lacking = "no field"};
  EXPECT_EQ(judge_assertion(lacking).result, StepResult::skipped);
  EXPECT_EQ(judge_waiting(lacking, Await()).verdict, Verdict::not_exercised);
  EXPECT_EQ(judge_assertion({.holds = false, .seen = "x"}).verdict, Verdict::invalid);
  EXPECT_EQ(judge_waiting({.holds = false, .seen = "x"}, Await()).verdict, Verdict::unavailable);
  const std::string yaml = "name: x\nteaches: nothing\nsteps: [{await: {leader: L}}, {await: {needs: L.term > 9}}]\n";
  const Step stage = parse_scenario(yaml, "x.yaml").steps.back();
  EXPECT_EQ(judge_waiting({.holds = false, .seen = "x"}, std::get<Await>(stage.what)).verdict, Verdict::not_exercised);
  EXPECT_EQ(judge_assertion({.silent = "timeout"}).verdict, Verdict::unavailable);
}

TEST(SameMembers, AreThoseThatAllNodesListWhichListThemselves) {
  const nemesis::Member n1{"n1", "1"}, n2{"n2", "2"}, n3{"n3", "3"}, learner{"n3", "3", /*voter=*/false};
  const struct {
    nemesis::Members of_n2;
    bool holds;
    const char* seen;
  } table[] = {
      {{n3, n2, n1}, true, "for n1, n2 the members are n1, n2, n3"},
      {{n1, n2}, false, "for n2 the members are n1, n2; for n1 the members are n1, n2, n3"},
      {{n1, n2, learner}, false, "for n1 the members are n1, n2, n3; for n2 the members are n1, n2, n3 (learner)"},
      {{}, true, "for n1 the members are n1, n2, n3"},
  };
  for (const auto& row : table) {
    const Judged judged = compare_members({{"n1", {n1, n2, n3}}, {"n2", row.of_n2}});
    EXPECT_EQ(judged.holds, row.holds) << row.seen;
    EXPECT_EQ(judged.seen, row.seen);
  }
  EXPECT_EQ(judge_waiting(compare_members({}), Await()).verdict, Verdict::not_exercised);
}

}  // namespace
}  // namespace ordeal::harness
