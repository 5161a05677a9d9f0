#include "checker/availability/steady_leader_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checker/testing/cluster_events.h"

namespace ordeal::checker {
namespace {

const Map n3_hears_nobody{{"links", Map{{"n3", List{"n1", "n2"}}}}};
const Map n1_is_struck{{"nodes", List{"n1"}}};

// From the second `first` on, n1 and n2 lead in turn, for a second each.
History elections(int first, int count) {
  History history;
  for (int i = 0; i < count; ++i) {
    const double now = first + i;
    const bool odd = i % 2 == 1;
    history.push_back(follows(now, odd ? "n1" : "n2"));
    history.push_back(leads(now + 0.1, odd ? "n2" : "n1", i + 1));
  }
  return history;
}

History operator+(History one, const History& other) {
  one.insert(one.end(), other.begin(), other.end());
  return one;
}

SteadyLeaderCheck& reported(SteadyLeaderCheck& check, const History& history) {
  check.begin(std::chrono::seconds(0));
  for (const Event& event : history) check.observe(event);
  return check;
}

TEST(SteadyLeader, IsDeposedNeedlesslyOnlyWhereNothingIsWrongWithIt) {
  struct Case {
    std::string about;
    History history;
    Verdict verdict;
  };
  const Case cases[] = {
      {"nobody says who leads", {}, Verdict::not_exercised},
      {"one leads all the time", {leads(1, "n1", 4), follows(1, "n2")}, Verdict::valid},
      {"one leads until the cluster is stopped", {leads(1, "n1", 4), exits(30, "n1")}, Verdict::valid},
      {"again and again while nothing is struck", elections(10, 5), Verdict::unavailable},
      {"twice may be chance", elections(10, 3), Verdict::valid},
      {"and so may three times in an hour",
       {leads(10, "n1", 1), follows(11, "n1"), leads(1000, "n1", 2), follows(1001, "n1"), leads(2000, "n1", 3),
        follows(2001, "n1")},
       Verdict::valid},
      {"the same node is elected again, in later terms",
       {leads(10, "n1", 1), leads(11, "n1", 2), leads(12, "n1", 3), leads(13, "n1", 4)},
       Verdict::unavailable},
      {"a follower is deaf", History{injected(9, "partition", 1, n3_hears_nobody)} + elections(10, 5),
       Verdict::unavailable},
      {"the cluster has just been started", elections(0, 3), Verdict::valid},
      {"each has just been struck",
       {leads(10, "n1", 1), injected(11, "pause", 1, n1_is_struck), healed(12, "pause", 1), follows(12.1, "n1"),
        leads(13, "n1", 2), injected(14, "pause", 2, n1_is_struck), healed(15, "pause", 2), follows(15.1, "n1"),
        leads(16, "n1", 3), injected(17, "pause", 3, n1_is_struck), healed(18, "pause", 3), follows(18.1, "n1")},
       Verdict::valid},
      {"no majority hears it", History{injected(5, "kill", 1, {{"nodes", List{"n2", "n3"}}})} + elections(10, 5),
       Verdict::valid},
      {"they ended, and are other processes",
       {leads(10, "n1", 1), exits(11, "n1"), follows(11.5, "n1"), leads(12, "n2", 2), exits(13, "n2"),
        follows(13.5, "n2"), leads(14, "n3", 3), exits(15, "n3"), follows(15.5, "n3")},
       Verdict::valid},
      {"somebody asks for it", History{injected(9, "transfer", 1, {})} + elections(10, 5), Verdict::valid},
      {"the machine does not bear the nodes",
       History{of_nemesis(9, "machine", {{"id", 0}, {"affects", Map{{"everything", true}}}})} + elections(10, 5),
       Verdict::valid},
      {"a fault had begun and was recorded when it was done",
       elections(10, 4) + History{of_nemesis(14, "upgrade",
                                             {{"id", 1},
                                              {"phase", "injected"},
                                              {"fault", "upgrade"},
                                              {"began_ns", 9'000'000'000},
                                              {"nodes", List{"n1"}},
                                              {"affects", Map()}})},
       Verdict::valid},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.about);
    SteadyLeaderCheck check({.nodes = {"n1", "n2", "n3"}});
    const Finding finding = reported(check, c.history).finding();
    EXPECT_EQ(finding.verdict, c.verdict) << finding.summary;
    EXPECT_EQ(check.deposes_again_and_again(), c.verdict == Verdict::unavailable);
  }
}

TEST(SteadyLeader, WhoWasDeposedWhenHowOftenAndUnderWhichFaultIsTold) {
  SteadyLeaderCheck check({.nodes = {"n1", "n2", "n3"}});
  const Finding finding = reported(check, History{injected(9, "partition", 1, n3_hears_nobody)} + elections(10, 3) +
                                              History{healed(12.5, "partition", 1), follows(13, "n1"),
                                                      leads(20, "n2", 9), follows(21, "n2")})
                              .finding();
  EXPECT_EQ(finding.summary,
            "disruptive elections: leaders were deposed 4 times while up and connected to a majority: n1 twice, n2 "
            "twice; twice during partition (n3), once just after partition (n3), once with no fault active");
  EXPECT_THAT(finding.details,
              testing::ElementsAre("at 11.000 s: n1 (leader in term 1) was deposed during partition (n3)",
                                   "at 12.000 s: n2 (leader in term 2) was deposed during partition (n3)",
                                   "at 13.000 s: n1 (leader in term 3) was deposed just after partition (n3)",
                                   "at 21.000 s: n2 (leader in term 9) was deposed with no fault active"));
}

TEST(SteadyLeader, OfFaultsInQuickSuccessionOnlyTheActiveOnesOrElseTheLastAreTold) {
  SteadyLeaderCheck check({.nodes = {"n1", "n2", "n3"}});
  const History faults{injected(9, "packets", 1, n3_hears_nobody), healed(9.5, "packets", 1),
                       injected(9.6, "partition", 2, n3_hears_nobody), injected(9.7, "packets", 3, n3_hears_nobody),
                       healed(9.8, "packets", 3)};
  const History later{injected(12.2, "packets", 4, n3_hears_nobody), healed(12.3, "packets", 4),
                      healed(12.5, "partition", 2), follows(13, "n1")};
  EXPECT_THAT(reported(check, faults + elections(10, 3) + later).finding().summary,
              testing::EndsWith("; twice during partition (n3), once just after partition (n3)"));
}

TEST(SteadyLeader, IsDemandedUnderLoadOnly) {
  SteadyLeaderCheck check({.nodes = {"n1", "n2", "n3"}});
  for (const Event& event : elections(10, 5)) check.observe(event);
  check.begin(std::chrono::seconds(20));
  check.end(std::chrono::seconds(30));
  for (const Event& event : elections(40, 5)) check.observe(event);
  EXPECT_FALSE(check.deposes_again_and_again());
}

}  // namespace
}  // namespace ordeal::checker
