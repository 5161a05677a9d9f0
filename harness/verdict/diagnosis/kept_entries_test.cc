#include "harness/verdict/diagnosis/kept_entries.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checker/status/status_check.h"

namespace ordeal::harness {
namespace {

struct Told {
  const char* node;
  const char* role;
  std::int64_t term, commit, end;
};

std::optional<KeptEntries> kept_in(const std::vector<Told>& answers) {
  KeptEntriesFinder finder;
  for (const Told& told : answers) {
    finder.observe({.process = checker::nemesis_process,
                    .f = checker::status_observation,
                    .value = checker::Map{{"node", told.node},
                                          {"role", told.role},
                                          {"term", told.term},
                                          {"commit", told.commit},
                                          {"log_end", told.end}}});
  }
  return finder.first();
}

TEST(KeptEntries, AreThoseBehindTheLastOneThatTheLeaderAppended) {
  const Told n1_before{"n1", "follower", 2, 4, 4}, n1{"n1", "leader", 3, 5, 5};
  const auto kept = kept_in({n1_before, {"n2", "follower", 3, 5, 7}, n1});
  ASSERT_TRUE(kept);
  EXPECT_THAT(words_of(*kept), testing::StartsWith("At 0.000000 s, the log of n2 ended at index 7, although n2 had "
                                                   "accepted the last entry of its leader n1, at index 5"));
  const struct {
    const char* why_not;
    std::vector<Told> answers;
  } fine[] = {
      {"n2 has not heard of the leader's last entry yet", {n1_before, {"n2", "follower", 3, 4, 7}, n1}},
      {"n2 still follows another leader", {n1_before, {"n2", "follower", 2, 5, 7}, n1}},
      {"n2 told later, when the leader may have had more", {n1_before, n1, {"n2", "follower", 3, 5, 7}}},
      {"the leader has appended nothing", {{"n1", "follower", 2, 5, 5}, {"n2", "follower", 3, 5, 7}, n1}},
  };
  for (const auto& [why_not, answers] : fine) EXPECT_FALSE(kept_in(answers)) << why_not;
}

}  // namespace
}  // namespace ordeal::harness
