#include "nemesis/plan/schedule.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <set>

#include "nemesis/plan/schedule_text.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::milliseconds;
using std::chrono::nanoseconds;
using std::chrono::seconds;
using testing::IsEmpty;

// The nemesis of configs/quickstart.yaml.
NemesisSpec quickstart() {
  return {.interval = seconds(4),
          .lasting = {seconds(1), seconds(6)},
          .at_once = 2,
          .faults = {{PartitionSpec{{PartitionKind::isolate_one, PartitionKind::isolate_leader, PartitionKind::halves,
                                     PartitionKind::minority_third, PartitionKind::majorities_ring,
                                     PartitionKind::bridge, PartitionKind::one_way, PartitionKind::random_graph}},
                      {}},
                     {KillSpec{{Selector{NodeChoice::one}, Selector{NodeChoice::minority}, Selector{NodeChoice::leader},
                                Selector{NodeChoice::all}}},
                      {}},
                     {StopSpec{{Selector{NodeChoice::one}, Selector{NodeChoice::leader}}}, {}},
                     {PauseSpec{{Selector{NodeChoice::one}, Selector{NodeChoice::leader}}},
                      DurationRange{milliseconds(200), seconds(5)}}}};
}

NemesisSpec with(NemesisSpec spec, int at_once, nanoseconds interval, DurationRange lasting) {
  spec.at_once = at_once;
  spec.interval = interval;
  spec.lasting = lasting;
  return spec;
}

struct Case {
  std::string name;
  NemesisSpec spec;
  nanoseconds duration;
};

std::vector<Case> cases() {
  return {
      {"quickstart", quickstart(), seconds(60)},
      {"one at once", with(quickstart(), 1, seconds(4), {seconds(1), seconds(6)}), seconds(60)},
      {"crowded", with(quickstart(), 3, milliseconds(100), {seconds(1), seconds(10)}), seconds(30)},
      {"lasting as long as the run", with(quickstart(), 2, seconds(1), {seconds(10), seconds(10)}), seconds(10)},
      {"lasting longer than the run", with(quickstart(), 2, seconds(1), {seconds(1), seconds(90)}), seconds(10)},
      {"interval longer than the run", with(quickstart(), 2, seconds(600), {seconds(1), seconds(2)}), seconds(10)},
      {"hours", with(quickstart(), 2, seconds(5), {seconds(1), seconds(8)}), std::chrono::hours(8)},
      {"two seconds", with(quickstart(), 2, seconds(5), {seconds(1), seconds(8)}), seconds(2)},
      {"a nanosecond", quickstart(), nanoseconds(1)},
  };
}

// Calls `check` with many schedules of every case; a failure names the case and the seed.
template <typename Check>
void for_many_schedules(Check check) {
  for (const Case& c : cases()) {
    for (std::uint64_t seed = 0; seed < 100; ++seed) {
      SCOPED_TRACE(fmt::format("{}, seed {}", c.name, seed));
      check(c, draw_schedule(c.spec, c.duration, seed));
    }
  }
}

TEST(DrawSchedule, EveryFaultIsHealedWithinTheDuration) {
  for_many_schedules([](const Case& c, const Schedule& schedule) {
    for (const ScheduledFault& fault : schedule) {
      EXPECT_GE(fault.at, nanoseconds(0));
      EXPECT_GT(fault.lasting, nanoseconds(0));
      EXPECT_LE(fault.at + fault.lasting, c.duration);
    }
  });
}

TEST(DrawSchedule, NeverMoreFaultsOverlapThanAllowed) {
  for_many_schedules([](const Case& c, const Schedule& schedule) {
    for (std::size_t i = 0; i < schedule.size(); ++i) {
      // Faults active at the injection of fault i, which counts as one; a fault that ends at the same moment would
      // count as active.
      int active = 1;
      for (std::size_t j = i; j-- > 0 && i - j < 200;) {
        active += schedule[j].at + schedule[j].lasting >= schedule[i].at ? 1 : 0;
      }
      ASSERT_LE(active, c.spec.at_once) << to_json_line(schedule[i]);
    }
  });
}

TEST(DrawSchedule, OverlapsAsMuchAsAllowedWhenFaultsCrowd) {
  const Schedule schedule = draw_schedule(cases()[2].spec, cases()[2].duration, 1);
  ASSERT_GE(schedule.size(), 3U);
  EXPECT_LT(schedule[2].at, std::min(schedule[0].at + schedule[0].lasting, schedule[1].at + schedule[1].lasting));
}

TEST(DrawSchedule, NumbersFaultsInTheOrderOfInjection) {
  for_many_schedules([](const Case&, const Schedule& schedule) {
    for (std::size_t i = 0; i < schedule.size(); ++i) {
      EXPECT_EQ(schedule[i].id, i + 1);
      EXPECT_LE(i == 0 ? nanoseconds(0) : schedule[i - 1].at, schedule[i].at);
    }
  });
}

TEST(DrawSchedule, AKillThatRepeatsIsOneCrashLoopAfterTheOther) {
  NemesisSpec spec = with(quickstart(), 1, seconds(4), {seconds(2), seconds(3)});
  spec.faults = {{KillSpec{{Selector{NodeChoice::one}},
                           {},
                           {10, {milliseconds(1), milliseconds(20)}, {milliseconds(5), milliseconds(300)}}},
                  {}}};
  const Schedule schedule = draw_schedule(spec, seconds(60), 3);
  std::map<std::uint64_t, std::vector<ScheduledFault>> loops;
  for (const ScheduledFault& kill : schedule) loops[kill.draw].push_back(kill);
  EXPECT_GT(loops.size(), 5U);
  for (const auto& [draw, kills] : loops) {
    EXPECT_LE(kills.size(), 10U);
    EXPECT_GE(kills.size(), 6U) << "2 s, and on average 160 ms each";
    for (std::size_t i = 1; i < kills.size(); ++i) {
      EXPECT_EQ(kills[i].id, kills[i - 1].id + 1);
      const nanoseconds up = kills[i].at - kills[i - 1].at - kills[i - 1].lasting;
      EXPECT_GE(up, milliseconds(5));
      EXPECT_LE(up, milliseconds(300));
      EXPECT_LE(kills[i].at + kills[i].lasting, kills[0].at + seconds(3));
    }
  }
}

TEST(DrawSchedule, TheFirstFaultComesEarlyWhateverTheSeed) {
  for_many_schedules([](const Case& c, const Schedule& schedule) {
    ASSERT_FALSE(schedule.empty());
    EXPECT_LE(schedule[0].at, c.duration * 15 / 100);
    EXPECT_LE(schedule[0].at, c.spec.interval * 3 / 2);
  });
}

TEST(DrawSchedule, LastsAsLongAsThePlanSaysUnlessTheRunEnds) {
  for_many_schedules([](const Case& c, const Schedule& schedule) {
    for (const ScheduledFault& fault : schedule) {
      const bool pause = std::holds_alternative<Pause>(fault.fault);
      const DurationRange range = pause ? *c.spec.faults[3].lasting : c.spec.lasting;
      EXPECT_LE(fault.lasting, std::max(range.most, range.least));
      EXPECT_GE(fault.lasting, std::min(range.least, c.duration));
    }
  });
}

TEST(DrawSchedule, EveryKindOfFaultOccursInAMinuteWhateverTheSeed) {
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    std::map<std::string, int> kinds;
    for (const ScheduledFault& fault : draw_schedule(quickstart(), seconds(60), seed)) ++kinds[kind_of(fault.fault)];
    ASSERT_EQ(kinds.size(), 4U) << "seed " << seed;
    const auto [rarest, commonest] =
        std::minmax_element(kinds.begin(), kinds.end(), [](auto& a, auto& b) { return a.second < b.second; });
    ASSERT_GE(rarest->second, 2) << "seed " << seed;
    ASSERT_LE(commonest->second - rarest->second, 1) << "seed " << seed;
  }
}

TEST(DrawSchedule, EveryAimOfAKindComesRoundBeforeOneRepeats) {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    std::map<std::string, std::vector<std::string>> aims;
    for (const ScheduledFault& fault : draw_schedule(quickstart(), seconds(600), seed)) {
      aims[kind_of(fault.fault)].push_back(to_string(fault.fault));
    }
    const std::map<std::string, std::size_t> choices{{"partition", 8}, {"kill", 4}, {"stop", 2}, {"pause", 2}};
    for (const auto& [kind, count] : choices) {
      const std::vector<std::string>& drawn = aims[kind];
      for (std::size_t bag = 0; bag + count <= drawn.size(); bag += count) {
        const std::set<std::string> distinct(drawn.begin() + static_cast<std::ptrdiff_t>(bag),
                                             drawn.begin() + static_cast<std::ptrdiff_t>(bag + count));
        EXPECT_EQ(distinct.size(), count) << kind << ", seed " << seed;
      }
      EXPECT_EQ(std::adjacent_find(drawn.begin(), drawn.end()), drawn.end()) << "the same aim twice in a row";
    }
  }
}

TEST(DrawSchedule, InjectsOncePerIntervalOnAverageWhenNothingMustWait) {
  const NemesisSpec spec = with(quickstart(), 5, seconds(5), {milliseconds(100), milliseconds(200)});
  const Schedule schedule = draw_schedule(spec, std::chrono::hours(10), 3);
  EXPECT_NEAR(static_cast<double>(schedule.size()), 7200, 100);
}

TEST(DrawSchedule, WithoutFaultsOrTimeNothingIsInjected) {
  NemesisSpec none = quickstart();
  none.faults.clear();
  EXPECT_THAT(draw_schedule(none, seconds(60), 1), IsEmpty());
  EXPECT_THAT(draw_schedule(quickstart(), seconds(0), 1), IsEmpty());
}

TEST(DrawSchedule, SeedsDiffer) {
  std::set<std::string> schedules;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    schedules.insert(to_json_lines(draw_schedule(quickstart(), seconds(60), seed)));
  }
  EXPECT_EQ(schedules.size(), 100U);
}

// Every build must draw the same schedule from a seed, so that a seed from a report can be run again. Change this only
// together with a deliberate change of how schedules are drawn.
TEST(DrawSchedule, TheScheduleOfASeedNeverChanges) {
  EXPECT_EQ(to_json_lines(draw_schedule(quickstart(), seconds(20), 7)),
            R"({"id":1,"at":2508770609,"lasting":464447160,"f":"pause","target":"one","draw":7498700369797588}
{"id":2,"at":8111612515,"lasting":2520025822,"f":"partition","kind":"halves","draw":8964521584432944}
{"id":3,"at":14086223428,"lasting":2461597448,"f":"kill","target":"all","draw":389302188556772}
{"id":4,"at":16220016610,"lasting":1843620387,"f":"stop","target":"one","draw":3306600700125666}
)");
}

TEST(DrawSchedule, AFaultThatWaitsForAnEventHasRoomToWaitAndToLast) {
  const Trigger trigger{.events = {{.kind = EventKind::fsync, .count = 3, .at = Place::leader, .text = "wal"}},
                        .within = seconds(4)};
  const NemesisSpec spec{.interval = seconds(1),
                         .lasting = {milliseconds(100), seconds(2)},
                         .faults = {{KillSpec{{Selector{NodeChoice::event}}}, {}, trigger}, {StopSpec{}, {}}}};
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    const Schedule schedule = draw_schedule(spec, seconds(30), seed);
    EXPECT_THAT(schedule, testing::Contains(testing::Field(&ScheduledFault::when, trigger)));
    nanoseconds free{0};
    for (const ScheduledFault& fault : schedule) {
      EXPECT_EQ(fault.when.has_value(), std::holds_alternative<Kill>(fault.fault));
      EXPECT_GE(fault.at, free) << "one at once";
      free = fault.at + fault.lasting + (fault.when ? fault.when->within : nanoseconds(0));
      EXPECT_LE(free, seconds(30));
    }
  }
}

TEST(Feasible, EveryGraphOfAFewNodesComesOnceBeforeOneRepeats) {
  NemesisSpec spec{.interval = seconds(1),
                   .lasting = {milliseconds(500), milliseconds(500)},
                   .faults = {{PartitionSpec{{PartitionKind::graph}}, {}}}};
  const std::vector<std::pair<std::vector<Node>, std::size_t>> cases{
      {{"n1", "n2"}, 3}, {{"n1", "n2", "n3"}, 63}, {{"n1", "n2", "n3", "n4"}, 4095}};
  for (const auto& [nodes, graphs] : cases) {
    const NemesisSpec listed = feasible(spec, nodes);
    const Schedule schedule = draw_schedule(listed, seconds(5000), 1);
    ASSERT_GE(schedule.size(), graphs);
    std::set<std::string> drawn;
    for (std::size_t i = 0; i < graphs; ++i) drawn.insert(to_string(schedule[i].fault));
    EXPECT_EQ(drawn.size(), graphs) << nodes.size() << " nodes";
  }
  std::get<PartitionSpec>(spec.faults[0].what).graphs = {5, 12};
  EXPECT_EQ(feasible(spec, {"n1", "n2", "n3"}), spec) << "those that are named, and no others";
}

TEST(Feasible, TheNodeOfAnEventIsSomebodyToStrike) {
  const NemesisSpec spec{.faults = {{KillSpec{{Selector{NodeChoice::event}}}, {}}}};
  EXPECT_EQ(feasible(spec, {"n1", "n2", "n3"}), spec);
}

TEST(DrawSchedule, EventsDecideWhatMustBeWatched) {
  NemesisSpec spec{.faults = {{KillSpec{}, {}}}};
  EXPECT_FALSE(needs(spec, Mechanism::disks));
  spec.faults[0].when = Trigger{.events = {{.kind = EventKind::elected}, {.kind = EventKind::synced}}};
  EXPECT_TRUE(needs(spec, Mechanism::disks));
  EXPECT_TRUE(waits_for(spec, EventKind::elected));
  EXPECT_FALSE(waits_for(spec, EventKind::append));
}

TEST(DrawSchedule, ReadsAreWatchedOnlyIfTheyCanFailAndNeverLackSpace) {
  EXPECT_FALSE(needs({.faults = {{IoErrorSpec{}, {}}}}, Mechanism::reads));
  const IoErrorSpec reads{.calls = {DiskCall::read}};
  EXPECT_TRUE(needs({.faults = {{reads, {}}}}, Mechanism::reads));
  for (const IoError& fault : reads.choices()) EXPECT_EQ(fault.error, DiskError::eio);
}

}  // namespace
}  // namespace ordeal::nemesis
