#include "harness/study/explain/ablation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "harness/spec/generate/random_script.h"
#include "harness/spec/script/names.h"
#include "harness/spec/script/scenario.h"
#include "harness/study/shrink/candidate.h"
#include "harness/study/shrink/fault_steps.h"

namespace ordeal::harness {
namespace {

const Target& ablation_target() {
  static const Target target = parse_target(read_file(ORDEAL_CONFIGS "/targets/raftd.yaml"), "raftd.yaml");
  return target;
}

// `fails` stands for the cluster, and receives the script as YAML.
Experiments experiments_if(const std::function<bool(const std::string&)>& fails) {
  static const script::Script script = compile(script::parse_scenario(R"(name: sample
description: A failure
knobs: {snapshots: often}
steps:
  - await: {leader: L, followers: [F, G]}
  - cut: {as: first, between: L, and: [F, G]}
  - cut: {as: second, between: F, and: G}
  - power-failure: {as: power, nodes: F}
  - heal: [first, second, power]
  - transfer: {from: L, to: F}
)",
                                                                      "sample.yaml", "raftd"),
                                               ablation_target())
                                           .script;
  const auto run = [&](const script::Script& variant, int runs, int failures) {
    const std::string yaml = to_yaml(variant);
    Rate rate;
    for (; rate.runs < runs && rate.failed < failures; ++rate.runs) rate.failed += fails(yaml) ? 1 : 0;
    return rate;
  };
  return {.all = ablate(script, {}, ablation_target(), {.run = run})};
}

bool mentions(const std::string& yaml, const char* word) {
  return yaml.find(word) != std::string::npos;
}

TEST(Ablation, NamesTheNeededFaultsByRoleAndInOrder) {
  const Experiments found =
      experiments_if([](const auto& yaml) { return mentions(yaml, "as: first") && mentions(yaml, "as: power"); });
  EXPECT_EQ(needs_text(found),
            "the leader isolated (10 of 10 runs failed with, 0 of 10 without), then a follower paused (10 of 10 runs "
            "failed with, 0 of 10 without)");
  EXPECT_THAT(found.needed_fault_kinds(), testing::ElementsAre("partition", "pause"));
  EXPECT_TRUE(found.rules_out(Factor::unsynced_loss));
  EXPECT_EQ(experiments_from_json(to_json(found), ""), found);
}

TEST(Ablation, DistinguishesAPowerFailureFromARestartAndFindsSettings) {
  EXPECT_TRUE(
      experiments_if([](const auto& yaml) { return mentions(yaml, "power-failure:"); }).needs(Factor::unsynced_loss));
  EXPECT_TRUE(experiments_if([](const auto& yaml) {
                return mentions(yaml, "power-failure:") || mentions(yaml, "kill:");
              }).needs(Factor::restart));
  EXPECT_THAT(needs_text(experiments_if([](const auto& yaml) { return mentions(yaml, "often"); })),
              testing::StartsWith("no fault; the setting snapshots: often ("));
}

TEST(Ablation, FindsOneOfTwoFaultsIfEitherWouldDo) {
  EXPECT_EQ(experiments_if([](const auto& yaml) { return mentions(yaml, "cut:") || mentions(yaml, "transfer:"); })
                .needed_fault_kinds()
                .size(),
            1U);
}

TEST(Ablation, RarelyClaimsANeedForAFailureThatDependsOnlyOnChance) {
  int claims = 0;
  for (unsigned seed = 0; seed < 100; ++seed) {
    std::mt19937 random(seed);
    const Experiments found = experiments_if([&](const auto&) { return random() % 10 <= seed % 5; });
    claims += std::ranges::any_of(found.all, &Experiment::is_needed) ? 1 : 0;
  }
  EXPECT_LE(claims, 5);
}

TEST(Ablation, RequestsOnlyScriptsThatCanBeRun) {
  int variants = 0;
  const auto run = [&](const script::Script& variant, int, int) {
    EXPECT_TRUE(candidate_of_steps({.target = {ablation_target(), ""}}, variant)) << to_yaml(variant);
    return ++variants % 2 == 0 ? Rate{2, 2} : Rate{1, 10};
  };
  for (std::uint64_t seed = 1; seed <= 10; ++seed)
    ablate(generate::random_script(seed, ablation_target()), {}, ablation_target(), {.run = run});
  EXPECT_GT(variants, 30);
}

}  // namespace
}  // namespace ordeal::harness
