#include "checker/availability/availability_check.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::checker {
namespace {

using std::chrono::nanoseconds;
using testing::HasSubstr;

nanoseconds at(double seconds) {
  return nanoseconds(static_cast<std::int64_t>(seconds * 1e9));
}

// Builds the history of a run of five nodes with a bound of 10 s; its functions add events in the order of time.
class Story {
 public:
  explicit Story(int nodes = 5, double starts_within = 0)
      : check_({.nodes = names(nodes), .within = std::chrono::seconds(10), .starts_within = at(starts_within)}) {
    check_.begin(nanoseconds(0));
  }

  // Ten writes a second, each answered at once.
  Story& writes(double from, double to) {
    for (double time = from; time < to; time += 0.1) write(time, time, EventType::ok);
    return *this;
  }
  // Two writes a second, one after the other, each of which times out.
  Story& timeouts(double from, double to) {
    for (double time = from; time + 1 <= to; time += 0.5) write(time, time + 0.5, EventType::info);
    return *this;
  }
  // `clients` clients, each of which waits for that node all the time.
  Story& waits_at(const std::string& node, int clients, double from, double to) {
    for (int i = 0; i < clients; ++i) client(from, "write", EventType::invoke, ++process_);
    reads(from, to);
    for (int i = clients; i > 0; --i) client(to, "write", EventType::info, process_ - i + 1, node);
    return *this;
  }
  Story& hangs_at(const std::string& node, double from) {
    client(from, "write", EventType::invoke, ++process_, node);
    return *this;
  }
  Story& refusals(const std::string& node, const std::string& error, double from, double to) {
    for (double time = from; time < to; time += 0.1) {
      client(time, "write", EventType::invoke, 98, node);
      check_.observe(
          {.time = at(time), .process = 98, .type = EventType::fail, .f = "write", .node = node, .error = error});
    }
    return *this;
  }
  // Four clients whose writes time out at `slow` after 2 s, and two whose writes fail at `other` at their own interval.
  Story& timeouts_at(const std::string& slow, const std::string& other, int tenths_of_a_second, int from, int to) {
    for (int tenth = 10 * from; tenth <= 10 * to; ++tenth) {
      client(tenth / 10.0, "read", EventType::info, 99);  // a silence would not count
      for (Process process = 100; process < 106; ++process) {
        const bool is_slow = process < 104;
        if (tenth % (is_slow ? 20 : tenths_of_a_second) != 0) continue;
        if (tenth > 10 * from) client(tenth / 10.0, "write", EventType::info, process, is_slow ? slow : other);
        if (tenth < 10 * to) client(tenth / 10.0, "write", EventType::invoke, process, is_slow ? slow : other);
      }
    }
    return *this;
  }
  // Key a is served at n1, and key b has the given outcome at `node`.
  Story& two_keys(double from, double to, EventType type, const std::string& node = "n1") {
    for (double time = from; time < to; time += 0.1) {
      write(time, time, EventType::ok);
      check_.observe({.time = at(time), .type = EventType::ok, .f = "write", .key = "a", .node = "n1"});
      check_.observe({.time = at(time), .type = type, .f = "write", .key = "b", .node = node, .error = "http-500"});
    }
    return *this;
  }
  Story& reads(double from, double to) {
    for (double time = from; time < to; time += 0.1)
      client(time, "read", EventType::invoke, 99), client(time, "read", EventType::ok, 99);
    return *this;
  }
  Story& strike(double time, std::int64_t id, const std::string& kind, List nodes) {
    return affect(time, id, kind, "injected", Map{{"nodes", std::move(nodes)}});
  }
  Story& cut(double time, std::int64_t id, Map links) {
    return affect(time, id, "partition", "injected", Map{{"links", std::move(links)}});
  }
  Story& heal(double time, std::int64_t id) { return affect(time, id, "any", "healed", {}); }
  Story& ended_by_itself(double time, const std::string& node) {
    return fault(time, "exit", Map{{"node", node}, {"expected", false}});
  }
  Story& restarted(double time, const std::string& node) {
    return fault(time, "exit", Map{{"node", node}, {"expected", true}});
  }
  Finding ends(double time) {
    check_.end(at(time));
    return check_.finding();
  }

 private:
  static std::vector<std::string> names(int nodes) {
    std::vector<std::string> all;
    for (int i = 1; i <= nodes; ++i) all.push_back(fmt::format("n{}", i));
    return all;
  }
  void client(double time, const std::string& f, EventType type, Process process, const std::string& node = "") {
    check_.observe({.time = at(time), .process = process, .type = type, .f = f, .node = node});
  }
  void write(double from, double to, EventType outcome) {
    client(from, "write", EventType::invoke, ++process_);
    client(to, "write", outcome, process_);
  }
  Story& affect(double time, std::int64_t id, const std::string& kind, const std::string& phase, Map affects) {
    return fault(time, kind, Map{{"id", id}, {"phase", phase}, {"fault", kind}, {"affects", std::move(affects)}});
  }
  Story& fault(double time, const std::string& f, Map value) {
    check_.observe(
        {.time = at(time), .process = nemesis_process, .type = EventType::info, .f = f, .value = std::move(value)});
    return *this;
  }

  AvailabilityCheck check_;
  Process process_ = 0;
};

const Map n1_alone{{"n1", List{"n2", "n3", "n4", "n5"}},
                   {"n2", List{"n1"}},
                   {"n3", List{"n1"}},
                   {"n4", List{"n1"}},
                   {"n5", List{"n1"}}};
const Map nobody_hears_a_majority{{"n1", List{"n3", "n4", "n5"}},
                                  {"n2", List{"n3", "n4", "n5"}},
                                  {"n3", List{"n1", "n2", "n4", "n5"}},
                                  {"n4", List{"n1", "n2", "n3"}},
                                  {"n5", List{"n1", "n2", "n3"}}};

struct AvailabilityCase {
  std::string about;
  Finding finding;
  std::string breach;                  // a part of the sentence about the breach; empty: there is none
  Verdict otherwise = Verdict::valid;  // without a breach
};

TEST(Availability, IsNotDemandedOfANodeThatIsStillStarting) {
  const auto verdict = [](const std::string& error, double until) {
    Story story(3, /*starts_within=*/15);
    story.writes(0, 1)
        .strike(1, 1, "kill", {"n2"})
        .restarted(1, "n2")
        .heal(2, 1)
        .writes(2, 3)
        .strike(3, 2, "pause", {"n1"});
    return story.refusals("n2", error, 3, until).writes(until, 90).ends(90).verdict;
  };
  EXPECT_EQ(verdict("refused", 17), Verdict::valid);
  EXPECT_EQ(verdict("refused", 30), Verdict::unavailable);
  EXPECT_EQ(verdict("http-503", 17), Verdict::unavailable);
}

TEST(Availability, IsUnprovenIfALongPartitionMayExplainTheOutageOfALaterFault) {
  Story story;
  story.cut(0, 1, n1_alone).writes(0, 15).heal(15, 1).strike(15, 2, "kill", {"n2"}).timeouts(15, 30).heal(30, 2);
  EXPECT_EQ(story.writes(30, 60).ends(60).verdict, Verdict::not_exercised);
}

TEST(Availability, CountsFailuresAtANodeThatAnEarlierFaultHadAffected) {
  const auto verdict = [](double writes_until, double ends) {
    Story story;
    story.strike(1, 1, "kill", {"n2"}).writes(1, 2).heal(2, 1).writes(2, writes_until);
    return story.refusals("n2", "http-504", writes_until, ends).ends(ends).verdict;
  };
  EXPECT_EQ(verdict(4, 16), Verdict::unavailable);
  EXPECT_NE(verdict(2, 16), Verdict::unavailable) << "the node may need that long to start";
  EXPECT_EQ(verdict(2, 26), Verdict::unavailable);
}

TEST(AvailabilityOfAKey, IsMissedIfItAloneFailsForLongerThanTheBoundOnAHealthyCluster) {
  using enum EventType;
  const Finding dead = Story().two_keys(1, 13, fail).ends(13);
  EXPECT_EQ(dead.verdict, Verdict::unavailable);
  EXPECT_THAT(dead.summary, HasSubstr("no write of key b succeeded"));
  const std::pair<const char*, Finding> twins[] = {
      {"it recovers in time", Story().two_keys(1, 9, fail).two_keys(9, 10, ok).two_keys(10, 18, fail).ends(18)},
      {"its node may be down", Story().strike(0, 1, "kill", {"n5"}).two_keys(1, 13, fail).ends(13)},
      {"a follower rejects everything", Story().two_keys(1, 13, fail, "n2").ends(13)},
      {"nobody tried in between", Story().two_keys(1, 3, fail).writes(3, 12).two_keys(12, 14, fail).ends(14)}};
  for (const auto& [about, finding] : twins) EXPECT_EQ(finding.verdict, Verdict::valid) << about;
}

TEST(Availability, WritesAreDemandedWhileAConnectedMajorityLastsAndOnlyThen) {
  const std::vector<AvailabilityCase> cases{
      {"a quiet cluster", Story().writes(0, 30).ends(30), ""},
      {"nothing succeeds though all is well", Story().writes(0, 5).timeouts(5, 20).ends(20), "from 5.000 s to"},
      {"all clients hang at a leader that is paused",
       Story().writes(0, 3).strike(3, 1, "pause", List{"n1"}).waits_at("n1", 10, 3.3, 13.4).writes(13.4, 30).ends(30),
       ""},
      {"they hang at one that is well",
       Story().writes(0, 3).strike(3, 1, "pause", List{"n1"}).waits_at("n2", 10, 3.3, 13.4).writes(13.4, 30).ends(30),
       "(n2, n3, n4, n5) was up"},
      {"a wait below the bound", Story().writes(0, 5).timeouts(5, 14).writes(14, 20).ends(20), ""},
      {"reads are no writes", Story().writes(0, 5).reads(5, 20).ends(20), ""},
      {"a wait in which reads succeeded",
       [] {
         Story story;
         story.writes(0, 5);
         for (int second = 5; second < 18; ++second)
           story.reads(second, second + 0.5).timeouts(second + 0.5, second + 2);
         return story.ends(19);
       }(),
       "(n1, n2, n3, n4, n5) was up"},
      {"two are down, three are left", Story().writes(0, 5).strike(5, 1, "kill", {"n1", "n2"}).timeouts(5, 20).ends(20),
       "(n3, n4, n5) was up"},
      {"three are down", Story().writes(0, 5).strike(5, 1, "kill", {"n1", "n2", "n3"}).timeouts(5, 40).ends(40), "",
       Verdict::not_exercised},
      {"three are paused, healed not long ago",
       Story()
           .writes(0, 5)
           .strike(5, 1, "pause", {"n1", "n2", "n3"})
           .timeouts(5, 20)
           .heal(20, 1)
           .timeouts(20, 29)
           .ends(29),
       "", Verdict::not_exercised},
      {"three were paused, healed long ago",
       Story()
           .writes(0, 5)
           .strike(5, 1, "pause", {"n1", "n2", "n3"})
           .timeouts(5, 20)
           .heal(20, 1)
           .timeouts(20, 33)
           .ends(33),
       "from 20.000 s to"},
      {"the same three throughout, while others come and go",
       Story()
           .writes(0, 5)
           .strike(5, 1, "kill", {"n1"})
           .timeouts(5, 8)
           .heal(8, 1)
           .strike(8.1, 2, "pause", {"n2"})
           .timeouts(8.1, 12)
           .strike(12, 3, "kill", {"n1"})
           .timeouts(12, 18)
           .ends(18),
       "(n3, n4, n5) was up"},
      {"never the same three for long",
       [] {
         Story story;
         story.writes(0, 5);
         for (int i = 0; i < 6; ++i) {
           const double now = 5 + 6 * i;
           story.strike(now, i, "kill", i % 2 == 0 ? List{"n1", "n2", "n3"} : List{"n3", "n4", "n5"})
               .timeouts(now, now + 5);
           story.heal(now + 5, i).timeouts(now + 5, now + 6);
         }
         return story.ends(41);
       }(),
       "", Verdict::not_exercised},
      {"all were restarted one after another, and then nothing succeeds",
       Story()
           .writes(0, 6)
           .restarted(6, "n1")
           .restarted(6.1, "n2")
           .restarted(6.2, "n3")
           .strike(6.3, 1, "upgrade", {})
           .timeouts(6.4, 21)
           .ends(21),
       "from 6.000 s to"},
      {"all were restarted, and again before the bound was over",
       [] {
         Story story;
         story.writes(0, 5).timeouts(5, 6);
         for (const char* node : {"n1", "n2", "n3", "n4", "n5"}) story.restarted(6, node);
         story.timeouts(6, 14);
         for (const char* node : {"n1", "n2", "n3", "n4", "n5"}) story.restarted(14, node);
         return story.timeouts(14, 22).ends(22);
       }(),
       "", Verdict::not_exercised},
      {"a roll that is slow, though never more than one is down",
       [] {
         Story story;
         story.writes(0, 5);
         for (int i = 0; i < 6; ++i) story.timeouts(5 + 3 * i, 8 + 3 * i).restarted(8 + 3 * i, i % 2 ? "n1" : "n3");
         return story.ends(24);
       }(),
       "(n2, n4, n5) was up"},
      {"one is cut off", Story().writes(0, 5).cut(5, 1, n1_alone).timeouts(5, 20).ends(20), "(n2, n3, n4, n5) was up"},
      {"nobody hears a majority", Story().writes(0, 5).cut(5, 1, nobody_hears_a_majority).timeouts(5, 40).ends(40), "",
       Verdict::not_exercised},
      {"n3 does not hear n1, n1 hears n3",
       Story(3).writes(0, 5).cut(5, 1, Map{{"n3", List{"n1"}}}).strike(5, 2, "kill", {"n2"}).timeouts(5, 40).ends(40),
       "", Verdict::not_exercised},
      {"three ended by themselves, which is another check's to say",
       Story()
           .writes(0, 5)
           .ended_by_itself(5, "n1")
           .ended_by_itself(5, "n2")
           .ended_by_itself(5, "n3")
           .timeouts(5, 40)
           .ends(40),
       "", Verdict::not_exercised},
      {"the clients do not hear a node",
       Story().writes(0, 5).cut(5, 1, {{"clients", List{"n1"}}}).timeouts(5, 40).ends(40), "", Verdict::not_exercised},
      {"a node does not hear the clients",
       Story().writes(0, 5).cut(5, 1, {{"n1", List{"clients"}}}).timeouts(5, 40).ends(40), "", Verdict::not_exercised},
      {"rests that are each below the bound, and together above it",
       [] {
         Story story;
         story.writes(0, 5);
         for (int i = 0; i < 6; ++i) {
           const double now = 5 + 7 * i;
           story.strike(now, i, "pause", {"n1", "n2", "n3"}).timeouts(now, now + 1).heal(now + 1, i);
           story.timeouts(now + 1, now + 7);
         }
         return story.ends(47);
       }(),
       "in periods of up to 6.0 s"},
      {"the same, and a write succeeded now and then",
       [] {
         Story story;
         story.writes(0, 5);
         for (int i = 0; i < 6; ++i) {
           const double now = 5 + 7 * i;
           story.strike(now, i, "pause", {"n1", "n2", "n3"}).timeouts(now, now + 1).heal(now + 1, i);
           story.timeouts(now + 1, now + 6).writes(now + 6.5, now + 6.6);
         }
         return story.ends(47);
       }(),
       ""},
      {"a fault that struck nobody", Story().writes(0, 5).strike(5, 1, "kill", {}).timeouts(5, 20).ends(20),
       "no write succeeded"},
      {"a write now and then, each of which fails at once",
       [] {
         Story story;
         for (int i = 0; i < 6; ++i) story.timeouts(10 * i, 10 * i + 1);
         return story.ends(60);
       }(),
       ""},
      {"the harness slept", Story().writes(0, 5).timeouts(60, 62).ends(62), ""},
      {"nobody wanted to write", Story().writes(0, 5).reads(5, 60).ends(60), ""},
      {"after the load nothing is demanded", Story().writes(0, 5).ends(5), ""},
  };
  for (const AvailabilityCase& one : cases) {
    SCOPED_TRACE(one.about);
    EXPECT_EQ(one.finding.verdict, one.breach.empty() ? one.otherwise : Verdict::unavailable) << one.finding.summary;
    EXPECT_THAT(one.finding.summary, HasSubstr(one.breach));
  }
}

TEST(Availability, TheFindingSaysWhatWasStruckMeanwhile) {
  const Finding finding = Story().writes(0, 5).strike(5, 1, "kill", {"n1", "n2"}).timeouts(5, 20).ends(20);
  EXPECT_THAT(finding.details, testing::ElementsAre("faults active during the outage: kill (n1, n2)"));
  const Finding healed = Story().writes(0, 5).strike(5, 1, "kill", {"n1"}).timeouts(5, 20).heal(20, 1).ends(20.1);
  EXPECT_THAT(healed.details, testing::ElementsAre("faults active during the outage: kill (n1) until 20.000 s"));
}

TEST(Availability, WhatWasNotJudgedIsSaidWithTheReason) {
  Story story;
  story.writes(0, 30).strike(30, 1, "kill all", {"n1", "n2", "n3", "n4", "n5"}).timeouts(30, 45).heal(45, 1);
  const Finding finding = story.writes(45.5, 60).ends(60);
  EXPECT_EQ(finding.verdict, Verdict::valid);
  EXPECT_THAT(finding.summary, HasSubstr("checked for 44.4 of 60.0 s, because"));
  EXPECT_THAT(finding.summary, HasSubstr("(kill all, "));
}

TEST(Availability, WhileWritesGoOnEveryMomentIsJudgedWhateverIsStruck) {
  Story story;
  for (int i = 0; i < 60; ++i) {
    story.strike(i, i, "pause", {"n1", "n2", "n3"}).timeouts(i, i + 1).heal(i + 0.5, i).writes(i + 0.8, i + 1);
  }
  const Finding finding = story.ends(60);
  EXPECT_EQ(finding.verdict, Verdict::valid);
  EXPECT_THAT(finding.summary, testing::StartsWith("the longest wait for a write was"));
}

TEST(Availability, OfAReadOnlyLoadNothingIsClaimed) {
  const Finding finding = Story().reads(0, 60).ends(60);
  EXPECT_EQ(finding.verdict, Verdict::valid);
  EXPECT_TRUE(finding.skipped);
  EXPECT_EQ(finding.summary, "no client attempted a write under load");
}

TEST(Availability, IsJudgedOfAnyNumberOfNodes) {
  const Finding finding = Story(100).strike(0, 1, "kill", {"n7"}).timeouts(0, 60).ends(60);
  EXPECT_EQ(finding.verdict, Verdict::unavailable);
  EXPECT_THAT(finding.summary, HasSubstr("no write succeeded for"));
}

TEST(AvailabilityAfterAKill, IsDemandedOfTheMajorityWhileOtherClientsFailAtTheKilledNode) {
  for (const int interval : {1, 5, 20}) {
    for (const auto& [recovered, verdict] : {std::pair(28, Verdict::valid), std::pair(34, Verdict::unavailable)}) {
      Story story(3);
      story.writes(0, 20).strike(20, 1, "kill", {"n1"}).timeouts_at("n2", "n1", interval, 20, recovered);
      EXPECT_EQ(story.writes(recovered, 40).ends(40).verdict, verdict) << interval << ' ' << recovered;
    }
  }
}

TEST(AvailabilityAfterAKill, IsNotDemandedForTheTimeInWhichClientsAskOnlyTheKilledNode) {
  Story story(3);
  story.writes(0, 20).strike(20, 1, "kill", {"n1"}).timeouts_at("n1", "n1", 1, 20, 34);
  EXPECT_EQ(story.refusals("n2", "not-leader", 34, 35).writes(35, 40).ends(40).verdict, Verdict::valid);
}

TEST(AvailabilityAfterAPause, IsMissedIfAWriteHangsThatBeganAfterTheTimeForAnElection) {
  const struct {
    const char* node;
    double from, to;
    Verdict verdict;
  } table[] = {{"n2", 13, 21, Verdict::unavailable},
               {"n2", 3.1, 21, Verdict::valid},
               {"n1", 13, 21, Verdict::valid},
               {"n2", 7, 12, Verdict::valid}};
  for (const auto& [node, from, to, verdict] : table) {
    Story story(3);
    story.writes(0, 3).strike(3, 1, "pause", {"n1"}).hangs_at("n1", 3).reads(3, from).hangs_at(node, from);
    EXPECT_EQ(story.reads(from, to).heal(to, 1).writes(to, 60).ends(60).verdict, verdict) << node << ' ' << from;
  }
}

TEST(AvailabilityAfterAnElection, IsDemandedOnlyWhileVotersAreAskedToWrite) {
  const struct {
    const char *node, *error;
    Verdict verdict;
  } table[] = {
      {"n1", "no_leader", Verdict::unavailable}, {"n9", "removed", Verdict::valid}, {"n1", "taken", Verdict::valid}};
  for (const auto& row : table) {
    for (const int voters : {1, 2, 5}) {
      Story story(voters);
      story.writes(0, 20).refusals("n1", "no_leader", 20, 21).refusals(row.node, row.error, 21, 35).writes(35, 40);
      EXPECT_EQ(story.ends(40).verdict, row.verdict) << row.error << voters;
    }
  }
}

}  // namespace
}  // namespace ordeal::checker
