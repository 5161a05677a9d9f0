#include "harness/scenario/drawn_scenario.h"
#include "checker/testing/sanitizers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>

#include "harness/clients/deadline.h"
#include "harness/config/config_error.h"
#include "harness/config/input_file.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/varied_scenario.h"

namespace ordeal::harness {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

TEST(DrawnScenario, CanBePlayedOnEveryTargetWithALeaderWhateverTheSeedAndIsTheSameForTheSameSeed) {
  constexpr std::uint64_t seeds = checker::fewer_if_sanitized(50U);
  for (const std::string& name : yaml_files(std::filesystem::path(ORDEAL_CONFIGS) / "targets")) {
    const Target target = load_target(name, ORDEAL_CONFIGS);
    if (!target.leader) continue;
    std::set<std::string> different;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
      SCOPED_TRACE(name + ", seed " + std::to_string(seed));
      const std::string yaml = draw_scenario(seed, target);
      EXPECT_EQ(draw_scenario(seed, target), yaml);
      different.insert(yaml);
      const Scenario scenario = parse_scenario(yaml, "random.yaml");
      EXPECT_TRUE(scenario.explores);
      EXPECT_THAT(why_not_playable(scenario, target), IsEmpty());
    }
    EXPECT_THAT(different, SizeIs(seeds)) << name;
  }
}

TEST(DrawnScenario, ComesToEveryThemeInConsecutiveSeeds) {
  const Target target = load_target("raftd", ORDEAL_CONFIGS);
  const auto themes = [&](std::uint64_t first, std::uint64_t seeds) {
    std::set<std::string> found;
    for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
      const std::string teaches = parse_scenario(draw_scenario(seed, target), "random.yaml").teaches;
      found.insert(teaches.substr(0, teaches.find(';')));
    }
    return found;
  };
  EXPECT_EQ(themes(1'000'003, 23), themes(1, 46));
}

TEST(DrawnScenario, DelaysMessagesInProportionToTheElectionTimeout) {
  using namespace std::chrono_literals;
  const auto longest_delay = [](std::chrono::nanoseconds election_timeout) {
    Target target = load_target("etcd", ORDEAL_CONFIGS);
    target.election_timeouts = {{"", election_timeout}};
    std::chrono::nanoseconds longest{0};
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      for (const Step& step : parse_scenario(draw_scenario(seed, target), "random.yaml").steps) {
        if (const auto* delay = std::get_if<Delay>(&step.what)) longest = std::max(longest, delay->by);
      }
    }
    return static_cast<double>(longest.count()) / static_cast<double>(election_timeout.count());
  };
  for (const std::chrono::nanoseconds timeout : {500ms, 5000ms}) {
    EXPECT_THAT(longest_delay(timeout), ::testing::AllOf(::testing::Gt(2), ::testing::Lt(6)));
  }
}

// A server that is told not to check its quorum may stay the leader of one follower for ever, and is right to.
TEST(DrawnScenario, DemandsProgressOverABridgeOnlyOfElectionsAsTheyCome) {
  const Target target = load_target("raftd", ORDEAL_CONFIGS);
  int bridges = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    const Scenario scenario = parse_scenario(draw_scenario(seed, target), "random.yaml");
    if (scenario.teaches.find("bridge partitions") == std::string::npos) continue;
    ++bridges;
    EXPECT_FALSE(scenario.knobs.contains("elections")) << "seed " << seed;
  }
  EXPECT_GT(bridges, 0);
}

// raftd has no leases without its check of the quorum, which half of the choices of that knob switch off.
TEST(DrawnScenario, SetsClocksWrongWhereLeasesAreOnAndAreRead) {
  const Target target = load_target("raftd", ORDEAL_CONFIGS);
  int found = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const std::string yaml = draw_scenario(seed, target);
    if (yaml.find("with clock jumps") == std::string::npos) continue;
    ++found;
    EXPECT_THAT(yaml, ::testing::AllOf(HasSubstr("read: lease"), Not(HasSubstr("elections: ")))) << "seed " << seed;
  }
  EXPECT_GT(found, 0);
}

// Where the cluster is stuck, the step holds up its campaign for that long, and no interrupt ends it.
TEST(DrawnScenario, WaitsForAnIncrementNoLongerThanForALeaderWithAllRepetitionsOfItsClient) {
  const Target target = load_target("raftd", ORDEAL_CONFIGS);
  int increments = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    for (const Step& step : parse_scenario(draw_scenario(seed, target), "random.yaml").steps) {
      const auto* invoke = std::get_if<Invoke>(&step.what);
      if (invoke == nullptr || invoke->call.f != "increment") continue;
      ++increments;
      EXPECT_LE(invoke->call.timeout * Deadline::patience, 3 * target.elects_within) << "seed " << seed;
    }
  }
  EXPECT_GT(increments, 0);
}

// Otherwise fewer nodes run than the later steps count on, and they blame the target for having no leader.
TEST(DrawnScenario, KillsNoNodeThatIsDownAndStartsAllThatItKilled) {
  const Target target = load_target("raftd", ORDEAL_CONFIGS);
  for (std::uint64_t seed = 1; seed <= checker::fewer_if_sanitized(100U); ++seed) {
    std::set<std::string> down;
    for (const Step& step : parse_scenario(draw_scenario(seed, target), "random.yaml").steps) {
      const auto* act = std::get_if<Act>(&step.what);
      if (act == nullptr || (act->action != ProcessAction::kill && act->action != ProcessAction::start)) continue;
      for (const std::string& node : act->nodes) {
        const bool changed = act->action == ProcessAction::kill ? down.insert(node).second : down.erase(node) > 0;
        EXPECT_TRUE(changed) << "seed " << seed << ", line " << step.line << ": " << node;
      }
    }
    EXPECT_THAT(down, IsEmpty()) << "seed " << seed;
  }
}

// etcd refuses that by design, and the step would call it unavailable.
TEST(DrawnScenario, ChangesTheMembersWhileANodeIsDownButAddsNoServerThen) {
  const Target target = load_target("etcd", ORDEAL_CONFIGS);
  std::set<Change> in_absence;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    std::ptrdiff_t down = 0;
    for (const Step& step : parse_scenario(draw_scenario(seed, target), "random.yaml").steps) {
      if (const auto* act = std::get_if<Act>(&step.what)) {
        if (act->action == ProcessAction::kill) down += std::ssize(act->nodes);
        if (act->action == ProcessAction::start) down -= std::ssize(act->nodes);
      }
      const auto* member = std::get_if<Member>(&step.what);
      if (member != nullptr && member->expect == ChangeReply::done && down > 0) in_absence.insert(member->change);
    }
  }
  EXPECT_EQ(in_absence, (std::set{Change::promote, Change::remove}));
}

// A leader that is about to be deposed lists its members without one whose removal was never committed.
TEST(DrawnScenario, WritesBeforeItBelievesThatADoubtfulRemovalWasDone) {
  const Target target = load_target("etcd", ORDEAL_CONFIGS);
  int doubts = 0;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    bool in_doubt = false;
    for (const Step& step : parse_scenario(draw_scenario(seed, target), "random.yaml").steps) {
      const auto* invoke = std::get_if<Invoke>(&step.what);
      if (invoke != nullptr && invoke->expectation.types == std::vector{checker::EventType::ok}) in_doubt = false;
      const auto* member = std::get_if<Member>(&step.what);
      if (member == nullptr) continue;
      EXPECT_FALSE(in_doubt && member->expect == ChangeReply::done) << "seed " << seed << ", line " << step.line;
      in_doubt = member->expect == ChangeReply::any;
      doubts += in_doubt ? 1 : 0;
    }
  }
  EXPECT_GT(doubts, 0);
}

std::vector<std::string> directed() {
  const std::filesystem::path scenarios = std::filesystem::path(ORDEAL_CONFIGS) / "scenarios";
  std::vector<std::string> texts;
  for (const std::string& name : yaml_files(scenarios)) {
    texts.push_back(read_input_file(scenarios / (name + ".yaml"), "scenario"));
  }
  return texts;
}

TEST(VariedScenario, CanBePlayedAndDemandsNothingWhateverTheSeed) {
  const Target raftd = load_target("raftd", ORDEAL_CONFIGS);
  std::set<std::string> different, bases;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    SCOPED_TRACE(seed);
    const std::string yaml = vary_scenario(seed, directed(), raftd);
    if (seed < 5) {
      EXPECT_EQ(vary_scenario(seed, directed(), raftd), yaml);
    }
    different.insert(yaml);
    const Scenario scenario = parse_scenario(yaml, "varied.yaml");
    bases.insert(scenario.teaches.substr(0, scenario.teaches.find(';')));
    EXPECT_FALSE(scenario.demands);
    EXPECT_THAT(why_not_playable(for_target(scenario, raftd), raftd), IsEmpty());
    for (const Step& step : scenario.steps) EXPECT_FALSE(std::holds_alternative<Assert>(step.what));
  }
  EXPECT_THAT(different, SizeIs(100));
  EXPECT_GT(bases.size(), 30U);
}

// The second would be a retry, which a correct server does not apply.
TEST(VariedScenario, NeverSendsAnIncrementTwiceUnderOneSerial) {
  const Target raftd = load_target("raftd", ORDEAL_CONFIGS);
  const std::string base = R"(name: counts
description: nothing
workload: counter
steps:
  - await: {leader: L}
  - invoke: {at: L, increment: 1, session: s, serial: 1}
)";
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const std::string yaml = vary_scenario(seed, {base}, raftd);
    EXPECT_EQ(yaml.find("serial: 1"), yaml.rfind("serial: 1")) << yaml;
  }
}

TEST(VariedScenario, DependsNeitherOnCommentsNorOnOldNamesOfKeys) {
  const Target raftd = load_target("raftd", ORDEAL_CONFIGS);
  const std::string current = R"(name: base
description: nothing
fallback:
  steps: [{kill: n1}]
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1}
)";
  const std::string old = R"(name: base
teaches: nothing
otherwise: # For Others
  steps: [{kill: n1}]
steps:
  # Wait First
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1} # An AppendEntries
)";
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const std::string yaml = vary_scenario(seed, {current}, raftd);
    EXPECT_THAT(parse_scenario(yaml, "varied.yaml").otherwise, IsEmpty());
    EXPECT_EQ(vary_scenario(seed, {old}, raftd), yaml);
  }
}

TEST(VariedScenario, SaysWhereNothingCanBeVaried) {
  EXPECT_THROW(vary_scenario(1, {}, load_target("raftd", ORDEAL_CONFIGS)), ConfigError);
}

}  // namespace
}  // namespace ordeal::harness
