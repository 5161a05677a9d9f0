#include "nemesis/plan/episodes.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <set>

#include "nemesis/plan/schedule_text.h"
#include "nemesis/plan/targets.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::milliseconds;
using std::chrono::nanoseconds;
using std::chrono::seconds;

NemesisSpec in_episodes() {
  return {.lasting = {milliseconds(100), seconds(1)},
          .episodes = Episodes{{2, 4}, {nanoseconds(0), milliseconds(500)}, {seconds(1), seconds(2)}},
          .faults = {{KillSpec{}}, {PauseSpec{}}, {PartitionSpec{}}}};
}

// Puts faults together that overlap or follow each other within `calm`.
std::vector<Schedule> episodes_of(const Schedule& schedule, nanoseconds calm) {
  std::vector<Schedule> episodes;
  nanoseconds end = -calm;
  for (const ScheduledFault& fault : schedule) {
    if (fault.at >= end + calm) episodes.emplace_back();
    episodes.back().push_back(fault);
    end = std::max(end, fault.at + fault.lasting);
  }
  return episodes;
}

TEST(DrawEpisodes, SeveralFaultsComeInCompanyAndThenItIsCalm) {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    SCOPED_TRACE(seed);
    const std::vector<Schedule> episodes =
        episodes_of(draw_schedule(in_episodes(), seconds(60), seed), milliseconds(999));
    EXPECT_GT(episodes.size(), 10U);
    for (std::size_t i = 0; i + 1 < episodes.size(); ++i) {
      EXPECT_GE(episodes[i].size(), 2U);
      EXPECT_LE(episodes[i].size(), 4U);
    }
  }
}

TEST(DrawEpisodes, FaultsBeginTogetherOrApartOrRelieveEachOther) {
  int together = 0, relays = 0, all = 0;
  for (const Schedule& episode : episodes_of(draw_schedule(in_episodes(), seconds(3000), 1), milliseconds(999))) {
    for (std::size_t i = 1; i < episode.size(); ++i, ++all) {
      const nanoseconds end = episode[i - 1].at + episode[i - 1].lasting;
      together += episode[i].at == episode[i - 1].at ? 1 : 0;
      relays += episode[i].at < end && episode[i].at >= end - milliseconds(50) ? 1 : 0;
    }
  }
  EXPECT_GT(together, all / 5);
  EXPECT_GT(relays, all / 5);
  EXPECT_LT(together + relays, all);
}

TEST(DrawEpisodes, FaultsThatWaitForTheSameEventBeginTogether) {
  NemesisSpec spec = in_episodes();
  for (FaultSpec& fault : spec.faults) fault.when = Trigger{.events = {{.kind = EventKind::elected}}};
  for (const Schedule& episode : episodes_of(draw_schedule(spec, seconds(300), 1), milliseconds(999))) {
    EXPECT_EQ(episode.front().at, episode.back().at);
  }
}

TEST(DrawEpisodes, InHalfOfThemOneNodeIsTheSameNodeEveryTime) {
  int same = 0;
  const std::vector<Schedule> episodes = episodes_of(draw_schedule(in_episodes(), seconds(3000), 1), milliseconds(999));
  for (const Schedule& episode : episodes) {
    same += episode.size() > 1 && episode[0].draw == episode[1].draw ? 1 : 0;
  }
  EXPECT_NEAR(same, static_cast<double>(episodes.size()) / 2, static_cast<double>(episodes.size()) / 8);
}

TEST(DrawEpisodes, InAQuarterOfThemAllStrikeTheLeader) {
  NemesisSpec spec = in_episodes();
  std::erase_if(spec.faults, [](const FaultSpec& fault) { return std::holds_alternative<KillSpec>(fault.what); });
  const std::vector<Schedule> episodes = episodes_of(draw_schedule(spec, seconds(3000), 1), milliseconds(999));
  int at_leader = 0;
  for (const Schedule& episode : episodes) {
    at_leader += std::ranges::all_of(episode, takes_the_leader, &ScheduledFault::fault) ? 1 : 0;
  }
  EXPECT_GT(at_leader, static_cast<int>(episodes.size()) / 4);
  EXPECT_LT(at_leader, static_cast<int>(episodes.size()) / 2) << "by chance, too, of two with few choices each";
}

TEST(DrawEpisodes, EveryFaultIsHealedWithinAnyDurationAndThereIsOne) {
  for (const nanoseconds duration : {nanoseconds(1), nanoseconds(milliseconds(50)), nanoseconds(seconds(3))}) {
    for (std::uint64_t seed = 0; seed < 100; ++seed) {
      const Schedule schedule = draw_schedule(in_episodes(), duration, seed);
      ASSERT_FALSE(schedule.empty());
      for (const ScheduledFault& fault : schedule) EXPECT_LE(fault.at + fault.lasting, duration);
    }
  }
}

}  // namespace
}  // namespace ordeal::nemesis
