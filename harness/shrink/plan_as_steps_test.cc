#include "harness/shrink/plan_as_steps.h"

#include <gmock/gmock.h>

namespace ordeal::harness {
namespace {

std::string steps_for(const std::string& faults, const std::string& workload = "register") {
  const Plan plan = parse_plan(
      "{name: x, nodes: 3, workload: {name: " + workload + "}, nemesis: {faults: [" + faults + "]}}", "x", {});
  const std::optional<WrittenSteps> steps = plan_as_steps(plan, Target{});
  return steps ? to_yaml(*steps) : "";
}

TEST(PlanAsSteps, WaitsForEventsInTheOrderOfTheFaults) {
  const std::pair<const char*, const char*> cases[] = {
      {"{partition: {kinds: [isolate-leader], at: 1s}}",
       R"(from: \[F2, F3\], to: \[L1\].*leader: L6, not: \[L1\].*at: L6, write: 2.*at: L1, read.*heal: f4)"},
      {"{pause: {targets: [leader], at: 1s}}", R"(pause: \[L1\].*send: .as: r6, at: L1, read.*resume: \[L1\].*to: r6)"},
      {"{kill: {targets: [leader], at: 1s, duration: 5s}}, {stop: {targets: [leader], at: 2s, duration: 1s}}",
       R"(kill: \[L1\].*stop: \[L4\].  - invoke.*start: \[L4\].*start: \[L1\])"},
      {"{power-failure: {targets: [all], at: 1s}}", R"(nodes: \[F2, F3, L1\].*heal: f4.  - await: .leader)"},
  };
  for (const auto& [faults, steps] : cases) EXPECT_THAT(steps_for(faults), testing::ContainsRegex(steps));
}

TEST(PlanAsSteps, IsNothingWhereStepsCannotSayIt) {
  EXPECT_EQ(steps_for("starve"), "");
  EXPECT_EQ(steps_for("kill", "bank"), "");
}

}  // namespace
}  // namespace ordeal::harness
