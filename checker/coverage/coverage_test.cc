#include "checker/coverage/coverage.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "checker/testing/cluster_events.h"

namespace ordeal::checker {
namespace {

using testing::Pair;
using testing::UnorderedElementsAre;

struct Log {
  std::int64_t life, commit, begin, end;
};

Event status(double seconds, const std::string& node, Log log) {
  return of_nemesis(
      seconds, status_observation,
      {{"node", node}, {"life", log.life}, {"commit", log.commit}, {"log_begin", log.begin}, {"log_end", log.end}});
}

// Three nodes under load.
struct UnderLoad : Coverage {
  explicit UnderLoad(const History& history) : Coverage({"n1", "n2", "n3"}) {
    begin({});
    for (const Event& event : history) observe(event);
  }
};

std::map<std::string, std::uint64_t> came_up(const Coverage& coverage) {
  std::map<std::string, std::uint64_t> times;
  for (std::size_t i = 0; i < situations().size(); ++i) {
    if (coverage.seen()[i].times > 0) times[std::string(situations()[i].name)] = coverage.seen()[i].times;
  }
  return times;
}

TEST(Coverage, CannotSeeSnapshotsOfNodesThatTellOnlyWhereTheirLogsEnd) {
  const UnderLoad ends({of_nemesis(1, status_observation, {{"node", "n1"}, {"commit", 3}, {"log_end", 4}})});
  EXPECT_TRUE(ends.reported().log_ends);
  EXPECT_FALSE(ends.reported().log_begins);
  EXPECT_TRUE(UnderLoad({status(1, "n1", {0, 3, 0, 4})}).reported().log_begins);
}

TEST(Coverage, KnowsASituationWhenItComesUp) {
  const Map n1{{"nodes", List{"n1"}}}, all{{"nodes", List{"n1", "n2", "n3"}}};
  struct Case {
    std::string about;
    History history;
    std::map<std::string, std::uint64_t> times;
  };
  const Case cases[] = {
      {"nothing happens", {}, {}},
      {"the first leader that is seen led before", {calls(1, 1, "write", "n1"), leads(1.1, "n1", 1)}, {}},
      {"an election that nobody notices", {leads(1, "n1", 1), follows(5, "n1"), leads(5, "n2", 2)}, {}},
      {"an election while a client writes to the former leader",
       {leads(1, "n1", 1), calls(4.9, 1, "write", "n1"), leads(5, "n2", 2)},
       {{"election-under-load", 1}, {"deposed-under-load", 1}}},
      {"the client wrote to another node",
       {leads(1, "n1", 1), calls(4.9, 1, "write", "n2"), leads(5, "n2", 2)},
       {{"election-under-load", 1}}},
      {"and long ago",
       {leads(1, "n1", 1), calls(2, 1, "write", "n1"), returns(2.1, 1, "write", "n1"), leads(5, "n2", 2)},
       {}},
      {"a leader that ended was not deposed",
       {leads(1, "n1", 1), exits(4, "n1"), calls(4.9, 1, "write", "n1"), leads(5, "n2", 2)},
       {{"election-under-load", 1}}},
      {"reads at a leader that does not know of the next one, until it does",
       {leads(1, "n1", 1), leads(5, "n2", 2), calls(5.1, 1, "read", "n1"), returns(5.2, 1, "read", "n1"),
        calls(5.3, 1, "read", "n1"), returns(5.4, 1, "read", "n1"), follows(5.5, "n1"), calls(9, 1, "read", "n1")},
       {{"read-at-deposed-leader", 1}}},
      {"where there are no terms, whoever claims it anew was elected",
       {leads(1, "n1", 0), calls(4.9, 1, "write", "n1"), leads(5, "n2", 0), follows(6, "n1")},
       {{"election-under-load", 1}, {"deposed-under-load", 1}}},
      {"the leader is struck", {leads(1, "n1", 1), injected(2, "pause", 1, n1)}, {{"leader-struck", 1}}},
      {"and its links are",
       {leads(1, "n1", 1), injected(2, "partition", 1, {{"links", Map{{"n3", List{"n1"}}}}})},
       {{"leader-struck", 1}}},
      {"a fault strikes all, while another lasts",
       {injected(1, "pause", 1, n1), injected(2, "kill", 2, all)},
       {{"majority-struck", 1}, {"all-struck", 1}, {"faults-overlapped", 1}}},
      {"one fault after the other",
       {injected(1, "pause", 1, n1), healed(2, "pause", 1), injected(3, "kill", 2, n1)},
       {}},
      {"a write without an answer",
       {calls(1, 1, "write", "n1"), returns(2, 1, "write", "n1", EventType::info)},
       {{"write-unanswered", 1}}},
      {"a read without one", {calls(1, 1, "read", "n1"), returns(2, 1, "read", "n1", EventType::info)}, {}},
      {"a node caught up by its log",
       {status(1, "n1", {0, 50, 0, 50}), status(3, "n2", {0, 10, 0, 10}), status(4, "n2", {0, 50, 0, 50})},
       {{"caught-up-by-log", 1}}},
      {"a node that is behind by less than a second",
       {status(1, "n1", {0, 50, 0, 50}), status(1.5, "n2", {0, 10, 0, 10}), status(4, "n2", {0, 50, 0, 50})},
       {}},
      {"a node caught up by a snapshot",
       {status(1, "n1", {0, 50, 0, 50}), status(3, "n2", {0, 10, 0, 10}), status(4, "n2", {0, 50, 50, 50})},
       {{"caught-up-by-snapshot", 1}}},
      {"a node made a snapshot itself and dropped entries that it had",
       {status(1, "n1", {0, 50, 0, 50}), status(3, "n2", {0, 10, 0, 10}), status(3.5, "n2", {0, 30, 0, 30}),
        status(4, "n2", {0, 50, 20, 50})},
       {{"caught-up-by-log", 1}}},
      {"a log ends earlier than before",
       {status(1, "n1", {0, 10, 0, 14}), status(2, "n1", {0, 10, 0, 11})},
       {{"entries-truncated", 1}}},
      {"a node starts again and is behind",
       {status(1, "n2", {0, 10, 0, 10}), status(1, "n1", {0, 50, 0, 50}), status(3, "n2", {1, 10, 0, 10})},
       {{"restarted-behind", 1}}},
      {"the members change while a client writes",
       {calls(0.9, 1, "write", "n1"),
        of_nemesis(1, "membership",
                   {{"id", 1}, {"phase", "injected"}, {"affects", Map()}, {"voters", List{"n1", "n2"}}})},
       {{"members-changed-under-load", 1}}},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.about);
    EXPECT_EQ(came_up(UnderLoad(c.history)), c.times);
  }
}

TEST(Coverage, CountsWhatGoesOnOnceAndUnderEveryFaultOfThatTime) {
  const auto write_lost = [](double seconds, Process client) {
    return History{calls(seconds, client, "write", "n1"), returns(seconds, client, "write", "n1", EventType::info)};
  };
  History history = write_lost(1, 1);
  const auto add = [&](const History& more) { history.insert(history.end(), more.begin(), more.end()); };
  for (int i = 0; i < 20; ++i) add(write_lost(1 + i * 0.9, 2 + i));  // for 18 s, one after the other
  add({injected(20, "pause", 1, {{"nodes", List{"n1"}}}), injected(20, "kill", 2, {{"nodes", List{"n2"}}})});
  add(write_lost(21, 100));
  add({healed(22, "kill", 2)});
  add(write_lost(22.9, 101));
  add(write_lost(25, 102));
  const UnderLoad coverage(history);
  const auto row = std::ranges::find(situations(), "write-unanswered", &Situation::name) - situations().begin();
  const TimesSeen& seen = coverage.seen()[static_cast<std::size_t>(row)];
  EXPECT_EQ(seen.times, 4U);
  EXPECT_THAT(seen.under, UnorderedElementsAre(Pair("", 1), Pair("pause", 3), Pair("kill", 2)));
}

TEST(Coverage, CountsUnderLoadOnlyAndRemembersWhatWasBefore) {
  Coverage coverage({"n1", "n2", "n3"});
  for (const Event& event : {leads(1, "n1", 1), calls(1, 1, "write", "n1")}) coverage.observe(event);
  coverage.begin({});
  coverage.observe(leads(5, "n2", 2));
  coverage.end({});
  coverage.observe(leads(9, "n3", 3));
  EXPECT_THAT(came_up(coverage), UnorderedElementsAre(Pair("deposed-under-load", 1), Pair("election-under-load", 1)));
}

}  // namespace
}  // namespace ordeal::checker
