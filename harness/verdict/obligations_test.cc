#include "harness/verdict/obligations.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>

#include "harness/record/testing/small_plan.h"
#include "harness/verdict/exercise_check.h"

namespace ordeal::harness {
namespace {

using checker::Verdict;
using ::testing::HasSubstr;

TEST(Obligations, AreWaivedOnlyForAStatedReason) {
  Plan plan = plan_of_three();
  Target target;
  target.name = "etcd";
  RunStages stages;
  const auto waiver = [&](const std::string& name) {
    const std::vector<Obligation> all = obligations_of(plan, target, stages);
    const auto found = std::ranges::find(all, name, &Obligation::name);
    return found == all.end() ? "missing" : found->waiver;
  };
  EXPECT_EQ(waiver("status"), "target etcd does not define `status`");
  EXPECT_THAT(waiver("read-back"), HasSubstr("did not collect the evidence"));
  stages.observe(to_event(RunIntent()));
  for (const char* name : {"read-back", "convergence", "exercised"}) EXPECT_EQ(waiver(name), "") << name;
  plan.checks.clear();
  EXPECT_EQ(waiver("linearizable"), "`checks` does not list linearizable");
  EXPECT_EQ(waiver("convergence"), "`checks` does not list liveness");
  EXPECT_EQ(waiver("read-back"), "");
}

TEST(Obligations, WithoutTheirEvidenceAreInconclusive) {
  EXPECT_EQ(check_read_back(plan_of_three(), {}, {}).verdict, Verdict::unknown);
  EXPECT_EQ(check_convergence(plan_of_three(), {}).verdict, Verdict::unknown);
}

TEST(Obligations, ReadBackBlamesTheTargetOnlyBeyondWhatItDeclares) {
  using enum Verdict;
  const struct {
    ReadBack reads;
    Verdict strict, lenient;  // the latter without liveness, and with stale reads
    std::size_t warnings = 0;
  } table[] = {{{.keys = 9, .read = 9}, valid, valid},
               {{.keys = 9, .read = 5}, valid, valid, 1},
               {{.keys = 9}, unknown, unknown},
               {{.keys = 9, .read = 8, .failed = 1}, unknown, unknown},
               {{.keys = 9, .read = 8, .failed = 1, .failure = "http-500"}, unavailable, unknown},
               {{.keys = 9, .read = 8, .failed = 1, .failure = "nil", .is_loss = true}, invalid, unknown}};
  Plan lenient = plan_of_three();
  lenient.checks = {"linearizable"};
  lenient.promises = {"sequential"};
  for (const auto& row : table) {
    SCOPED_TRACE(&row - table);
    RunStages stages;
    stages.observe(to_event(row.reads));
    EXPECT_EQ(check_read_back(plan_of_three(), {}, stages).verdict, row.strict);
    EXPECT_EQ(check_read_back(lenient, {}, stages).verdict, row.lenient);
    EXPECT_EQ(check_read_back(lenient, {}, stages).not_checked.size(), row.warnings);
  }
}

TEST(Obligations, ConvergenceIsDecidedByTheWorstMember) {
  using enum MemberProgress::State;
  for (const auto& [state, verdict] : {std::pair(converged, Verdict::valid),
                                       {unobservable, Verdict::valid},
                                       {unresponsive, Verdict::unknown},
                                       {behind, Verdict::unavailable}}) {
    RunStages stages;
    stages.observe(to_event(MemberProgress{"n1", state, "why"}));
    stages.observe(to_event(MemberProgress{"n2", converged, "status"}));
    const checker::Finding finding = check_convergence(plan_of_three(), stages);
    EXPECT_EQ(finding.verdict, verdict);
    EXPECT_EQ(finding.not_checked.size(), state == unobservable ? 1U : 0U);
  }
}

TEST(Exercise, ProvesNothingIfAKindOfOperationOrFaultThatTheRunReliesOnNeverWorked) {
  using enum Verdict;
  const struct {
    const char* about;
    Verdict verdict;
    std::string faults;  // a letter per fault for its kind; upper case: it took effect
    std::size_t warnings = 0;
    int writes = 100, failed_cas = 0;
    std::optional<RunIntent> intent = RunIntent();
    bool plans_faults = true, ended_by_violation = false, is_outage = false;
  } table[] = {
      {"enough of both", valid, "Kk"},
      {"no fault took effect", not_exercised, "kk"},
      {"no fault was injected", not_exercised, ""},
      {"one of two kinds is missing", not_exercised, "Kd"},
      {"a search misses once", valid, "KPd", 1},
      {"a search keeps missing", not_exercised, "KPddd"},
      {.about = "a directed test misses once",
       .verdict = not_exercised,
       .faults = "KPd",
       .intent = RunIntent{.is_directed = true}},
      {.about = "hardly an operation", .verdict = not_exercised, .faults = "K", .writes = 99},
      {.about = "every cas is an error", .verdict = not_exercised, .faults = "K", .failed_cas = 39},
      {.about = "the only cas met a fault", .verdict = valid, .faults = "K", .warnings = 1, .failed_cas = 1},
      {.about = "every cas met the same outage",
       .verdict = valid,
       .faults = "K",
       .warnings = 1,
       .failed_cas = 39,
       .is_outage = true},
      {.about = "an old run keeps its verdict", .verdict = valid, .faults = "Kd", .failed_cas = 39, .intent = {}},
      {.about = "a plan without faults", .verdict = valid, .faults = "", .plans_faults = false},
      {.about = "a violation came first", .verdict = valid, .faults = "k", .ended_by_violation = true}};
  for (const auto& row : table) {
    SCOPED_TRACE(row.about);
    const Plan plan = row.plans_faults ? plan_of_three() : Plan();
    RunStages stages;
    stages.intent = row.intent;
    stages.observe(stage_event(stage::load_began));
    if (row.ended_by_violation) stages.seen_online = SeenViolation();
    ExerciseCheck check(plan, stages);
    for (int i = 0; i < row.writes; ++i) {
      const int failures = row.is_outage ? (i == 0 ? row.failed_cas : 0) : (i < row.failed_cas ? 1 : 0);
      for (int cas = 0; cas < failures; ++cas) check.observe({.type = checker::EventType::info, .f = "cas"});
      check.observe({.type = checker::EventType::ok, .f = "write"});
    }
    std::vector<FaultSpan> faults;
    for (const char letter : row.faults) {
      faults.emplace_back().kind = static_cast<char>(std::tolower(letter));
      faults.back().effect = std::isupper(letter) != 0;
    }
    EXPECT_EQ(check.finding(faults).verdict, row.verdict);
    EXPECT_EQ(check.finding(faults).not_checked.size(), row.warnings);
  }
}

}  // namespace
}  // namespace ordeal::harness
