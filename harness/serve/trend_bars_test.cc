#include "harness/serve/trend_bars.h"

#include <gtest/gtest.h>

#include "harness/report/testing/text_parts.h"

namespace ordeal::harness {
namespace {

TrendRow night(const char* day, const char* build, int failed, double ok_per_second) {
  return {.night = day, .build = build, .runs = 10, .failed = failed, .ok_per_second = ok_per_second};
}

TEST(TrendBars, StandForNightsTheNewestOnTheRight) {
  const std::string bars =
      trend_bars({night("2026-12-24T", "main", 5, 100), night("2026-12-23T", "main", 0, 400)}).str();
  const std::size_t before = bars.find("height:0%;background:var(--red)\" title=\"2026-12-23: 0 of 10"),
                    last = bars.find("height:100%;background:var(--red)\" title=\"2026-12-24: 5 of 10");
  EXPECT_LT(before, last) << bars;
  EXPECT_NE(last, std::string::npos) << bars;
  EXPECT_TRUE(contains(bars, "height:25%;background:var(--green)")) << bars;
}

TEST(TrendBars, NeedTwoNightsAndEscapeBuilds) {
  EXPECT_EQ(trend_bars({}).str(), "");
  EXPECT_EQ(trend_bars({night("1", "main", 0, 1), night("1", "mine", 0, 1)}).str(), "");
  EXPECT_TRUE(contains(trend_bars({night("2", "<b>", 0, 0), night("1", "<b>", 0, 0)}).str(), "<td>&lt;b&gt;</td>"));
}

}  // namespace
}  // namespace ordeal::harness
