#include "workloads/monotonic.h"

#include <gmock/gmock.h>

#include "checker/monotonic/monotonic_check.h"
#include "workloads/testing/played.h"
#include "workloads/testing/played_transactions.h"

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::List;
using checker::Nil;
using checker::Value;

checker::Finding monotonic_finding(Mistake mistake) {
  checker::MonotonicCheck check;
  play_transactions(*MonotonicSpec{.keys = 1}.generator(7), mistake, check);
  return check.finding({});
}

TEST(MonotonicWorkload, FindsNumbersThatFallOrAreGivenTwice) {
  EXPECT_EQ(monotonic_finding(Mistake::none).verdict, checker::Verdict::valid);
  EXPECT_EQ(monotonic_finding(Mistake::ignores_change).verdict, checker::Verdict::invalid);
  EXPECT_EQ(monotonic_finding(Mistake::misses_last_but_one).verdict, checker::Verdict::invalid);
}

TEST(MonotonicWorkload, TakesTheNextNumberOnlyIfNoTableHasChanged) {
  const auto generator = MonotonicSpec{.read_share = 0}.generator(1);
  Operation inc = generator->next(1);
  while (*inc.value.find("table") != Value(1)) inc = generator->next(1);
  const auto step = [&](const std::vector<Outcome>& answers) { return text(inc.steps(inc, answers)); };
  const Outcome read{EventType::ok, List{List{"r", "0.0", 6}, List{"r", "0.1", Nil{}}}, ""};
  EXPECT_THAT(step({}), testing::StartsWith("txn [[\"r\""));
  EXPECT_EQ(step({read}), R"(cas-all [["0.0", 6, 6], ["0.1", nil, 7]])");
  EXPECT_EQ(step({read, {EventType::ok, Nil{}, ""}}), "ok 7");
  EXPECT_THAT(step({read, {EventType::fail, Nil{}, "mismatch"}}), testing::StartsWith("txn"));
  EXPECT_EQ(step({read, {EventType::info, Nil{}, "timeout"}}), "info timeout");
  EXPECT_EQ(step({{EventType::info, Nil{}, "timeout"}}), "fail timeout");
}

}  // namespace
}  // namespace ordeal::workloads
