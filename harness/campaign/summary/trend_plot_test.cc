#include "harness/campaign/summary/trend_plot.h"

#include <gtest/gtest.h>

#include "harness/report/testing/text_parts.h"

namespace ordeal::harness {
namespace {

TrendRow trend_row(const char* day, const char* build, int failed, int inconclusive = 0) {
  return {.night = day, .build = build, .runs = 10, .failed = failed, .silent = inconclusive};
}

TEST(TrendPlot, ShowsTheShareOfConclusiveRunsThatFailedWithTheNewestOnTheRight) {
  const std::string plot =
      trend_plot({trend_row("2026-12-24", "main", 4, 2), trend_row("2026-12-23", "main", 0)}).str();
  EXPECT_TRUE(contains(plot, "main, 2026-12-24: 50.0%")) << plot;
  EXPECT_TRUE(contains(plot, "M336 28L48 138")) << plot;
}

TEST(TrendPlot, NeedsTwoConclusiveCampaignsAndEscapesBuilds) {
  EXPECT_EQ(trend_plot({}).str(), "");
  EXPECT_EQ(trend_plot({trend_row("1", "main", 0), trend_row("1", "mine", 0)}).str(), "");
  EXPECT_EQ(trend_plot({trend_row("2", "main", 0, 10), trend_row("1", "main", 0)}).str(), "");
  const std::string plot = trend_plot({trend_row("2", "<b>", 0), trend_row("1", "<b>", 0)}).str();
  EXPECT_TRUE(contains(plot, "&lt;b&gt;"));
  EXPECT_FALSE(contains(plot, "<b>"));
}

}  // namespace
}  // namespace ordeal::harness
