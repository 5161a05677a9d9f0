#include "harness/verdict/diagnosis/causality.h"

#include <gmock/gmock.h>

namespace ordeal::harness {
namespace {

using testing::HasSubstr;

TEST(CausalityCurve, IsBisectedToTheEventAfterWhichBranchesFail) {
  constexpr std::int64_t second = 1'000'000'000;
  std::vector<RunEvent> events;
  for (int number = 1; number < 60; ++number)
    events.push_back({number * second, number * second + 5'000'000, "event " + std::to_string(number)});
  const std::pair<std::int64_t, const char*> cases[] = {{1 * second, "In between, event 1."},
                                                        {37 * second + 1'000'000, "In between, event 37."},
                                                        {59 * second, "In between, event 59."},
                                                        {20 * second + 405'000'000, "ms after event 20."}};
  for (const auto& [decisive, expected] : cases) {
    CausalityCurve curve{{0, {0, 5}}, {60 * second, {5, 5}}};
    while (const auto moment = next_moment(curve, events)) {
      curve.insert(std::ranges::lower_bound(curve, *moment, {}, &CurvePoint::time_ns),
                   {*moment, {*moment < decisive ? 0 : 5, 5}});
      ASSERT_LT(curve.size(), 21U);
    }
    EXPECT_THAT(curve_text(curve, events), HasSubstr(expected));
  }
}

TEST(CausalityCurve, BlamesNoEventWithoutAClearRise) {
  const std::vector<RunEvent> events{{15, 15, "the kill"}};
  EXPECT_THAT(curve_text({{0, {9, 10}}, {30, {10, 10}}}, events), HasSubstr("needs no fault"));
  EXPECT_THAT(curve_text({{0, {1, 10}}, {10, {4, 10}}, {20, {7, 10}}, {30, {10, 10}}}, events),
              HasSubstr("No single moment"));
}

TEST(Repeatability, IsClaimedOnlyIfEveryReplayAgreed) {
  EXPECT_EQ(repeatability_text({}), "");
  EXPECT_THAT(repeatability_text({.identical_replays = 1}), HasSubstr("is exactly repeatable"));
  EXPECT_THAT(repeatability_text({.identical_replays = 9, .divergence = "event 3"}),
              HasSubstr("is not exactly repeatable"));
  EXPECT_EQ(repeatability_text(causality_from_json("{\"identical_replays\":1")), "");
}

}  // namespace
}  // namespace ordeal::harness
