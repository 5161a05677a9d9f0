#include "harness/campaign/campaign.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <set>

#include "harness/record/testing/temporary_directory.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

Campaign parsed(const std::string& yaml) {
  return parse_campaign(yaml, "night.yaml", ORDEAL_CONFIGS);
}

TEST(Campaign, NamesPlansAndScenariosAndWhatIsCompared) {
  const Campaign campaign = parsed(R"(name: night
plans: [swarm, {plan: quickstart, weight: 2, set: [nodes=3]}, {scenario: all, weight: 0.5, times: 1}]
builds: [{name: main, binary: main/raftd}, {name: mine, binary: raftd, revision: HEAD, repository: ../raft}]
budget: 8h
jobs: auto
keep: {failures: 2, size: 5GiB}
)");
  EXPECT_EQ(campaign.plans[0].name, "swarm");
  EXPECT_EQ(campaign.plans[1].set, std::vector<std::string>{"nodes=3"});
  EXPECT_EQ(campaign.plans[1].times, 0);
  EXPECT_EQ(campaign.plans.back().times, 1);
  ASSERT_GT(campaign.plans.size(), 20U) << "a scenario each";
  double scenarios = 0;
  for (const CampaignPlan& plan : campaign.plans) scenarios += plan.is_scenario ? plan.weight : 0;
  EXPECT_NEAR(scenarios, 0.5, 1e-9) << "all of them together";
  EXPECT_EQ(campaign.builds.size(), 2U);
  EXPECT_EQ(campaign.budget, std::chrono::hours(8));
  EXPECT_EQ(campaign.jobs, 0);
  EXPECT_EQ(campaign.keep.size, std::uint64_t{5} << 30);
}

TEST(Campaign, WithoutBuildsThereIsOneAsInstalled) {
  EXPECT_EQ(parsed("{name: x, plans: [swarm]}").builds.size(), 1U);
  EXPECT_EQ(parsed("{name: x, plans: [swarm], targets: [raftd, etcd]}").builds[1].target, "etcd");
}

TEST(Campaign, PlaysAPlanUnderEachFaultThatItsTargetOffers) {
  const Campaign campaign = parsed("{name: x, plans: [{plan: ovsdb, each-fault: yes, set: [duration=9s]}]}");
  EXPECT_EQ(campaign.plans.at(0).name, "ovsdb/kill");
  EXPECT_EQ(campaign.plans.at(0).set, (std::vector<std::string>{"duration=9s", "nemesis.faults=[kill]"}));
  EXPECT_EQ(std::ranges::count(campaign.plans, "ovsdb/starve", &CampaignPlan::name), 1);
  EXPECT_EQ(std::ranges::count(campaign.plans, "ovsdb/upgrade", &CampaignPlan::name), 0);
}

TEST(Campaign, TheNightHasEveryWorkloadAndEveryKindOfFaultThatRaftdSupports) {
  // raftd has no logs, leases or actions.
  std::set<std::size_t> played{workloads::WorkloadSpec(workloads::LogSpec()).index(),
                               workloads::WorkloadSpec(workloads::LeaseSpec()).index()},
      struck{nemesis::Fault(nemesis::NamedAction()).index()};
  for (const CampaignPlan& one : parsed(read_input_file(ORDEAL_CONFIGS "/campaigns/night.yaml", "campaign")).plans) {
    if (one.is_scenario) continue;
    const Plan plan = load_plan(one.file, one.set);
    played.insert(plan.workload.index());
    for (const nemesis::FaultSpec& fault : plan.nemesis.faults) struck.insert(fault.what.index());
  }
  EXPECT_EQ(played.size(), std::variant_size_v<workloads::WorkloadSpec>);
  EXPECT_EQ(struck.size(), nemesis::kinds_of_faults().size());
}

TEST(Campaign, TheNightHasEveryEntryOfGeneralOnceAndWithItsShare) {
  const auto plans_of = [](const std::string& name) {
    return parsed(read_input_file(ORDEAL_CONFIGS "/campaigns/" + name + ".yaml", "campaign")).plans;
  };
  const std::vector<CampaignPlan> night = plans_of("night");
  for (const CampaignPlan& plan : plans_of("general")) {
    ASSERT_EQ(std::ranges::count(night, plan.name, &CampaignPlan::name), 1) << plan.name;
    EXPECT_EQ(std::ranges::find(night, plan.name, &CampaignPlan::name)->share, plan.share) << plan.name;
  }
}

TEST(Campaign, MultipliesTheWeightsOfAnIncludedCampaign) {
  const Campaign campaign = parsed("{name: x, plans: [{campaign: general, weight: 10}, quickstart]}");
  EXPECT_EQ(std::ranges::find(campaign.plans, "growth", &CampaignPlan::name)->weight, 2);
  EXPECT_EQ(campaign.plans.back().weight, 1);
  EXPECT_EQ(campaign.budget, Campaign().budget) << "only the plans are included";
}

TEST(Campaign, NamesAFileOfKnownFailuresOrListsAnyNumberOfThem) {
  const std::tuple<std::string, const char*, std::size_t> cases[] = {
      {"", "", 0}, {"[]", "", 0}, {"[{failure: exits/*}]", "", 1}, {"bugs.yaml", "bugs.yaml", 0}};
  for (const auto& [value, file, size] : cases) {
    const Campaign campaign = parsed("name: x\nplans: [swarm]\nknown: " + value);
    EXPECT_EQ(campaign.known_file, file);
    EXPECT_EQ(campaign.known.size(), size) << value;
  }
}

TEST(Campaign, CannotIncludeItself) {
  const TemporaryDirectory directory;
  const std::string file = directory.path() / "loop.yaml", yaml = "{name: x, plans: [{campaign: '" + file + "'}]}";
  std::ofstream(file) << yaml;
  EXPECT_TRUE(refusal_by([&] { parsed(yaml); }).ends_with("the campaigns include each other; remove this entry"));
}

TEST(Campaign, WhatIsWrongIsSaidWithPlaceAndCure) {
  const std::pair<const char*, const char*> cases[] = {
      {"plans: [swarm]",
       "night.yaml:1:1: name: missing required key; add a name for the campaign, such as name: nightly"},
      {"{name: x, plans: [./no.yaml]}",
       "night.yaml:1:19: plans[0]: \"./no.yaml\" does not exist; specify the path of a plan"},
      {"{name: x, plans: [{scenario: all, set: [nodes=3]}]}",
       "night.yaml:1:40: plans[0].set: applies only to plans, but this entry is a scenario; remove the key"},
      {"{name: x, plans: [{campaign: general, share: 3}]}",
       "night.yaml:1:46: plans[0].share: cannot be combined with `campaign`; remove the key"},
      {"{name: x, plans: [swarm], builds: [{name: a, command: make}]}",
       "night.yaml:1:36: builds[0]: does not specify which binary the build produces; add binary: PATH"},
      {"{name: x, plans: [swarm], targets: [raftd, raftd]}",
       "night.yaml:1:36: targets: duplicate name \"raftd\"; give each entry a unique name"},
      {"{name: x, nemesis: {faults: swarm}}",
       "night.yaml: is a plan, not a campaign; run it with `ordeal run`, or list it under `plans` in a campaign file"},
  };
  for (const auto& one : cases) EXPECT_EQ(refusal_by([&] { parsed(one.first); }), one.second);
}

}  // namespace
}  // namespace ordeal::harness
