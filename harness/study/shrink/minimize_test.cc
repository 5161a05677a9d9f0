#include "harness/study/shrink/minimize.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/spec/script/names.h"
#include "harness/spec/script/scenario.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using script::Inject;

script::Script twenty_faults() {
  script::Script script{.settings = {}, .has_load = true};
  for (int i = 1; i <= 20; ++i)
    script.steps.push_back({Inject{.fault = nemesis::Kill{}, .at = i * 1s, .duration = 2s}});
  return script;
}

const Inject& fault_at(const script::Script& script, std::size_t index) {
  return std::get<Inject>(script.steps.at(index).action);
}

bool has_fault(const script::Script& script, std::chrono::seconds at) {
  return std::ranges::any_of(script.steps, [&](const auto& step) { return std::get<Inject>(step.action).at == at; });
}

script::Script script_of(const std::string& yaml) {
  return script::parse_scenario("name: x\ndescription: y\n" + yaml, "x.yaml", "raftd").script;
}

TEST(Minimize, KeepsOnlyTheFaultsAndSettingsThatTheFailureNeeds) {
  int tests = 0;
  const script::Script small = minimize(twenty_faults(), [&](const script::Script& script, const std::string&) {
    ++tests;
    return has_fault(script, 3s) && has_fault(script, 16s) && script.settings.clients >= 4;
  });
  ASSERT_EQ(small.steps.size(), 2U);
  EXPECT_TRUE(has_fault(small, 3s) && has_fault(small, 16s));
  EXPECT_EQ(fault_at(small, 0).duration, 250ms);
  EXPECT_EQ(small.settings.nodes, 3);
  EXPECT_EQ(small.settings.clients, 5);
  EXPECT_EQ(std::get<workloads::RegisterSpec>(small.settings.workload).keys, 1);
  EXPECT_LT(tests, 60);
}

TEST(Minimize, RemovesSingleStepsUntilNoneIsLeftThatCanGo) {
  // A fault can go only when all later ones have gone, which takes one pass for each.
  const script::Script small = minimize(twenty_faults(), [](const script::Script& script, const std::string&) {
    return script.steps.size() >= 2 && fault_at(script, script.steps.size() - 1).at == std::ssize(script.steps) * 1s;
  });
  EXPECT_EQ(small.steps.size(), 2U);
}

TEST(Minimize, MovesTheLastFaultsBeforeTheFailureToTheStartAndLowersTheRate) {
  script::Script plan = twenty_faults();
  plan.steps[13].text = plan.steps[14].text = "needed";
  plan.steps.push_back({script::Await{script::Elapsed{60s}}});
  const script::Script cheap =
      make_cheaper(up_to_time(plan, 15500ms), [](const script::Script& script, const std::string&) {
        const auto is_needed = [](const script::Step& step) { return step.text == "needed"; };
        return std::ranges::count_if(script.steps, is_needed) == 2 && script.settings.rate != 50;
      });
  ASSERT_EQ(cheap.steps.size(), 3U);
  EXPECT_EQ(fault_at(cheap, 1).at, 1500ms);
  EXPECT_EQ(script::awaited<script::Elapsed>(cheap.steps[2])->duration, 2s);
  EXPECT_EQ(cheap.settings.rate, 100);
}

TEST(Minimize, ReturnsTheSmallestScriptSoFarWhenTheTimeIsUp) {
  for (const std::size_t tests : {0U, 1U, 2U}) {
    std::size_t done = 0;
    const script::Script small = minimize(twenty_faults(), [&](const script::Script&, const std::string&) {
      return done++ < tests ? std::optional(true) : std::nullopt;
    });
    EXPECT_EQ(small.steps.size(), 20 - 10 * tests);
    EXPECT_EQ(done, tests + 1);
  }
}

TEST(Minimize, TargetsASingleNodeWithoutATriggerWhereThatIsEnough) {
  using nemesis::NodeChoice;
  const script::Script wide{
      .settings = {},
      .has_load = true,
      .steps = {{Inject{.fault = nemesis::Kill{{NodeChoice::all}}, .at = 1s, .when = nemesis::Trigger{}}},
                {Inject{.fault = nemesis::Partition{}, .at = 2s}}}};
  const auto killed = [](const script::Script& script) {
    return std::get<nemesis::Kill>(fault_at(script, 0).fault).selector.target;
  };
  const script::Script small = minimize(wide, [&](const script::Script& script, const std::string&) {
    return script.steps.size() == 2 && killed(script) != NodeChoice::leader;
  });
  EXPECT_EQ(killed(small), NodeChoice::one);
  EXPECT_FALSE(fault_at(small, 0).when.has_value());
  EXPECT_EQ(std::get<nemesis::Partition>(fault_at(small, 1).fault).kind, nemesis::PartitionKind::isolate_leader);
}

TEST(Minimize, ReducesTheNumbersOfABulkStep) {
  const script::Script all =
      script_of("steps: [bulk: {at: n1, writes: 6400, bytes: 1MiB, concurrency: 50, sessions: yes}]");
  const script::Script small = minimize(all, [](const script::Script& script, const std::string&) {
    if (script.steps.empty()) return false;
    const auto& bulk = std::get<script::Bulk>(script.steps.front().action);
    return bulk.count > 70 && bulk.bytes > 3000;
  });
  EXPECT_EQ(to_yaml(small.steps.at(0)), "bulk: {at: n1, writes: 100, keys: 1, bytes: 4KiB}");
}

TEST(Minimize, KeepsTheStepsThatFailAndTheStepsThatTheyNeed) {
  const script::Script all = script_of(R"(nodes: 5
steps:
  - await: {leader: L, followers: [F, G, H, I]}
  - send: {as: w, at: L, write: 1}
  - cut: {as: c, between: L, and: [F, G]}
  - drop: {as: d, from: L, to: H}
  - await: {leader: M, not: L}
  - repeat: {times: 2, steps: [{invoke: {at: M, write: 2}}]}
  - send: {as: r, at: L, read: lease}
  - kill: [I, F]
  - heal: [c, d]
  - receive: {to: w}
  - receive: {to: r}
)");
  const script::Script small = minimize(all, [](const script::Script& script, const std::string&) {
    EXPECT_TRUE(is_well_formed(script));
    bool reads = false, kills = false;
    for (const script::Step& step : script.steps) {
      const auto* inject = std::get_if<Inject>(&step.action);
      reads = reads || (call_in(step) != nullptr && call_in(step)->f == "read");
      kills = kills || (inject != nullptr && std::ranges::count(inject->nodes, "F") > 0);
    }
    return reads && kills;
  });
  EXPECT_EQ(to_yaml(small), to_yaml(script_of(R"(nodes: 3
steps:
  - await: {leader: L, followers: [F, G]}
  - send: {as: r, at: L, read: lease}
  - kill: F
  - receive: {to: r}
)")));
}

script::Script rounds(int count) {
  std::string steps = "steps:\n";
  for (int round = 1; round <= count; ++round) {
    steps += fmt::format(
        "- await: {{leader: L{0}, followers: F{0}}}\n- invoke: {{at: L{0}, write: {0}}}\n"
        "- pause: {{nodes: F{0}, duration: 100ms}}\n",
        round);
  }
  return script_of(steps);
}

StillFails needs_writes(const std::vector<int>& values, std::vector<std::size_t>& sizes) {
  return [values, &sizes](const script::Script& script, const std::string&) {
    sizes.push_back(script.steps.size());
    return std::ranges::all_of(values, [&](int value) {
      return to_yaml(script).find(fmt::format("write: {}}}", value)) != std::string::npos;
    });
  };
}

TEST(Minimize, RemovesWholeRoundsFirstAndThenTheirWaitsForALeader) {
  std::vector<std::size_t> sizes;
  EXPECT_EQ(to_yaml(minimize(rounds(8), needs_writes({2, 7}, sizes))),
            to_yaml(script_of("steps: [await: {leader: L2, followers: F2}, invoke: {at: L2, write: 2}, "
                              "invoke: {at: L2, write: 7}]")));
  EXPECT_TRUE(std::all_of(sizes.begin(), sizes.begin() + 10, [](std::size_t size) { return size % 3 == 0; }));
}

TEST(Minimize, RemovesTheLoadAndTheExceptionsOfAWaitWhoseFaultIsGone) {
  std::vector<std::size_t> sizes;
  const script::Script all = script_of(R"(load: {workload: {name: set}}
steps:
  - await: {leader: L}
  - kill: L
  - load: pause
  - await: {leader: M, not: L}
  - invoke: {at: M, write: 1}
)");
  const script::Script small = minimize(all, needs_writes({1}, sizes));
  EXPECT_FALSE(small.has_load);
  ASSERT_EQ(small.steps.size(), 2U);
  EXPECT_EQ(to_yaml(small).find("not:"), std::string::npos);
}

TEST(FollowLeads, TriesTheRoundOfTheEvidenceThenMoreRoundsAndThenTheResultsOfExperiments) {
  const script::Script all = rounds(8);
  const int seventh_write = all.steps[19].line;
  std::vector<std::size_t> sizes;
  follow_leads(all, {.first_line = seventh_write, .last_line = seventh_write, .unneeded_faults = {"kill"}},
               needs_writes({5, 7}, sizes));
  EXPECT_EQ(sizes, (std::vector<std::size_t>{2, 5, 11}));
  EXPECT_EQ(to_yaml(follow_leads(all, {.unneeded_faults = {"pause"}}, needs_writes({1}, sizes))).find("pause"),
            std::string::npos);
}

TEST(FollowLeads, ReplacesTheStepsThatOnlyPassTheTimeUntilADelayedFailureByAWait) {
  script::Script all = rounds(8);
  all.has_load = true;
  // A timer that the first pause starts fires after 20 further steps, or after a wait.
  const StillFails fails = [](const script::Script& script, const std::string&) {
    const std::string text = to_yaml(script);
    return text.find("nodes: F1,") != std::string::npos &&
           (script.steps.size() > 22 || text.find("sleep: 8s") != std::string::npos);
  };
  const int last = all.steps.back().line;
  const script::Script part = follow_leads(all, {.first_line = last, .last_line = last, .delay = 8s}, fails);
  EXPECT_FALSE(part.has_load);
  EXPECT_EQ(
      minimize(part, fails).steps,
      script_of("steps: [await: {leader: L1, followers: F1}, pause: {nodes: F1, duration: 100ms}, sleep: 8s]").steps);
}

TEST(WithOnlyFaults, RemovesTheOtherKindsWithTheStepsThatNameThemAndKeepsTheirTime) {
  const script::Script all = script_of(R"(steps:
  - pause: {as: p, nodes: n1, when: [{acknowledged: 3}], within: 1s}
  - await: {injected: p}
  - kill: {as: k, nodes: n2}
  - pause: {nodes: n3, duration: 2s}
  - heal: [p, k]
)");
  EXPECT_EQ(with_only_faults(all, {"kill", "pause"}), all);
  EXPECT_EQ(to_yaml(with_only_faults(all, {"kill"})),
            to_yaml(script_of("steps: [kill: {as: k, nodes: n2}, sleep: 2s, heal: k]")));
}

}  // namespace
}  // namespace ordeal::harness
