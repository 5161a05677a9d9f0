#include "checker/status/status_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "checker/testing/cluster_events.h"
#include "checker/testing/judged.h"

#include "checker/testing/first_anomaly.h"

namespace ordeal::checker {
namespace {

using testing::HasSubstr;

struct Answer {
  double seconds;
  const char* node;
  std::int64_t life;
  const char* role;
  std::int64_t term, commit, applied;
  const char* hash;
  std::int64_t server = 1;
};

Event event_of(const Answer& answer, std::uint64_t index) {
  const Map said{{"node", answer.node}, {"life", answer.life},     {"role", answer.role},
                 {"term", answer.term}, {"commit", answer.commit}, {"applied", answer.applied},
                 {"hash", answer.hash}, {"server", answer.server}};
  Event event = of_nemesis(answer.seconds, status_observation, said);
  event.index = index;
  return event;
}

History status_history(const std::vector<Answer>& answers) {
  History history;
  for (const Answer& answer : answers) history.push_back(event_of(answer, history.size()));
  return history;
}

constexpr const char* L = "leader";
constexpr const char* F = "follower";

Event wiped(const char* node, std::int64_t folders) {
  return of_nemesis(
      0, "corrupt-file",
      {{"phase", "injected"}, {"nodes", List{Value(node)}}, {"evidence", Value(Map{{"folders_wiped", folders}})}});
}

TEST(StatusCheck, ANodeWhoseFolderWasEmptiedOwesNothingToItsPast) {
  for (const std::int64_t folders : {0, 1}) {
    StatusCheck check;
    check.observe(event_of({1, "n2", 0, "follower", 4, 5, 5, "a"}, 0));
    check.observe(event_of({1, "n1", 0, "leader", 4, 5, 5, "a"}, 1));
    check.observe(wiped("n1", folders));
    check.observe(event_of({2, "n1", 1, "follower", 1, 0, 0, "z"}, 2));
    EXPECT_EQ(check.violation().has_value(), folders == 0) << "a damaged file is no excuse";
    check.observe(event_of({3, "n1", 1, "leader", 6, 5, 5, "a"}, 3));
    check.observe(event_of({4, "n1", 2, "follower", 5, 0, 0, "z"}, 4));
    EXPECT_TRUE(check.violation().has_value()) << "of its life since then nothing may be forgotten";
  }
}

Event emptied(const char* node) {
  return of_nemesis(0, folder_emptied, {{"node", node}});
}

// Here the server does not tell its own number, as most do not.
TEST(StatusCheck, AServerThatWasRemovedEmptiedAndAddedAgainMayForgetItsTermOnce) {
  StatusCheck check;
  check.observe(event_of({1, "n2", 0, "leader", 4, 5, 5, "a"}, 0));
  check.observe(event_of({1, "n1", 0, "follower", 4, 5, 5, "a"}, 1));
  check.observe(emptied("n2"));
  check.observe(event_of({2, "n2", 1, "follower", 1, 0, 0, "z"}, 2));
  EXPECT_FALSE(check.violation()) << *check.violation();
  check.observe(event_of({3, "n2", 1, "leader", 6, 5, 5, "a"}, 3));
  check.observe(event_of({4, "n2", 2, "follower", 5, 0, 0, "z"}, 4));
  EXPECT_TRUE(check.violation().has_value()) << "of its life since then nothing may be forgotten";
}

TEST(StatusCheck, ARebuiltClusterIsBoundOnlyByWhatItReportsAfterwards) {
  StatusCheck check;
  check.observe(event_of({1, "n1", 0, "leader", 1, 5, 5, "a"}, 0));
  check.observe(of_nemesis(1, cluster_rebuilt, {{"is_complete", false}}));
  check.observe(event_of({2, "n2", 1, "leader", 1, 5, 5, "b"}, 2));
  check.observe(event_of({3, "n3", 1, "leader", 1, 5, 5, "c"}, 3));
  check.observe(of_nemesis(4, cluster_rebuilt, {{"is_complete", true}}));
  check.observe(event_of({5, "n3", 1, "leader", 1, 5, 5, "c"}, 5));
  EXPECT_FALSE(check.violation()) << *check.violation();
  EXPECT_NE(check.finding({}).summary.find("from 3 nodes"), std::string::npos) << check.finding({}).summary;
  check.observe(event_of({6, "n1", 1, "leader", 1, 5, 5, "c"}, 6));
  EXPECT_TRUE(check.violation().has_value());
}

TEST(StatusCheck, AFolderThatWasEmptyBeforeTheFirstLifeExcusesNothingLater) {
  StatusCheck check;
  check.observe(event_of({1, "n1", 0, "follower", 4, 5, 5, "a"}, 0));
  check.observe(emptied("n4"));  // a spare server that joins
  check.observe(event_of({2, "n4", 0, "leader", 5, 5, 5, "a"}, 1));
  check.observe(event_of({3, "n4", 1, "follower", 4, 0, 0, "z"}, 2));
  EXPECT_TRUE(check.violation().has_value());
}

TEST(StatusCheck, AFollowerWithAnEntryOfThePresentTermHasNoneThatItsLeaderLacks) {
  struct Log {
    const char *node, *role;
    std::int64_t term, commit, end;
  };
  const Log elected{"n1", L, 2, 5, 6}, leads{"n1", L, 2, 7, 7}, advanced{"n1", L, 2, 8, 8}, longer{"n2", F, 2, 7, 9};
  const struct {
    const char* about;
    std::vector<Log> logs;
    bool is_wrong;
    int repeats = 2;  // of each status of the follower
  } cases[] = {
      {"it keeps two", {elected, longer, leads, advanced}, true},
      {"the leader's status is cached", {elected, longer, advanced, advanced, advanced}, false},
      {"the leader's status is delayed", {elected, longer, elected, leads, {"n1", L, 2, 7, 8}}, false},
      {"the leader's first answer may be older than the follower's",
       {elected, longer, leads, {"n1", L, 2, 8, 9}},
       false},
      {"what it has committed may be of an earlier term", {elected, {"n2", F, 2, 6, 9}, leads, advanced}, false},
      {"the leader was deposed meanwhile", {elected, longer, leads, {"n1", F, 2, 8, 8}}, false},
      {"it leads again in a later term", {elected, longer, leads, {"n1", L, 4, 7, 7}, {"n1", L, 4, 8, 8}}, false},
      {"the follower knows a later term", {elected, {"n2", F, 3, 7, 9}, leads, advanced}, false},
      {"the end of the log only repeats the commit index", {elected, {"n2", F, 2, 9, 9}, leads, advanced}, false},
      {"it still keeps them in its next status", {elected, longer, leads, longer, advanced}, true, 1},
      {"its next status is late, and confirms them", {elected, longer, leads, advanced, longer, advanced}, true, 1},
      {"its next status is late, and lacks them",
       {elected, longer, leads, advanced, {"n2", F, 2, 7, 7}, advanced},
       false,
       1},
      {"its term was read before a newer leader's entries",
       {elected, longer, leads, {"n2", F, 3, 7, 9}, advanced},
       false},
      {"the end of its log was read before a truncation",
       {elected, longer, leads, {"n2", F, 2, 7, 7}, advanced},
       false},
      {"the leader's log index stayed behind a snapshot when it was elected",
       {{"n1", L, 2, 7, 3}, longer, leads, advanced},
       false},
      {"the leader's log index is behind its commit index", {elected, longer, leads, {"n1", L, 2, 9, 7}}, false},
  };
  for (const auto& [about, logs, is_wrong, repeats] : cases) {
    StatusCheck check;
    for (const Log& log : logs) {
      const Map status{
          {"node", log.node}, {"role", log.role}, {"term", log.term}, {"commit", log.commit}, {"log_end", log.end}};
      for (int left = std::string_view(log.node) == "n2" ? repeats : 1; left > 0; --left)
        check.observe(of_nemesis(1, status_observation, status));
    }
    EXPECT_EQ(first_anomaly(check), is_wrong ? "stale entries" : "") << about;
  }
}

// Figure 2 of the Raft paper sets a follower's commit index to the last entry of the request, also of a delayed one.
TEST(StatusCheck, AFollowersCommitIndexMayFallUnlessItLosesCommittedEntries) {
  const struct {
    const char* about;
    Map before, now;
    bool is_wrong;
  } cases[] = {
      {"the log is intact", {{"log_end", 9}}, {{"log_end", 9}}, false},
      {"the log is not reported", {}, {}, false},
      {"only uncommitted entries are gone", {{"log_end", 9}}, {{"log_end", 8}}, false},
      {"the log index is behind a snapshot", {{"log_end", 3}}, {{"log_end", 3}}, false},
      {"a snapshot replaced the log", {{"log_end", 9}}, {{"log_begin", 12}, {"log_end", 0}}, false},
      {"a committed entry is gone", {{"log_end", 9}}, {{"log_end", 7}}, true},
  };
  for (const auto& [about, before, now, is_wrong] : cases) {
    StatusCheck check;
    for (auto [fields, commit] : {std::pair(before, 8), std::pair(now, 6)}) {
      fields.insert(fields.end(), {{"node", "n1"}, {"role", F}, {"term", 2}, {"commit", commit}});
      check.observe(of_nemesis(1, status_observation, fields));
    }
    EXPECT_EQ(first_anomaly(check), is_wrong ? "commit index fell" : "") << about;
  }
}

TEST(StatusCheck, ATermNeedNotBecomeDurableWhileAFaultAffectsTheNode) {
  const struct {
    const char* node;
    double healed_at;
    bool is_wrong;
  } cases[] = {{"n1", 6, false}, {"n1", 4, false}, {"n1", 2, true}, {"n2", 6, true}};
  for (const auto& [node, healed_at, is_wrong] : cases) {
    History history{injected(0, "slow-disk", 1, {{"nodes", List{Value(node)}}}), healed(healed_at, "slow-disk", 1),
                    event_of({1, "n1", 0, F, 4, 5, 5, "a"}, 0), event_of({5, "n1", 0, F, 4, 6, 6, "b"}, 1),
                    event_of({9, "n1", 1, F, 3, 0, 0, "z"}, 2)};
    std::ranges::sort(history, {}, &Event::time);
    EXPECT_EQ(judged(StatusCheck(), history).verdict, is_wrong ? Verdict::invalid : Verdict::valid)
        << node << " until " << healed_at;
  }
}

struct StatusCase {
  std::string about;
  std::vector<Answer> answers;
  std::string violation;  // empty: valid
};

TEST(StatusCheck, HoldsTheAnswersAgainstEachOther) {
  const std::vector<StatusCase> cases{
      {"a quiet cluster",
       {{1, "n1", 0, L, 1, 5, 5, "a"}, {1, "n2", 0, F, 1, 4, 4, "b"}, {2, "n2", 0, F, 1, 5, 5, "a"}},
       ""},
      {"a leader after the other", {{1, "n1", 0, L, 1, 5, 5, "a"}, {2, "n2", 0, L, 2, 5, 5, "a"}}, ""},
      {"an old leader that does not know", {{1, "n2", 0, L, 2, 5, 5, "a"}, {2, "n1", 0, L, 1, 5, 5, "a"}}, ""},
      {"two leaders of a term, long after each other",
       {{1, "n1", 0, L, 3, 5, 5, "a"}, {9, "n2", 0, L, 3, 6, 6, "b"}},
       "split brain: n1 and n2 were both leader in term 3"},
      {"a follower and a leader of a term", {{1, "n1", 0, L, 3, 5, 5, "a"}, {1, "n2", 0, F, 3, 5, 5, "a"}}, ""},
      {"states that differ between nodes",
       {{1, "n1", 0, L, 1, 5, 5, "a"}, {1, "n2", 0, F, 1, 5, 5, "b"}},
       "state divergence: n1 and n2 have different state hashes at applied index 5"},
      {"states that differ between lives",
       {{1, "n1", 0, L, 1, 5, 5, "a"}, {2, "n1", 1, F, 1, 5, 5, "b"}},
       "state divergence: n1 and n1 at a later time have different state hashes at applied index 5"},
      {"a commit index that falls",
       {{1, "n1", 0, L, 1, 5, 5, "a"}, {2, "n1", 0, L, 1, 4, 5, "a"}},
       "the commit index of n1 decreased from 5 to 4 without a restart"},
      {"an applied index that falls",
       {{1, "n1", 0, L, 1, 5, 5, "a"}, {2, "n1", 0, L, 1, 5, 4, "b"}},
       "the applied index of n1 decreased from 5 to 4 without a restart"},
      {"indexes that a restart lowers", {{1, "n1", 0, F, 1, 5, 5, "a"}, {2, "n1", 1, F, 1, 0, 0, "z"}}, ""},
      {"a term that falls while the node runs",
       {{1, "n1", 0, F, 4, 5, 5, "a"}, {2, "n1", 0, F, 3, 5, 5, "a"}},
       "the term of n1 decreased from 4 to 3 without a restart"},
      {"a term in which the node led falls over a restart",
       {{1, "n2", 0, F, 4, 5, 5, "a"}, {1, "n1", 0, L, 4, 5, 5, "a"}, {2, "n1", 1, F, 3, 0, 0, "z"}},
       "term not persisted: the term of n1 decreased from 4 to 3 across a restart"},
      {"a node reports term 0 and growing indexes while it loads",
       {{1, "n2", 0, F, 4, 5, 5, "a"},
        {1, "n1", 0, L, 4, 5, 5, "a"},
        {2, "n1", 1, F, 0, 0, 0, "z"},
        {3, "n1", 1, F, 0, 5, 5, "half loaded"},
        {4, "n1", 1, F, 4, 3, 3, "y"}},
       ""},
      {"or while it loads a snapshot without a restart",
       {{1, "n1", 0, F, 4, 5, 5, "a"}, {2, "n1", 0, F, 0, 0, 0, "z"}, {3, "n1", 0, F, 4, 9, 9, "b"}},
       ""},
      {"the state before the first entry may be half loaded",
       {{1, "n1", 0, F, 4, 0, 0, "y"}, {1, "n2", 0, F, 4, 0, 0, "z"}},
       ""},
      {"the term that it has loaded is too low",
       {{1, "n2", 0, F, 4, 5, 5, "a"},
        {1, "n1", 0, L, 4, 5, 5, "a"},
        {2, "n1", 1, F, 0, 0, 0, "z"},
        {3, "n1", 1, "candidate", 1, 0, 0, "z"}},
       "term not persisted: the term of n1 decreased from 4 to 1 across a restart"},
      {"the only node of a cluster leads before its vote is durable",
       {{1, "n1", 0, L, 4, 5, 5, "a"}, {2, "n1", 1, F, 3, 0, 0, "z"}},
       ""},
      {"a term that a follower told once may not have been durable",
       {{1, "n1", 0, F, 4, 5, 5, "a"}, {2, "n1", 1, F, 3, 0, 0, "z"}},
       ""},
      {"nor one that it told for a while without applying anything",
       {{1, "n1", 0, F, 4, 5, 5, "a"}, {9, "n1", 0, F, 4, 5, 5, "a"}, {10, "n1", 1, F, 3, 0, 0, "z"}},
       ""},
      {"nor one that it told for a moment",
       {{1, "n1", 0, F, 4, 5, 5, "a"}, {2.9, "n1", 0, F, 4, 6, 6, "b"}, {10, "n1", 1, F, 3, 0, 0, "z"}},
       ""},
      {"one that it told for two seconds, applying entries, was durable",
       {{1, "n1", 0, F, 4, 5, 5, "a"}, {3, "n1", 0, F, 4, 6, 6, "b"}, {10, "n1", 1, F, 3, 0, 0, "z"}},
       "term not persisted: the term of n1 decreased from 4 to 3 across a restart"},
      {"also over two restarts",
       {{1, "n1", 0, F, 4, 5, 5, "a"},
        {3, "n1", 0, F, 4, 6, 6, "b"},
        {10, "n1", 1, F, 4, 0, 0, "z"},
        {11, "n1", 2, F, 3, 0, 0, "z"}},
       "term not persisted: the term of n1 decreased from 4 to 3 across a restart"},
      {"a node that was replaced by a new server owes nothing to its past",
       {{1, "n1", 0, F, 4, 5, 5, "a", 1},
        {5, "n1", 0, F, 4, 6, 6, "b", 1},
        {6, "n1", 1, F, 1, 0, 0, "z", 7},
        {7, "n1", 1, F, 4, 6, 6, "b", 7}},
       ""},
      {"but the new server has a past of its own",
       {{1, "n1", 0, F, 4, 5, 5, "a", 1},
        {2, "n1", 1, F, 4, 5, 5, "a", 7},
        {5, "n1", 1, F, 4, 6, 6, "b", 7},
        {6, "n1", 2, F, 3, 6, 6, "b", 7}},
       "term not persisted: the term of n1 decreased from 4 to 3 across a restart"},
      {"a server does not become another one while it runs",
       {{1, "n1", 0, F, 4, 5, 5, "a", 1}, {2, "n1", 0, F, 4, 4, 4, "y", 7}},
       "the commit index of n1 decreased from 5 to 4 without a restart"},
      {"the new term's time begins anew",
       {{1, "n1", 0, F, 4, 5, 5, "a"},
        {5, "n1", 0, F, 5, 6, 6, "b"},
        {6, "n1", 0, F, 5, 7, 7, "c"},
        {10, "n1", 1, F, 4, 0, 0, "z"}},
       ""},
  };
  for (const StatusCase& c : cases) {
    SCOPED_TRACE(c.about);
    StatusCheck check;
    const Finding finding = judged(check, status_history(c.answers));
    EXPECT_EQ(check.violation().value_or(""), c.violation);
    EXPECT_EQ(finding.verdict, c.violation.empty() ? Verdict::valid : Verdict::invalid);
  }
}

TEST(StatusCheck, DoesNotClaimToHaveComparedLeadersWithoutTerms) {
  StatusCheck check;
  for (const char* node : {"n1", "n2"}) {
    check.observe(
        {.process = nemesis_process, .f = status_observation, .value = Map{{"node", node}, {"role", "leader"}}});
  }
  EXPECT_EQ(check.finding({}).verdict, Verdict::valid);
  EXPECT_THAT(check.finding({}).not_checked, testing::ElementsAre(HasSubstr("leaders were not compared")));
}

TEST(StatusCheck, ShowsBothAnswers) {
  const Finding finding =
      judged(StatusCheck(), status_history({{1, "n1", 0, L, 3, 5, 5, "a"}, {9.5, "n2", 1, L, 3, 6, 6, "b"}}));
  EXPECT_EQ(finding.summary, "split brain: n1 and n2 were both leader in term 3");
  EXPECT_THAT(
      finding.details,
      testing::ElementsAre(
          "n1 at 1.000 s: leader in term 3, commit index 5, applied index 5, state hash a, incarnation 1 (event 0)",
          "n2 at 9.500 s: leader in term 3, commit index 6, applied index 6, state hash b, incarnation 2 (event 1)"));
}

StatusConflict conflict_in(const std::vector<Answer>& answers) {
  StatusCheck check;
  for (const Event& event : status_history(answers)) check.observe(event);
  return check.conflict().value_or(StatusConflict());
}

// Votes for a term may have been given as soon as nobody denies any more that it has begun.
TEST(StatusCheck, TwoLeadersHadTheirVotesSinceNobodyHadToldOfTheirTerm) {
  const StatusConflict conflict = conflict_in({{1, "n3", 0, F, 2, 5, 5, "a"},
                                               {2, "n1", 0, F, 2, 5, 5, "a"},
                                               {3, "n3", 0, "candidate", 3, 5, 5, "a"},
                                               {4, "n1", 0, L, 3, 5, 5, "a"},
                                               {5, "n2", 0, L, 3, 5, 5, "a"}});
  EXPECT_EQ(conflict.kind, StatusConflict::Kind::two_leaders);
  EXPECT_EQ(conflict.before.node + conflict.now.node, "n1n2");
  EXPECT_EQ(conflict.since, std::chrono::seconds(1));
}

TEST(StatusCheck, StatesDifferSinceBothNodesLastHadThatOfAnother) {
  const StatusConflict conflict = conflict_in({{1, "n1", 0, F, 2, 5, 5, "a"},
                                               {2, "n2", 0, F, 2, 5, 5, "a"},
                                               {3, "n1", 0, F, 2, 6, 6, "b"},
                                               {4, "n2", 0, F, 2, 6, 6, "c"}});
  EXPECT_EQ(conflict.kind, StatusConflict::Kind::states_differ);
  EXPECT_EQ(conflict.since, std::chrono::seconds(2));
}

TEST(StatusCheck, WithoutAnyAnswerNothingWasExercised) {
  EXPECT_EQ(judged(StatusCheck(), {}).verdict, Verdict::not_exercised);
  EXPECT_EQ(judged(StatusCheck(), status_history({{1, "n1", 0, F, 0, 0, 0, "z"}})).verdict, Verdict::not_exercised);
}

TEST(StatusCheck, DoesNotJudgeWhatIsNotSaid) {
  Event event = event_of({1, "n1", 0, L, 3, 5, 5, "a"}, 0);
  event.value = Map{{"node", "n1"}, {"life", 0}, {"role", "leader"}};
  StatusCheck check;
  check.observe(event);
  event.value = Map{{"node", "n2"}, {"life", 0}, {"role", "leader"}};
  check.observe(event);
  event.value = Value("nonsense");
  check.observe(event);
  EXPECT_FALSE(check.violation());
}

TEST(StatusCheck, KnowsOnlyTheFirstLinesOfAFlood) {
  std::vector<Answer> answers{{0, "n1", 0, L, 1, 1, 1, "a"}};
  for (int i = 1; i <= 100; ++i) answers.push_back({double(i), "n2", 0, L, 1, i, i, "a"});
  const Finding finding = judged(StatusCheck(), status_history(answers));
  EXPECT_THAT(finding.summary, HasSubstr("(and 99 more)"));
  EXPECT_LE(finding.details.size(), 60U);
}

}  // namespace
}  // namespace ordeal::checker
