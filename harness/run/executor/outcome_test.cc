#include "harness/run/executor/outcome.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "harness/spec/script/scenario.h"

namespace ordeal::harness {
namespace {

using checker::EventType;
using checker::Verdict;

checker::Event completion(EventType type, const std::string& f, checker::Value value, const std::string& error = "") {
  return {.type = type, .f = f, .value = std::move(value), .error = error};
}

TEST(StepOutcome, AnUnexpectedResponseIsAViolationOnlyWhereTheStepAssertsAnInvariant) {
  using enum script::Expectation::Kind;
  const script::Expectation ok{.types = {EventType::ok}, .sees = {1, checker::Nil{}}};
  const script::Expectation none{.types = {EventType::fail, EventType::info}};
  const script::Expectation needs_ok{.kind = needs}, never_ok{.types = {EventType::info}, .kind = assert_};
  const checker::Map sum{{"value", 1}, {"index", 9}};
  const struct {
    script::Expectation expectation;
    checker::Event completion;
    StepEnd end;
  } table[] = {
      {ok, completion(EventType::ok, "read", 1), StepEnd::passed},
      {ok, completion(EventType::ok, "read", checker::Nil{}), StepEnd::passed},
      {ok, completion(EventType::ok, "read", 2), StepEnd::unexpected},
      {ok, completion(EventType::ok, "increment", sum), StepEnd::passed},
      {ok, completion(EventType::ok, "write", 7), StepEnd::passed},
      {ok, completion(EventType::info, "write", 7, "timeout"), StepEnd::unexpected},
      {ok, completion(EventType::fail, "cas", 7, "mismatch"), StepEnd::unexpected},
      {none, completion(EventType::info, "write", 7, "timeout"), StepEnd::passed},
      {none, completion(EventType::ok, "write", 7), StepEnd::unexpected},
      {needs_ok, completion(EventType::ok, "write", 7), StepEnd::passed},
      {needs_ok, completion(EventType::info, "write", 7, "timeout"), StepEnd::missed},
      {never_ok, completion(EventType::ok, "write", 7), StepEnd::violated},
      {never_ok, completion(EventType::fail, "write", 7, "no_leader"), StepEnd::unexpected},
  };
  for (const auto& row : table) {
    const StepOutcome outcome = outcome_of_response(row.expectation, row.completion);
    EXPECT_EQ(outcome.end, row.end) << outcome.detail;
  }
  EXPECT_EQ(outcome_of_response(ok, completion(EventType::info, "write", 7), /*retried=*/true).end, StepEnd::timed_out);
}

TEST(StepOutcome, BlamesTheTargetOnlyForAViolatedInvariantOrMissingService) {
  const struct {
    StepEnd end;
    StepResult result;
    Verdict verdict;
    bool ends_script;
  } table[] = {
      {StepEnd::passed, StepResult::passed, Verdict::valid, false},
      {StepEnd::skipped, StepResult::skipped, Verdict::valid, false},
      {StepEnd::unexpected, StepResult::failed, Verdict::not_exercised, false},
      {StepEnd::missed, StepResult::failed, Verdict::not_exercised, true},
      {StepEnd::timed_out, StepResult::failed, Verdict::not_exercised, true},
      {StepEnd::violated, StepResult::failed, Verdict::invalid, true},
      {StepEnd::unavailable, StepResult::failed, Verdict::unavailable, true},
  };
  for (const auto& row : table) {
    const StepOutcome outcome{.end = row.end, .failure = StepFailure::no_writes};
    EXPECT_EQ(as_recorded({}, outcome).failure.has_value(), row.verdict >= Verdict::unavailable);
    EXPECT_EQ(as_recorded({}, outcome).result, row.result);
    EXPECT_EQ(as_recorded({}, outcome).verdict, row.verdict);
    EXPECT_EQ(outcome.ends_script(), row.ends_script);
  }
}

TEST(StepOutcome, IsAskedForAgainUnlessItCouldHappenTwice) {
  const script::Expectation ok{.types = {EventType::ok}, .sees = {}};
  EXPECT_TRUE(is_retryable(ok, completion(EventType::fail, "write", 7, "no_leader")));
  EXPECT_TRUE(is_retryable(ok, completion(EventType::info, "write", 7, "http-500")));
  EXPECT_FALSE(is_retryable(ok, completion(EventType::info, "cas", 7, "http-500")));
  EXPECT_FALSE(is_retryable(ok, completion(EventType::fail, "cas", 7, "mismatch")));
  const script::Expectation none{.types = {EventType::fail, EventType::info}, .sees = {}};
  EXPECT_FALSE(is_retryable(none, completion(EventType::fail, "write", 7, "no_leader")));
}

TEST(StepOutcome, OfOneRequestThatWasLostIsNotTheLastWord) {
  const checker::Event lost = completion(EventType::fail, "read", 7, "timeout");
  EXPECT_TRUE(should_retry({}, lost, 1, /*time_is_up=*/true));
  EXPECT_FALSE(should_retry({}, lost, 2, /*time_is_up=*/true));
  EXPECT_TRUE(should_retry({}, lost, 2, /*time_is_up=*/false));
  EXPECT_FALSE(should_retry({}, completion(EventType::info, "cas", 7, "timeout"), 1, /*time_is_up=*/true));
}

TEST(StepOutcome, OfAConditionDependsOnWhetherItIsAssertedAssumedAwaitedOrNeeded) {
  using enum StepEnd;
  const std::string yaml = R"(name: x
description: nothing
steps: [{assert: now > 9}, {assume: now > 9}, {await: now > 9}, {await: {needs: now > 9}}]
)";
  const std::vector<script::Step> steps = script::parse_scenario(yaml, "x.yaml", "raftd").script.steps;
  const struct {
    Observation observed;
    StepEnd asserted, assumed, awaited, needed;
  } table[] = {
      {{.holds = true}, passed, passed, passed, passed},
      {{.holds = false, .seen = "x"}, violated, unexpected, timed_out, missed},
      {{.silent = "timeout"}, unexpected, unexpected, timed_out, missed},
      {{.lacking = "no field"}, skipped, skipped, missed, missed},
  };
  for (const auto& row : table) {
    EXPECT_EQ(outcome_of_assertion(row.observed, std::get<script::Assert>(steps[0].action)).end, row.asserted);
    EXPECT_EQ(outcome_of_assertion(row.observed, std::get<script::Assert>(steps[1].action)).end, row.assumed);
    EXPECT_EQ(outcome_of_wait(row.observed, std::get<script::Await>(steps[2].action), {}).end, row.awaited);
    EXPECT_EQ(outcome_of_wait(row.observed, std::get<script::Await>(steps[3].action), {}).end, row.needed);
  }
}

TEST(ConnectedMajority, ExcludesFailedNodesAndLinksThatDropInEitherDirection) {
  const struct {
    const char* what;
    nemesis::Nodes failed;
    nemesis::Grudge dropped;
    nemesis::Nodes majority;
  } table[] = {
      {"one node is down", {"n1"}, {}, {"n2", "n3"}},
      {"two nodes are down", {"n1", "n2"}, {}, {}},
      {"one node receives nothing", {}, {{"n2", {"n1", "n3"}}}, {"n1", "n3"}},
      {"the only link left drops one way", {"n1"}, {{"n2", {"n3"}}}, {}},
      {"clients reach only one running node", {"n1"}, {{"n2", {"clients"}}}, {}},
  };
  for (const auto& row : table) {
    EXPECT_EQ(connected_majority({"n1", "n2", "n3"}, row.failed, row.dropped), row.majority) << row.what;
  }
}

TEST(SameMembers, AreThoseThatAllNodesListWhichListThemselves) {
  const nemesis::Member n1{"n1", "1"}, n2{"n2", "2"}, n3{"n3", "3"}, learner{"n3", "3", /*voter=*/false};
  const struct {
    nemesis::Members of_n2;
    bool holds;
    const char* seen;
  } table[] = {
      {{n3, n2, n1}, true, "according to n1, n2 the members are n1, n2, n3"},
      {{n1, n2}, false, "according to n2 the members are n1, n2; according to n1 the members are n1, n2, n3"},
      {{n1, n2, learner},
       false,
       "according to n1 the members are n1, n2, n3; according to n2 the members are n1, n2, n3 (learner)"},
      {{}, true, "according to n1 the members are n1, n2, n3"},
  };
  for (const auto& row : table) {
    const Observation observed = compare_members({{"n1", {n1, n2, n3}}, {"n2", row.of_n2}});
    EXPECT_EQ(observed.holds, row.holds) << row.seen;
    EXPECT_EQ(observed.seen, row.seen);
  }
  EXPECT_EQ(outcome_of_wait(compare_members({}), script::Await(), {}).end, StepEnd::missed);
}

}  // namespace
}  // namespace ordeal::harness
