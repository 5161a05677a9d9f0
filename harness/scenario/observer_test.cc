#include "harness/scenario/observer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

TEST(StatusFields, AreTheScalarsOfTheAnswer) {
  const auto fields = status_fields(R"({"term":3,"role":"leader","voter":true,"leader":null,"members":[1]})");
  ASSERT_TRUE(fields);
  const std::map<std::string, Quantity> expected{
      {"term", std::int64_t{3}}, {"role", "leader"}, {"voter", "true"}, {"leader", "null"}};
  EXPECT_EQ(*fields, expected);
  EXPECT_EQ(status_fields("no json"), std::nullopt);
}

TEST(MetricSums, AddTheSamplesOfOneName) {
  const auto sums =
      metric_sums("# HELP sent Messages.\nsent{peer=\"2\"} 4\nsent{peer=\"a } b\"} 5.5\nterm 7\nbad\nnan NaN\n");
  const std::map<std::string, std::int64_t> expected{{"sent", 9}, {"term", 7}};
  EXPECT_EQ(sums, expected);
}

}  // namespace
}  // namespace ordeal::harness
