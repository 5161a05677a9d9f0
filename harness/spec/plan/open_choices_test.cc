#include "harness/spec/plan/open_choices.h"

#include <gmock/gmock.h>

#include <map>
#include <set>

#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/script/fit.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

Plan swarm_plan(std::uint64_t seed) {
  Plan plan = parse_plan("name: swarm\nspares: 1\nnemesis: {faults: swarm}\n", "swarm.yaml", {});
  plan.seed = seed;
  return plan;
}

Target target_with_knobs() {
  Target target;
  target.name = "full";
  target.command = {"full"};
  target.knobs = {{"pace", {{"usual", {}}, {"fast", {{"--tick=1ms"}}}}},
                  {"size", {{"small", {{"--size=1", "--thin"}}}}}};
  return target;
}

TEST(OpenChoices, HowLongClientsMayWaitIsTheTargetsToSay) {
  Plan plan = parse_plan("name: x\navailability: {within: any}\n", "x.yaml", {});
  EXPECT_EQ(parse_plan(to_yaml(plan), "x.yaml", {}), plan);
  plan.seed = 1;
  Target target;
  target.elects_within = std::chrono::seconds(7);
  draw_open_choices(plan, target);
  EXPECT_EQ(plan.availability_within, std::chrono::seconds(7));
  EXPECT_FALSE(plan.any_availability);
}

TEST(DrawOpenChoices, TheDrawnPlanIsWrittenOutAndReadsBackAsTheSameRun) {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    Plan plan = swarm_plan(seed);
    draw_open_choices(plan, target_with_knobs());
    EXPECT_FALSE(plan.nemesis.swarm);
    EXPECT_EQ(plan.knobs.size(), 2U);
    EXPECT_EQ(parse_plan(to_yaml(plan), "plan.yaml", {}), plan) << to_yaml(plan);
  }
}

TEST(DrawOpenChoices, PacketsComeUpToThreeElectionTimeoutsLate) {
  using namespace std::chrono_literals;
  Target target;
  target.knobs = {{"timing", {{"fast", {}}, {"slow", {}}}}};
  target.election_timeouts = {{"fast", 30ms}, {"slow", 1500ms}};
  std::map<std::string, std::chrono::nanoseconds> longest;
  for (std::uint64_t seed = 0; seed < 400; ++seed) {
    Plan plan = swarm_plan(seed);
    draw_open_choices(plan, target);
    ASSERT_EQ(parse_plan(to_yaml(plan), "plan.yaml", {}), plan) << to_yaml(plan);
    for (const nemesis::FaultSpec& fault : plan.nemesis.faults) {
      const auto* packets = std::get_if<nemesis::PacketsSpec>(&fault.what);
      std::chrono::nanoseconds& so_far = longest[plan.knobs.at("timing")];
      if (packets != nullptr) so_far = std::max(so_far, packets->settings.delay);
    }
  }
  for (const auto& [timing, timeout] : target.election_timeouts) {
    EXPECT_THAT(longest[timing], testing::AllOf(testing::Gt(2 * timeout), testing::Lt(4 * timeout))) << timing;
  }
}

TEST(DrawOpenChoices, WhatTheTargetCannotBeAskedIsNotDrawn) {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    Plan plan = swarm_plan(seed);
    draw_open_choices(plan, target_with_knobs());
    for (const nemesis::FaultSpec& fault : plan.nemesis.faults) {
      EXPECT_FALSE(std::holds_alternative<nemesis::TransferSpec>(fault.what));
      EXPECT_FALSE(std::holds_alternative<nemesis::MembershipSpec>(fault.what));
      EXPECT_FALSE(std::holds_alternative<nemesis::CorruptFileSpec>(fault.what));
      EXPECT_FALSE(std::holds_alternative<nemesis::UpgradeSpec>(fault.what));
    }
  }
}

TEST(DrawOpenChoices, ATargetWithAnotherVersionIsUpgraded) {
  Target target = target_with_knobs();
  target.upgrade = OtherVersion{.binary = {}, .words = {"--new"}};
  int upgraded = 0;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    Plan plan = swarm_plan(seed);
    draw_open_choices(plan, target);
    for (const nemesis::FaultSpec& fault : plan.nemesis.faults)
      upgraded += std::holds_alternative<nemesis::UpgradeSpec>(fault.what) ? 1 : 0;
  }
  EXPECT_GT(upgraded, 10);
}

TEST(DrawOpenChoices, ASwarmStrikesSingleProgramsOfATargetThatNamesThem) {
  Target target = target_with_knobs();
  target.programs = {{"sentinel", {.matches = "s"}}, {"server", {.matches = "r"}}};
  std::set<std::string> struck;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    Plan plan = swarm_plan(seed);
    draw_open_choices(plan, target);
    for (const nemesis::FaultSpec& fault : plan.nemesis.faults) {
      for (const nemesis::Fault& one : nemesis::choices_of(fault)) {
        const auto* kill = std::get_if<nemesis::Kill>(&one);
        const auto* pause = std::get_if<nemesis::Pause>(&one);
        if (kill != nullptr) struck.insert("kill " + kill->program.value_or("all"));
        if (pause != nullptr) struck.insert("pause " + pause->program.value_or("all"));
      }
    }
  }
  EXPECT_THAT(struck,
              ElementsAre("kill all", "kill sentinel", "kill server", "pause all", "pause sentinel", "pause server"));
}

TEST(DrawOpenChoices, AnyProgramIsEachThatTheTargetNames) {
  Plan plan = parse_plan("name: x\nnemesis: {faults: [{kill: {targets: [one], programs: [any]}}]}\n", "x.yaml", {});
  plan.seed = 1;
  Target target = target_with_knobs();
  target.programs = {{"sentinel", {.matches = "s"}}, {"server", {.matches = "r"}}};
  draw_open_choices(plan, target);
  std::vector<std::string> faults;
  for (const nemesis::Fault& fault : nemesis::choices_of(plan.nemesis.faults.at(0))) faults.push_back(to_string(fault));
  EXPECT_THAT(faults, ElementsAre("kill one sentinel", "kill one server"));
}

void fit_faults(const nemesis::NemesisSpec& faults, const Target& target) {
  Plan plan;
  plan.nemesis = faults;
  script::fit_plan(plan, target, "x.yaml");
}

TEST(RequireAbilities, AProgramMustBeOneThatTheTargetNames) {
  const nemesis::NemesisSpec faults{.faults = {{nemesis::PauseSpec{.programs = {"sentinle"}}}}};
  Target target = target_with_knobs();
  const auto refusal = [&] { return refusal_by([&] { fit_faults(faults, target); }); };
  EXPECT_EQ(refusal(),
            "x.yaml: nemesis.faults: the fault \"pause: programs\" needs programs, which is missing from target full; "
            "add a pattern for each program, such as sentinel: {matches: ^redis-sentinel}, or remove programs from the "
            "fault to affect the whole node");
  target.programs = {{"sentinel", {.matches = "s"}}, {"server", {.matches = "r"}}};
  EXPECT_EQ(refusal(),
            "x.yaml: nemesis.faults: pause: programs: target full has no program \"sentinle\"; did you mean sentinel?");
}

TEST(RequireAbilities, AnUpgradeNeedsAnotherVersion) {
  const nemesis::NemesisSpec faults{.faults = {{nemesis::UpgradeSpec{}}}};
  Target target = target_with_knobs();
  EXPECT_EQ(refusal_by([&] { fit_faults(faults, target); }),
            "x.yaml: nemesis.faults: the fault \"upgrade\" needs upgrade, which is missing from target full; describe "
            "the other version, such as upgrade: {extra-args: [--new]}");
  target.upgrade = OtherVersion{.binary = "newer"};
  fit_faults(faults, target);
}

TEST(WithKnobs, AChoiceCanOverrideTheEnvironment) {
  Target target = target_with_knobs();
  target.environment = {{"SIZE", "9"}, {"KEPT", "1"}};
  target.knobs["size"]["small"].environment = {{"SIZE", "1"}};
  Plan plan;
  plan.knobs = {{"size", "small"}};
  EXPECT_THAT(with_knobs(target, plan, "x.yaml").environment,
              ElementsAre(testing::Pair("KEPT", "1"), testing::Pair("SIZE", "1")));
}

TEST(DrawOpenChoices, AKnobThatThePlanSetsIsLeftAlone) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    Plan plan = swarm_plan(seed);
    plan.knobs = {{"pace", "usual"}};
    draw_open_choices(plan, target_with_knobs());
    EXPECT_EQ(plan.knobs.at("pace"), "usual");
  }
}

TEST(DrawOpenChoices, AnyOtherPlanStaysAsItIs) {
  Plan plan = parse_plan("name: x\nnemesis: {faults: [kill]}\n", "x.yaml", {});
  plan.seed = 1;
  const Plan before = plan;
  draw_open_choices(plan, target_with_knobs());
  EXPECT_EQ(plan, before);
}

Plan plan_with_any_workload(std::uint64_t seed) {
  Plan plan =
      parse_plan("{name: x, clients: 10, workload: {name: any}, checks: [linearizable, liveness]}", "x.yaml", {});
  plan.seed = seed;
  return plan;
}

TEST(DrawOpenChoices, AnyWorkloadIsEachOfThemInTurnWithItsOwnCheck) {
  Target target;
  target.client.kind = ClientKind::adapter;  // no other client can run every workload
  target.client.reads = workloads::read_modes();
  target.client.operations = {"read", "write", "cas", "increment", "txn", "cas-all", "change", "watch", "send", "poll"};
  std::map<std::string_view, int> drawn;
  std::set<std::string> read_modes;
  for (std::uint64_t seed = 0; seed < 600; ++seed) {
    Plan plan = plan_with_any_workload(seed);
    EXPECT_TRUE(plan.any_workload);
    EXPECT_EQ(parse_plan(to_yaml(plan), "plan.yaml", {}), plan);
    draw_open_choices(plan, target);
    EXPECT_EQ(parse_plan(to_yaml(plan), "plan.yaml", {}), plan) << to_yaml(plan);
    std::vector<std::string> checks = workloads::own_checks_of(plan.workload);
    checks.emplace_back("liveness");
    EXPECT_EQ(plan.checks, checks);
    ++drawn[workloads::name_of(plan.workload)];
    read_modes.insert(workloads::read_mode_of(plan.workload));
  }
  workloads::Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if (std::is_same_v<Spec, workloads::LeaseSpec>) {  // it needs a long run
      EXPECT_EQ(drawn[Spec::name], 0);
    } else {
      EXPECT_GT(drawn[Spec::name], 5) << Spec::name;
    }
  });
  EXPECT_THAT(read_modes, ElementsAre("any", "linearizable"));
}

TEST(DrawOpenChoices, AWorkloadThatTheClientsCannotDoIsNotDrawn) {
  Target target;
  target.client.kind = ClientKind::etcd_v3;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    Plan plan = plan_with_any_workload(seed);
    draw_open_choices(plan, target);
    EXPECT_TRUE(Capabilities(target).can(LoadNeed{plan.workload}));
  }
}

TEST(DrawOpenChoices, NoWorkloadOrReadModeDemandsMoreThanTheTargetsConsistencyModel) {
  Target weak, weak_leases;
  weak.promises = {{"", {"linearizable-writes"}}};
  weak_leases.promises = {{"lease", {"sequential"}}};
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    Plan plan = plan_with_any_workload(seed), other = plan;
    draw_open_choices(plan, weak);
    EXPECT_TRUE(std::holds_alternative<workloads::RegisterSpec>(plan.workload));
    draw_open_choices(other, weak_leases);
    EXPECT_EQ(workloads::read_mode_of(other.workload), "linearizable");
  }
}

TEST(DrawOpenChoices, AMixHasWhatTheClientsCanDo) {
  Target target;
  target.client.kind = ClientKind::etcd_v3;
  std::set<std::string> checks;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    Plan plan = plan_with_any_workload(seed);
    draw_open_choices(plan, target);
    if (workloads::name_of(plan.workload) == "mixed") checks.insert(plan.checks.begin(), plan.checks.end());
  }
  EXPECT_THAT(checks, testing::IsSupersetOf({"linearizable", "txn", "queue", "bank"}));
  EXPECT_FALSE(checks.contains("counter"));
}

TEST(ParsePlan, AnyWorkloadHasNoOptions) {
  EXPECT_THROW(parse_plan("{name: x, workload: {name: any, keys: 3}}", "x.yaml", {}), ConfigError);
}

TEST(WithKnobs, TheWordsOfAChoiceAreAddedToTheCommand) {
  Plan plan;
  EXPECT_THAT(with_knobs(target_with_knobs(), plan, "x.yaml").command, ElementsAre("full"));
  plan.knobs = {{"pace", "fast"}, {"size", "small"}};
  EXPECT_THAT(with_knobs(target_with_knobs(), plan, "x.yaml").command,
              ElementsAre("full", "--tick=1ms", "--size=1", "--thin"));
}

TEST(WithKnobs, AKnobOrChoiceThatIsNotThereIsRefusedWithTheCure) {
  const auto refusal = [](const std::map<std::string, std::string>& knobs, const Target& target) {
    Plan plan;
    plan.knobs = knobs;
    return refusal_by([&] { with_knobs(target, plan, "x.yaml"); });
  };
  EXPECT_EQ(refusal({{"pace", "fats"}}, target_with_knobs()),
            "x.yaml: knobs.pace: target full has no choice \"fats\" for this knob; did you mean fast?");
  EXPECT_EQ(refusal({{"pcae", "fast"}}, target_with_knobs()),
            "x.yaml: knobs: target full has no knob \"pcae\"; did you mean pace?");
  EXPECT_THAT(refusal({{"pace", "fast"}}, Target()), HasSubstr("the target file defines no knobs, so remove this key"));
}

TEST(OpenChoices, AnyWorkloadChoosesAmongTheClientBehaviorsThatThePlanAndTheTargetAllow) {
  const auto combinations = [](const std::string& settings, bool pipelining) {
    Target target;
    target.client.pipelining = pipelining;
    std::set<std::string> seen;
    for (std::uint64_t seed = 0; seed < 200; ++seed) {
      Plan plan = parse_plan("name: x\n" + settings, "x.yaml", {});
      plan.seed = seed;
      draw_open_choices(plan, target);
      EXPECT_TRUE(Capabilities(target).can(plan.behaviors.value_or(ClientBehaviors())));
      seen.insert(plan.behaviors ? a_behavior_list().print(*plan.behaviors) : "auto");
    }
    return seen;
  };
  const std::string any = "workload: {name: any}\n";
  EXPECT_EQ(combinations(any, true).size(), 8U);
  EXPECT_THAT(combinations(any, false), testing::ElementsAre("[]", "[retry]"));
  EXPECT_THAT(combinations(any + "client-behaviors: []", true), testing::ElementsAre("[]"));
  EXPECT_THAT(combinations("", true), testing::ElementsAre("auto"));
  EXPECT_THAT(Capabilities(Target()).lack_of(ClientBehaviors{.abandon = true}).value().reason,
              testing::HasSubstr("pipelining"));
}

}  // namespace
}  // namespace ordeal::harness
