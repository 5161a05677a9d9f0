#include "harness/spec/target/pace.h"

#include <gmock/gmock.h>

#include "harness/spec/plan/open_choices.h"
#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/limits_section.h"
#include "harness/spec/testing/refusal.h"
#include "nemesis/plan/swarm.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

constexpr Calibration slow_system{.startup = 4s, .failover = 8s, .rate = 20};

TargetFile minimal_target(const std::string& more = "") {
  const std::string yaml =
      "{name: x, binary: x, command: [x], client: raftd, endpoint: '${ip}:1', ready: {tcp: '${ip}:1'}, " + more + "}";
  return {parse_target(yaml, "x.yaml"), yaml};
}

Plan general_plan(const Target& target, std::uint64_t seed) {
  Plan plan = parse_plan("{name: x, duration: auto, timeout: auto, workload: {name: any}, nemesis: {faults: swarm}}",
                         "x.yaml", {}, pace_of(target));
  plan.seed = seed;
  draw_open_choices(plan, target);
  return plan;
}

TEST(Calibration, DerivesTheUndeclaredTimeoutsAndIsRecordedInTheFile) {
  const TargetFile file = with_calibration(minimal_target(), slow_system);
  EXPECT_EQ(file.target.ready_within, 20s);
  EXPECT_EQ(file.target.elects_within, 30s) << "a slow build is not its own standard";
  EXPECT_EQ(election_timeout(file.target, {}), 6s);
  EXPECT_EQ(parse_target(file.yaml, "x.yaml"), file.target);
}

TEST(Calibration, YieldsToWhatTheTargetDeclares) {
  const Target target = with_calibration(minimal_target("elects-within: 3s, election-timeout: 2s"), slow_system).target;
  EXPECT_EQ(target.elects_within, 3s);
  EXPECT_EQ(pace_of(target).stretch(1s), 2s);
  EXPECT_EQ(with_calibration(minimal_target("calibration: off"), slow_system).target.calibration, Calibration());
}

TEST(Pace, AllowsAsManyFailedElectionsWithASlowTimingAsWithTheUsualOne) {
  const std::string timings =
      "election-timeout: {usual: 1s, fast: 200ms, slow: 2500ms}, knobs: {timing: {usual: [], fast: [-f], slow: [-s]}}";
  const struct {
    const char *declared, *timing;
    std::chrono::milliseconds bound;
  } rows[]{
      {"15s", "usual", 15s}, {"15s", "fast", 15s}, {"15s", "slow", 37500ms}, {"4s", "slow", 10s}, {"60s", "slow", 60s}};
  for (const auto& row : rows) {
    const Target target = minimal_target(timings + ", elects-within: " + row.declared).target;
    EXPECT_EQ(elects_within(target, {{"timing", row.timing}}), row.bound) << row.declared << ' ' << row.timing;
  }
}

TEST(Pace, ChangesNothingForAFastTarget) {
  const TargetFile file = minimal_target("election-timeout: 1s");
  const Target fast = with_calibration(file, {.startup = 100ms, .failover = 1s, .rate = 1000}).target;
  for (std::uint64_t seed = 0; seed < 20; ++seed) EXPECT_EQ(general_plan(fast, seed), general_plan(file.target, seed));
}

TEST(Pace, GivesASlowTargetTimeToServeAndIsRecordedInThePlan) {
  const Target target = with_calibration(minimal_target(), slow_system).target;
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    const Plan plan = general_plan(target, seed);
    EXPECT_EQ(plan.duration, 70s);
    EXPECT_EQ(plan.rate, 20);
    EXPECT_EQ(plan.timeout.least, 1500ms);
    EXPECT_GT(plan.nemesis.episodes ? plan.nemesis.episodes->calm.least : plan.nemesis.interval, slow_system.failover);
    EXPECT_EQ(parse_plan(to_yaml(plan), "plan.yaml", {}, pace_of(target)), plan) << "explicit values are not scaled";
  }
}

TEST(Pace, KeepsThePlanOfAShortRunReadable) {
  const Target target = with_calibration(minimal_target(), slow_system).target;
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    Plan plan = parse_plan("{name: x, duration: 5s, nemesis: {faults: swarm}}", "x.yaml", {}, pace_of(target));
    plan.seed = seed;
    draw_open_choices(plan, target);
    EXPECT_NO_THROW(parse_plan(to_yaml(plan), "plan.yaml", {})) << seed;
  }
}

TEST(TargetLimits, AllowNoRestartAndNoDiskFaultWithoutStorage) {
  const Target target =
      minimal_target("storage: memory, upgrade: {binary: y}, peer-port: 2, unsupported: {faults: [clock]}").target;
  std::vector<std::string_view> offered;
  for (const nemesis::FaultSpec& fault : nemesis::all_faults({.duration = 1min, .nodes = 5})) {
    if (Capabilities(target).can(fault)) offered.push_back(nemesis::kinds_of_faults()[fault.what.index()]);
  }
  EXPECT_THAT(offered, testing::ElementsAre("pause", "partition", "packets", "starve"));
}

TEST(TargetLimits, KeepAnUnsupportedWorkloadOutOfEveryMix) {
  const Target target = minimal_target("unsupported: {workloads: [set, counter]}").target;
  for (std::uint64_t seed = 0; seed < 40; ++seed)
    EXPECT_THAT(general_plan(target, seed).checks, testing::Each(testing::Not(testing::AnyOf("set", "counter"))));
}

TEST(TargetLimits, RejectInvalidValues) {
  for (const auto& [line, message] : {std::pair{"nodes: 0", "nodes: "},
                                      {"storage: memroy", "did you mean memory?"},
                                      {"unsupported: {workloads: [sett]}", "did you mean set?"},
                                      {"unsupported: {faults: [kill]}", "storage: memory"},
                                      {"growth: {thread: 5}", "did you mean threads?"},
                                      {"calibration: {rate: 0}", "at least 1"},
                                      {"calibration: {failover: 2h}", "at most 1h"}}) {
    EXPECT_THAT(refusal_by([yaml = line] { minimal_target(yaml); }), testing::HasSubstr(message));
  }
}

}  // namespace
}  // namespace ordeal::harness
