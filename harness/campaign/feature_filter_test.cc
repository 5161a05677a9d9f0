#include "harness/campaign/feature_filter.h"

#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

const RunFeatures three_nodes{{"3 nodes"}, {"register"}}, five_nodes{{"5 nodes"}, {"set"}};

void observe_runs(FeatureFilter& filter, const RunFeatures& run, int failed, int passed) {
  for (int i = 0; i < failed; ++i) filter.observe_verdict(run, "exits/abort");
  for (int i = 0; i < passed; ++i) filter.observe_verdict(run, "");
}

TEST(FeatureFilter, ExcludesTheFirstUnprovenFeatureUntilARetrySucceeds) {
  FeatureFilter filter;
  filter.observe_verdict(three_nodes, "");
  for (int run = 1; run <= 4; ++run) {
    filter.observe_no_verdict(five_nodes);
    EXPECT_EQ(filter.objection(five_nodes, 0.05).has_value(), run >= 3);
  }
  EXPECT_FALSE(filter.objection({{"3 nodes"}, {"set"}}, 1));
  EXPECT_FALSE(filter.objection(five_nodes, 0.04));
  filter.observe_verdict(five_nodes, "");
  for (int run = 1; run <= 5; ++run) filter.observe_no_verdict(five_nodes);
  EXPECT_FALSE(filter.objection(five_nodes, 1));
}

TEST(FeatureFilter, ExcludesNothingFromABuildThatNeverWorked) {
  FeatureFilter filter;
  for (int run = 1; run <= 10; ++run) filter.observe_no_verdict(three_nodes);
  EXPECT_FALSE(filter.objection(three_nodes, 1));
}

TEST(FeatureFilter, AvoidsAFeatureOnlyIfItsFailuresAreRepeatedFrequentAndSpecific) {
  const struct {
    int failed, passed, others_failed, others_passed;
    bool is_avoided;
  } table[] = {{4, 0, 0, 5, true},      {20, 0, 10, 10, true}, {3, 0, 0, 50, false},
               {20, 80, 0, 100, false}, {12, 8, 8, 12, false}, {50, 0, 50, 0, false}};
  for (const auto& row : table) {
    FeatureFilter filter;
    observe_runs(filter, five_nodes, row.failed, row.passed);
    observe_runs(filter, three_nodes, row.others_failed, row.others_passed);
    EXPECT_EQ(filter.objection(five_nodes, 1).has_value(), row.is_avoided) << row.failed << " " << row.passed;
    EXPECT_FALSE(filter.objection(three_nodes, 1));
  }
}

TEST(FeatureFilter, FindsEachCauseAndClearsTheFeaturesThatAccompanyIt) {
  FeatureFilter filter;
  observe_runs(filter, {{"io-error"}, {"slow-disk"}}, 20, 0);
  observe_runs(filter, {{"io-error"}}, 3, 0);
  observe_runs(filter, {{"slow-disk"}}, 0, 3);
  observe_runs(filter, {{"clock"}}, 5, 0);
  for (const char* harmless : {"kill", "pause"}) observe_runs(filter, {{harmless}}, 0, 10);
  EXPECT_EQ(filter.objection({{"io-error"}}, 1).value().reason,
            "23 of 23 failed, most often with exits/abort, compared with 5 of 28 other runs");
  EXPECT_TRUE(filter.objection({{"clock"}}, 1));
  EXPECT_FALSE(filter.objection({{"slow-disk"}}, 1));
}

}  // namespace
}  // namespace ordeal::harness
