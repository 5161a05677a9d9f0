#include "harness/report/text/headlines.h"

#include <gtest/gtest.h>

#include "checker/testing/cluster_events.h"
#include "harness/report/terminal/summary.h"
#include "harness/report/testing/sample_runs.h"
#include "harness/report/testing/text_parts.h"

namespace ordeal::harness {
namespace {

using checker::leads;

checker::History alternating_claims(double from, std::int64_t first_term, std::int64_t second_term) {
  checker::History history;
  for (int at = 0; at < 8; ++at)
    history.push_back(leads(from + at * 0.25, at % 2 == 0 ? "n1" : "n3", at % 2 == 0 ? first_term : second_term));
  return history;
}

TEST(Headlines, NameTwoLeadersOnlyIfTheirClaimsOverlapped) {
  const struct {
    const char* name;
    checker::History history;
    std::string text;
  } cases[] = {
      {"no terms", alternating_claims(10, 0, 0), "n1 and n3 both claimed to be leader from 10.250 s to 11.500 s"},
      {"one term", alternating_claims(1, 2, 2), "n1 (term 2) and n3 (term 2)"},
      {"a deposed leader, which is legal", alternating_claims(10, 2, 3), ""},
      {"a deposed leader long before", alternating_claims(1, 2, 3), ""},
      {"after the failure", alternating_claims(20, 0, 0), ""},
      {"a paused leader", {leads(9, "n1", 0), leads(10, "n3", 0), leads(11, "n3", 0), checker::follows(12, "n1")}, ""},
      {"a restarted leader",
       {leads(8, "n1", 0), checker::exits(9, "n1"), leads(10, "n3", 0), leads(11, "n3", 0), leads(12, "n1", 0)},
       ""},
  };
  const Results failed = sample_run({.verdict = checker::Verdict::invalid, .operations = 10}).results;  // at 12 s
  for (const auto& [name, history, text] : cases) {
    const HistoryDigest digest = digest_of(history);
    for (const std::string& report :
         {to_html(failed, digest, {}), to_summary(failed, "", false, headlines_of(failed, digest))}) {
      EXPECT_EQ(contains(report, "Two leaders"), !text.empty()) << name;
      EXPECT_TRUE(contains(report, text)) << name;
    }
    EXPECT_TRUE(headlines_of(Results(), digest).empty()) << name;
  }
}

TEST(Headlines, NeverPutALegalOverlapAboveAnOutage) {
  Results failed = sample_run({.verdict = checker::Verdict::invalid, .operations = 10}).results;
  for (const int from : {11, 12}) {
    failed.outage = {.from = std::chrono::seconds(from), .to = std::chrono::seconds(30)};
    const std::vector<Headline> headlines = headlines_of(failed, digest_of(alternating_claims(10, 2, 3)));
    EXPECT_FALSE(contains(to_summary(failed, "", false, headlines), "Two leaders")) << from;
  }
}

TEST(RunTimeline, MarksTwoLeadersInOneTermButNotADeposedLeader) {
  const Results failed = sample_run({.verdict = checker::Verdict::invalid, .operations = 10}).results;
  const std::string split = to_html(failed, digest_of(alternating_claims(1, 2, 2)), {});
  EXPECT_TRUE(has_parts(split, {"class=\"split-brain\"", ">two leaders in term 2<"}));
  EXPECT_FALSE(contains(split, "class=\"leader deposed\""));
  const std::string legal = to_html(failed, digest_of(alternating_claims(1, 2, 3)), {});
  EXPECT_FALSE(contains(legal, "class=\"split-brain\""));
}

TEST(HistoryDigest, ListsEachOfTwoSimultaneousLeadersOnce) {
  for (const std::int64_t term : {0, 2}) EXPECT_EQ(digest_of(alternating_claims(1, term, term)).leaders().size(), 2U);
}

TEST(HistoryDigest, DoesNotCountThePauseAfterAViolationAsAStall) {
  HistoryDigest digest;
  digest.load_began(std::chrono::seconds(0));
  digest.observe(checker::of_nemesis(1, "stage", {{"name", "violation"}, {"ended_load", true}}));
  digest.load_ended(std::chrono::seconds(5));
  Results results;
  digest.count_into(results);
  EXPECT_EQ(results.longest_stall, std::chrono::seconds(1));
}

}  // namespace
}  // namespace ordeal::harness
