#include <gtest/gtest.h>

#include <vector>

#include "checker/status/status_check.h"
#include "checker/testing/cluster_events.h"

#include "checker/testing/first_anomaly.h"

namespace ordeal::checker {
namespace {

struct InvariantCase {
  const char* about;
  std::vector<Event> events;
  const char* anomaly = "";
};

void expect_status_anomalies(const std::vector<InvariantCase>& cases) {
  for (const InvariantCase& row : cases) {
    StatusCheck check;
    for (const Event& event : row.events) check.observe(event);
    EXPECT_EQ(first_anomaly(check), row.anomaly) << row.about;
  }
}

TEST(OptionalInvariants, AMatchIndexNeverDecreasesAndStaysBelowTheNextIndex) {
  const auto at = [](int term, int match, int next = 9, const char* role = "leader", const char* peer = "b") {
    return of_nemesis(0, status_observation,
                      {{"node", "n1"},
                       {"role", role},
                       {"term", term},
                       {"match_index", Map{{peer, match}}},
                       {"next_index", Map{{peer, next}}}});
  };
  const auto voters = [](const Value& nodes) {
    return of_nemesis(0, "voters", {{"id", 1}, {"affects", Map()}, {"voters", nodes}});
  };
  const Event exited = of_nemesis(0, "exit", {{"node", "n2"}});
  expect_status_anomalies({
      {"only next decreases", {at(2, 5), at(2, 5, 6), at(2, 8)}},
      {"match decreases", {at(2, 5), at(2, 4)}, "match index fell"},
      {"next equals match", {at(2, 5, 5)}, "next index too low"},
      {"a new term", {at(2, 5), at(3, 0)}},
      {"stepped down", {at(2, 5), at(2, 0, 0, "follower")}},
      {"another peer", {at(2, 5), at(2, 0, 1, "leader", "c")}},
      {"long after an exit", {exited, at(2, 5), at(2, 5), at(2, 5, 1), at(2, 0)}},
      {"the term may have begun before the exit", {exited, at(2, 5), at(3, 5), at(3, 0)}},
      {"the term began after the exit", {exited, at(2, 5), at(2, 5), at(3, 5), at(3, 0)}, "match index fell"},
      {"a membership change", {at(2, 5), voters(List{Value("n1")}), at(2, 0)}},
      {"a pending membership change", {voters(Nil()), at(2, 5), at(2, 5), at(3, 5), at(3, 0)}},
  });
}

TEST(OptionalInvariants, ALeaderCommitsEntriesOfItsOwnTermAndAllNodesAgreeOnTheTerm) {
  const auto at = [](int term, int commit, int commit_term, const char* role = "leader", const char* node = "n1") {
    return of_nemesis(
        0, status_observation,
        {{"node", node}, {"role", role}, {"term", term}, {"commit", commit}, {"commit_term", commit_term}});
  };
  expect_status_anomalies({
      {"its own term", {at(3, 5, 2), at(3, 5, 2), at(3, 7, 3)}},
      {"an older term", {at(3, 5, 2), at(3, 6, 2)}, "older term committed"},
      {"learned as a follower", {at(3, 5, 2, "follower"), at(3, 6, 2)}},
      {"committed in its previous term", {at(2, 5, 2), at(3, 6, 2)}},
      {"a compacted entry", {at(3, 5, 2), at(3, 5, 0), at(3, 6, 0)}},
      {"two terms at one index", {at(3, 5, 3), at(3, 5, 2, "follower", "n2")}, "commit terms differ"},
  });
}

TEST(OptionalInvariants, AMonotonicCommitIndexNeverDecreasesAndStaysWithinTheLog) {
  for (const bool declared : {false, true}) {
    const auto at = [&](int commit, int end, int begin = 0, int life = 0) {
      return of_nemesis(0, status_observation,
                        {{"node", "n1"},
                         {"life", life},
                         {"commit", commit},
                         {"log_begin", begin},
                         {"log_end", end},
                         {"monotonic_commit", declared}});
    };
    expect_status_anomalies({
        {"commit decreases", {at(5, 9), at(4, 9)}, declared ? "commit index fell" : ""},
        {"committed entries truncated", {at(5, 9), at(5, 4)}, declared ? "committed entries missing" : ""},
        {"uncommitted entries truncated", {at(5, 9), at(5, 5)}},
        {"a snapshot replaces the log", {at(5, 9), at(20, 0, 20)}},
        {"a restart", {at(5, 9), at(0, 0, 0, 1)}},
    });
  }
}

}  // namespace
}  // namespace ordeal::checker
