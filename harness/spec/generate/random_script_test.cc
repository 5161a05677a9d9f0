#include "harness/spec/generate/random_script.h"

#include <gmock/gmock.h>

#include <filesystem>
#include <functional>
#include <set>
#include <string>

#include "checker/testing/sample_size.h"
#include "harness/spec/generate/best_addition.h"
#include "harness/spec/generate/profile.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/script/names.h"
#include "harness/spec/script/scenario.h"

namespace ordeal::harness::script {
namespace {

using generate::random_script;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

// Calls `visit` with each step, and the faults that are active before it.
void walk(const Script& script, const std::function<void(const Step&, const std::vector<Inject>&)>& visit) {
  std::vector<Inject> active;
  for (const Step& step : script.steps) {
    visit(step, active);
    if (const auto* inject = std::get_if<Inject>(&step.action)) active.push_back(*inject);
    const auto* heal = std::get_if<Heal>(&step.action);
    if (heal == nullptr) continue;
    const auto is_healed = [&](const Inject& fault) {
      return fault.name.empty() ? fault.nodes == heal->names : std::ranges::count(heal->names, fault.name) > 0;
    };
    EXPECT_GT(std::erase_if(active, is_healed), 0U) << script.description << ": " << to_yaml(step);
  }
  // A node that is killed without a restart may stay down.
  const auto* kill = active.empty() ? nullptr : std::get_if<nemesis::Kill>(&active.back().fault);
  if (kill != nullptr && !kill->restart) active.pop_back();
  EXPECT_THAT(active, IsEmpty()) << script.description;
}

std::vector<Script> scripts_for(const std::string& target_name, std::uint64_t seeds,
                                Script (*generator)(std::uint64_t, const Capabilities&) = random_script) {
  const Target target = load_target(target_name, ORDEAL_CONFIGS);
  std::vector<Script> scripts;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) scripts.push_back(generator(seed, target));
  return scripts;
}

TEST(RandomScript, IsSupportedByEveryTargetWithALeaderAndDependsOnlyOnTheSeed) {
  const std::uint64_t seeds = checker::sample_size(50U);
  for (const std::string& name : yaml_files(std::filesystem::path(ORDEAL_CONFIGS) / "targets")) {
    const Target target = load_target(name, ORDEAL_CONFIGS);
    if (!target.leader) continue;
    std::set<std::string> different;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
      SCOPED_TRACE(name + ", seed " + std::to_string(seed));
      const Script script = random_script(seed, target);
      EXPECT_EQ(random_script(seed, target), script);
      const std::string yaml = to_yaml(script);
      different.insert(yaml);
      EXPECT_TRUE(script.exploratory && is_well_formed(script));
      EXPECT_THAT(compile({script}, target).unsupported, IsEmpty());
      if (name != "raftd") continue;  // its scripts have every kind of step
      EXPECT_EQ(parse_scenario(yaml, "random.yaml", target.name).script.steps, script.steps);
    }
    EXPECT_THAT(different, SizeIs(seeds)) << name;
  }
}

TEST(RandomScript, RespectsTheSizeStorageAndExclusionsThatATargetDeclares) {
  Target target = load_target("raftd", ORDEAL_CONFIGS);
  target.unsupported_workloads = {"counter"};
  target.unsupported_faults = {"io-error", "corrupt-file"};
  for (int seed = 0; seed < checker::sample_size(280); ++seed) {
    target.nodes = {1 + seed % 7, 1 + seed % 7};
    target.is_volatile = seed % 2 == 0;
    const Script script = random_script(static_cast<std::uint64_t>(seed), target);
    EXPECT_TRUE(is_well_formed(script)) << "seed " << seed;
    EXPECT_THAT(compile({script}, target).unsupported, IsEmpty()) << "seed " << seed;
    EXPECT_EQ(parse_scenario(to_yaml(script), "random.yaml", target.name).script.steps, script.steps);
  }
}

TEST(StorageScript, IsSupportedByEveryTargetWithALeader) {
  for (const std::string& name : yaml_files(std::filesystem::path(ORDEAL_CONFIGS) / "targets")) {
    const Target target = load_target(name, ORDEAL_CONFIGS);
    for (std::uint64_t seed = 0; target.leader && seed < (name == "etcd" ? 80U : 10U); ++seed) {
      SCOPED_TRACE(name + ", seed " + std::to_string(seed));
      const Script script = generate::storage_script(seed, target);
      EXPECT_TRUE(is_well_formed(script));
      EXPECT_THAT(compile({script}, target).unsupported, IsEmpty());
      if (name == "etcd") {
        EXPECT_EQ(parse_scenario(to_yaml(script), "random.yaml", name).script.steps, script.steps);
      }
    }
  }
}

TEST(OperationsScript, IsSupportedByEveryTargetWithALeaderAndUsesAllThatEtcdDeclares) {
  std::set<std::string> cases_of_etcd;
  for (const std::string& name : yaml_files(std::filesystem::path(ORDEAL_CONFIGS) / "targets")) {
    const Target target = load_target(name, ORDEAL_CONFIGS);
    for (std::uint64_t seed = 0; target.leader && seed < (name == "etcd" ? 200U : 13U); ++seed) {
      SCOPED_TRACE(name + ", seed " + std::to_string(seed));
      const Script script = generate::operations_script(seed, target);
      EXPECT_TRUE(is_well_formed(script));
      EXPECT_THAT(compile({script}, target).unsupported, IsEmpty());
      if (name != "etcd") continue;
      EXPECT_EQ(parse_scenario(to_yaml(script), "operations.yaml", name).script.steps, script.steps);
      cases_of_etcd.insert(script.description.substr(0, script.description.find(';')));
    }
  }
  EXPECT_EQ(cases_of_etcd.size(), 9U);
}

TEST(DescribeReach, NamesWhatTheTargetCannotProveOrShow) {
  Target target = load_target("raftd", ORDEAL_CONFIGS);
  EXPECT_THAT(generate::describe_reach(target, {}), ::testing::Not(HasSubstr("cannot know")));
  target.activities.clear();
  EXPECT_THAT(generate::describe_reach(target, {}),
              ::testing::AllOf(HasSubstr("reaches: snapshot-save, snapshot-transfer"),
                               HasSubstr("cannot see: Raft events"), HasSubstr("activities: {")));
}

TEST(BestAddition, IsTheMissingKeyThatEnablesTheMost) {
  Target target = load_target("raftd", ORDEAL_CONFIGS);
  EXPECT_EQ(generate::best_addition(target, {}), "");
  target.members.reset();
  EXPECT_THAT(generate::best_addition(target, {}), HasSubstr("members: "));
  target.transfer.reset();
  EXPECT_THAT(generate::best_addition(target, {}), HasSubstr("transfer: "));
}

TEST(RandomScript, FocusesOnEveryActivityInConsecutiveSeeds) {
  const Target target = load_target("raftd", ORDEAL_CONFIGS);
  const std::vector<generate::Activity> activities = generate::supported_activities(target);
  std::string descriptions;
  for (std::uint64_t i = 0; i < 2 * activities.size(); ++i)
    descriptions += random_script(1'000'003 + i, target).description;
  for (const generate::Activity activity : activities)
    EXPECT_THAT(descriptions, HasSubstr(std::string(name_of(activity))));
}

TEST(RandomScript, InterruptsEveryActivityAtPacketsAndSyncsAndWithSeveralFaults) {
  std::map<std::string, std::set<std::string>> faults;
  std::map<std::string, std::set<nemesis::EventKind>> points;
  for (const Script& script : scripts_for("raftd", 600)) {
    for (const Step& step : script.steps) {
      const auto* inject = std::get_if<Inject>(&step.action);
      if (inject == nullptr || !inject->when) continue;
      faults[inject->during].insert(nemesis::kind_of(inject->fault));
      points[inject->during].insert(inject->when->events.back().kind);
    }
  }
  EXPECT_THAT(faults, SizeIs(9));
  for (const auto& [activity, kinds] : faults) {
    using enum nemesis::EventKind;
    EXPECT_THAT(kinds, ::testing::IsSupersetOf({"kill", "pause", "partition", "power-failure"})) << activity;
    EXPECT_THAT(points[activity], ::testing::IsSupersetOf({sent, received, fsync})) << activity;
  }
}

TEST(RandomScript, VariesItsClockFaultsAndUsuallyEnablesOptionalFeatures) {
  std::set<nemesis::ClockKind> kinds;
  std::set<std::chrono::nanoseconds> sizes;
  int with_pre_vote = 0;
  for (const Script& script : scripts_for("etcd", 200)) {
    for (const auto& [knob, choice] : script.settings.knobs) with_pre_vote += choice == "with-pre-vote" ? 1 : 0;
    for (const Step& step : script.steps) {
      const auto* inject = std::get_if<Inject>(&step.action);
      const auto* change = inject != nullptr ? std::get_if<nemesis::ClockChange>(&inject->fault) : nullptr;
      if (change == nullptr) continue;
      kinds.insert(change->kind);
      sizes.insert(change->by);
    }
  }
  EXPECT_THAT(kinds, SizeIs(4));
  EXPECT_GT(sizes.size(), 20U);
  EXPECT_GT(with_pre_vote, 80);
}

TEST(Profile, ReachesTheLimitsOfATargetWithoutExceedingThemAndIsUsuallySmall) {
  const Target target = load_target("raftd", ORDEAL_CONFIGS);
  nemesis::Draw random(1);
  generate::Scale most;
  std::set<int> sizes;
  int small = 0;
  for (int i = 0; i < 1000; ++i) {
    const auto profile = choose_profile(random.one_of(generate::supported_activities(target)), target, random);
    using generate::Scale;
    for (const auto size : {&Scale::entries, &Scale::sessions, &Scale::pending_bytes, &Scale::value_bytes,
                            &Scale::state_bytes, &Scale::episodes})
      most.*size = std::max(most.*size, profile.scale.*size);
    sizes.insert(profile.settings.nodes);
    small += profile.scale.state_bytes < 1 << 20 && profile.scale.episodes < 10 ? 1 : 0;
  }
  EXPECT_EQ(most.value_bytes, target.limits.value_bytes);
  EXPECT_LE(most.state_bytes, target.limits.state_bytes);
  EXPECT_GT(most.state_bytes, target.limits.state_bytes / 2);
  EXPECT_LE(most.pending_bytes, target.limits.state_bytes);
  EXPECT_GT(most.pending_bytes, target.limits.state_bytes / 2);
  EXPECT_GT(most.entries, 8000U);
  EXPECT_GT(most.sessions, 16'000U);
  EXPECT_GT(most.episodes, 200U);
  EXPECT_EQ(sizes, (std::set{1, 2, 3, 4, 5}));
  EXPECT_GT(small, 600);
}

TEST(RandomScript, DelaysMessagesInProportionToTheElectionTimeout) {
  using namespace std::chrono_literals;
  const auto longest_delay = [](std::chrono::nanoseconds election_timeout) {
    Target target = load_target("etcd", ORDEAL_CONFIGS);
    target.election_timeouts = {{"", election_timeout}};
    std::chrono::nanoseconds longest{0};
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      for (const Step& step : random_script(seed, target).steps) {
        const auto* inject = std::get_if<Inject>(&step.action);
        const auto* packets = inject == nullptr ? nullptr : std::get_if<nemesis::Packets>(&inject->fault);
        if (packets != nullptr) longest = std::max({longest, packets->settings.delay, packets->settings.period});
      }
    }
    return static_cast<double>(longest.count()) / static_cast<double>(election_timeout.count());
  };
  for (const std::chrono::nanoseconds timeout : {500ms, 5000ms}) {
    EXPECT_THAT(longest_delay(timeout), ::testing::AllOf(::testing::Gt(2), ::testing::Lt(6)));
  }
}

// The oracles would otherwise blame the target for a fault that the script has left active.
TEST(RandomScript, HealsEveryFaultAndRequiresALeaderOnlyAmongNodesThatNoFaultAffects) {
  std::vector<Script> scripts = scripts_for("raftd", checker::sample_size(200U));
  for (const Script& storm : scripts_for("raftd", checker::sample_size(200U), generate::storm_script))
    scripts.push_back(storm);
  for (const Script& script : scripts) {
    walk(script, [&](const Step& step, const std::vector<Inject>& active) {
      const auto* leader = awaited<Leader>(step);
      if (leader == nullptr || std::get<Await>(step.action).may_not_happen) return;
      const auto are_excepted = [&](const Names& nodes) {
        return std::ranges::all_of(nodes,
                                   [&](const auto& node) { return std::ranges::count(leader->except, node) > 0; });
      };
      for (const Inject& fault : active) {
        EXPECT_TRUE(fault.links ? are_excepted(fault.links->from) || are_excepted(fault.links->to)
                                : are_excepted(fault.nodes))
            << script.description << ": " << to_yaml(Step{fault}) << " is active at " << to_yaml(step);
      }
    });
  }
}

// A server that is configured not to check its quorum may remain the leader of one follower forever.
TEST(RandomScript, RequiresProgressOverABridgeOnlyWithDefaultElections) {
  int bridges = 0;
  std::vector<Script> scripts = scripts_for("raftd", 400);
  for (const Script& storm : scripts_for("raftd", 400, generate::storm_script)) scripts.push_back(storm);
  for (const Script& script : scripts) {
    walk(script, [&](const Step& step, const std::vector<Inject>& active) {
      const auto* leader = awaited<Leader>(step);
      if (leader == nullptr || std::get<Await>(step.action).may_not_happen) return;
      if (active.size() != 1 || !active.front().links || active.front().links->to.size() > leader->followers.size())
        return;
      ++bridges;
      EXPECT_FALSE(script.settings.knobs.contains("elections")) << script.description;
    });
  }
  EXPECT_GT(bridges, 10);
}

TEST(RandomScript, CorruptsAFileBeforeItKillsTheLeaderWhoMustPermitThat) {
  int corruptions = 0;
  for (const Script& script : scripts_for("raftd", 100)) {
    for (std::size_t at = 1; at < script.steps.size(); ++at) {
      const auto* inject = std::get_if<Inject>(&script.steps[at].action);
      if (inject == nullptr || !std::holds_alternative<nemesis::CorruptFile>(inject->fault)) continue;
      ++corruptions;
      EXPECT_FALSE(std::holds_alternative<Inject>(script.steps[at - 1].action)) << script.description;
    }
  }
  EXPECT_GT(corruptions, 5);
}

// raftd has no leases without CheckQuorum, which half of the choices of that knob disable.
TEST(RandomScript, JumpsClocksWhereLeasesAreEnabledAndRead) {
  const auto tests_leases = [](const Script& script) {
    const std::string yaml = to_yaml(script);
    return !script.settings.knobs.contains("elections") && yaml.find("- clock:") != std::string::npos &&
           yaml.find("read: lease") != std::string::npos;
  };
  EXPECT_GT(std::ranges::count_if(scripts_for("raftd", 200), tests_leases), 4);
}

// etcd rejects that by design, and the step would time out.
TEST(RandomScript, ChangesTheMembersDuringAFaultButAddsNoServerThen) {
  std::set<ChangeMember::Kind> during_fault;
  for (const Script& script : scripts_for("etcd", 200)) {
    walk(script, [&](const Step& step, const std::vector<Inject>& active) {
      const auto* member = std::get_if<ChangeMember>(&step.action);
      if (member != nullptr && member->expect == Expect::done && !active.empty()) during_fault.insert(member->kind);
    });
  }
  EXPECT_EQ(during_fault, (std::set{ChangeMember::Kind::promote, ChangeMember::Kind::remove}));
}

// The new server has an empty disk, so it must not vote for a node that still takes it for the old one.
TEST(RandomScript, ReusesTheAddressOfARemovedServerOnlyAfterAllMembersAgree) {
  int replacements = 0;
  for (const Script& script : scripts_for("raftd", 200)) {
    std::set<std::string> removed;
    bool all_agree = true;
    for (const Step& step : script.steps) {
      if (awaited<SameMembers>(step) != nullptr) all_agree = true;
      const auto* member = std::get_if<ChangeMember>(&step.action);
      if (member == nullptr) continue;
      if (member->kind == ChangeMember::Kind::remove) {
        removed.insert(member->node);
        all_agree = false;
      } else if (member->kind == ChangeMember::Kind::add && removed.contains(member->node)) {
        ++replacements;
        EXPECT_TRUE(all_agree) << script.description;
      }
    }
  }
  EXPECT_GT(replacements, 5);
}

// A leader that is about to be deposed lists its members without one whose removal was never committed.
TEST(RandomScript, WritesBeforeItBelievesThatADoubtfulRemovalWasDone) {
  const Target target = load_target("etcd", ORDEAL_CONFIGS);
  int doubts = 0;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    bool in_doubt = false;
    for (const Step& step : random_script(seed, target).steps) {
      const auto* invoke = std::get_if<Invoke>(&step.action);
      if (invoke != nullptr && invoke->expectation.types == std::vector{checker::EventType::ok}) in_doubt = false;
      const auto* member = std::get_if<ChangeMember>(&step.action);
      if (member == nullptr) continue;
      EXPECT_FALSE(in_doubt && member->expect == Expect::done) << "seed " << seed;
      in_doubt = member->expect == Expect::any;
      doubts += in_doubt ? 1 : 0;
    }
  }
  EXPECT_GT(doubts, 0);
}

TEST(StormsAndThemes, AreSupportedByEveryTargetWithALeaderAndHealEveryFault) {
  std::uint64_t seed = 0;
  const auto check = [&](const Target& target) {
    for (const auto generator : {generate::storm_script, generate::theme_script}) {
      const Script script = generator(++seed, target);
      SCOPED_TRACE(target.name + ": " + script.description);
      EXPECT_EQ(generator(seed, target), script);
      EXPECT_TRUE(script.exploratory && is_well_formed(script));
      EXPECT_THAT(compile({script}, target).unsupported, IsEmpty());
      EXPECT_EQ(parse_scenario(to_yaml(script), "storm.yaml", target.name).script.steps, script.steps);
      walk(script, [](const Step&, const std::vector<Inject>&) {});
    }
  };
  for (const std::string& name : yaml_files(std::filesystem::path(ORDEAL_CONFIGS) / "targets")) {
    const Target target = load_target(name, ORDEAL_CONFIGS);
    for (int left = checker::sample_size(10); target.leader && left > 0; --left) check(target);
  }
  Target target = load_target("raftd", ORDEAL_CONFIGS);
  for (int round = 0; round < checker::sample_size(140); ++round) {
    target.nodes = {1 + round % 7, 1 + round % 7};
    target.is_volatile = round % 2 == 0;
    check(target);
  }
}

TEST(RandomScript, KillsOneNodeOfATargetInMemoryAndNeverGrowsAGroupOfFixedSize) {
  Target target = load_target("raftd", ORDEAL_CONFIGS);
  target.is_volatile = true;
  target.nodes = {3, 5};
  target.sizes = {3, 5};
  int kills = 0, replacements = 0;
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    const Script script = generate::random_script(seed, target);
    EXPECT_THAT(script.settings.nodes, testing::AnyOf(3, 5));
    int missing = 0;
    for (const Step& step : script.steps) {
      const auto* inject = std::get_if<Inject>(&step.action);
      if (const auto* kill = inject != nullptr ? std::get_if<nemesis::Kill>(&inject->fault) : nullptr) {
        EXPECT_FALSE(kill->restart) << seed;
        ++kills;
      }
      const auto* change = std::get_if<ChangeMember>(&step.action);
      if (change == nullptr || change->kind == ChangeMember::Kind::promote) continue;
      missing += change->kind == ChangeMember::Kind::remove ? 1 : -1;
      replacements += change->kind == ChangeMember::Kind::add ? 1 : 0;
      EXPECT_GE(missing, 0) << seed;
    }
  }
  EXPECT_GT(replacements, 5);
  EXPECT_GT(kills, replacements);
}

TEST(StormsAndThemes, OmitWhatTheMachineLacks) {
  using enum Facility;
  std::uint64_t seed = 0;
  for (const Facility lacking : {namespaces, packets, clocks, disks}) {
    Target target = load_target("raftd", ORDEAL_CONFIGS);
    const Capabilities capabilities(target, {{{lacking, "it is missing"}}});
    for (int left = checker::sample_size(200); left > 0; --left) {
      target.nodes = {1, left % 4 == 0 ? 1 : 7};
      for (const auto generator : {generate::storm_script, generate::theme_script, generate::random_script})
        EXPECT_THAT(compile({generator(++seed, capabilities)}, capabilities).unsupported, IsEmpty()) << seed;
    }
  }
}

TEST(StormsAndThemes, EveryThemeMeetsEveryChoiceOfAKnob) {
  std::map<std::string, std::set<std::string>> choices;
  for (Script& script : scripts_for("raftd", 900, generate::theme_script))
    choices[script.description.substr(0, script.description.find(';'))].insert(script.settings.knobs["snapshots"]);
  EXPECT_THAT(choices, SizeIs(9));
  for (const auto& [theme, chosen] : choices)
    EXPECT_THAT(chosen, ::testing::IsSupersetOf({"usual", "often", "always"})) << theme;
}

// Otherwise all operations of a kind might fail, which makes a run inconclusive.
TEST(StormsAndThemes, PauseTheLoadBeforeTheFirstElectionAndBeforeACorruption) {
  for (const auto generator : {generate::storm_script, generate::theme_script}) {
    for (const Script& script : scripts_for("raftd", 40, generator)) {
      EXPECT_EQ(script.steps.front().action, Action(SwitchLoad{false}));
      bool is_on = true;
      for (const Step& step : script.steps) {
        if (const auto* load = std::get_if<SwitchLoad>(&step.action)) is_on = load->on;
        const auto* inject = std::get_if<Inject>(&step.action);
        EXPECT_FALSE(is_on && inject != nullptr && std::holds_alternative<nemesis::CorruptFile>(inject->fault));
      }
    }
  }
}

}  // namespace
}  // namespace ordeal::harness::script
