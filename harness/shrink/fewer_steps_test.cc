#include "harness/shrink/fewer_steps.h"

#include <gmock/gmock.h>

namespace ordeal::harness {
namespace {

constexpr const char* long_scenario = R"(name: long
description: much
mutants: [no-stepdown]
steps:
  - await: {leader: L, followers: [F, G]}
  - send: {as: w, at: L, write: 1}
  - cut: {as: c, between: L, and: [F, G]}
  - await: {leader: M, not: L}
  - repeat:
      times: 2
      steps:
        - invoke: {at: M, write: 2}
  - send: {as: r, at: L, read: linearizable}
  - kill: F
  - heal: c
  - receive: {to: w}
  - receive: {to: r}
nodes: 3)";

TEST(FewerSteps, AreThoseThatFailAndThoseThatTheyNeed) {
  const WrittenSteps few = with_fewer_steps(written_steps(long_scenario).value(), [](const WrittenSteps& fewer) {
    return std::optional(to_yaml(fewer).find("read: linearizable") != std::string::npos);
  });
  EXPECT_EQ(to_yaml(few), R"(name: shrunk-scenario
description: The steps that reproduce a recorded failure
strict: no
nodes: 3
steps:
  - await: {leader: L, followers: [F, G]}
  - send: {as: r, at: L, read: linearizable}
  - receive: {to: r}
)");
}

TEST(FewerSteps, AreAllOfThemWhenTheTimeIsUpAtOnce) {
  const auto time_is_up = [](const WrittenSteps&) { return std::nullopt; };
  EXPECT_EQ(with_fewer_steps(written_steps(long_scenario).value(), time_is_up).steps.size(), 10U);
}

TEST(FewerSteps, CannotBeHadOfAScenarioInOneLine) {
  EXPECT_FALSE(written_steps("{name: x, description: y, steps: [{kill: n1}, {start: n1}]}").has_value());
}

TEST(StoredScenarios, AreShrunkEvenIfTheyUseOldNames) {
  const WrittenSteps scenario = written_steps(R"(name: x
teaches: y
arguments: {raftd: [--no-check-quorum]}
steps:
  - send: {as: r, at: n1, read: linearizable}
  - answer: {to: r}
)")
                                    .value();
  EXPECT_EQ(scenario.cluster, "arguments: {raftd: [--no-check-quorum]}\n");
  EXPECT_EQ(scenario.steps.back().ends, "r");
}

}  // namespace
}  // namespace ordeal::harness
