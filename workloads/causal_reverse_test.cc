#include "workloads/causal_reverse.h"

#include <gmock/gmock.h>

#include "checker/causal_reverse/causal_reverse_check.h"
#include "workloads/testing/played_transactions.h"

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::List;
using checker::Nil;

checker::Finding causal_reverse_finding(Mistake mistake) {
  checker::CausalReverseCheck check;
  play_transactions(*CausalReverseSpec{}.generator(7), mistake, check);
  return check.finding({});
}

TEST(CausalReverseWorkload, FindsAWriteThatWasSeenWithoutAnEarlierOne) {
  EXPECT_EQ(causal_reverse_finding(Mistake::none).verdict, checker::Verdict::valid);
  const checker::Finding reversed = causal_reverse_finding(Mistake::misses_last_but_one);
  EXPECT_EQ(reversed.verdict, checker::Verdict::invalid);
  EXPECT_THAT(reversed.summary, testing::HasSubstr("causal reverse: a read returned"));
}

TEST(CausalReverseWorkload, ReadsAllElementsOfATableInOneTransaction) {
  const auto generator = CausalReverseSpec{.elements_per_table = 3}.generator(1);
  for (int i = 0; i < 20; ++i) generator->next(1);
  const Operation read = generator->final_reads().back();  // the oldest table
  EXPECT_EQ(read.key, "0");
  const Operation request = std::get<Operation>(read.steps(read, {}));
  EXPECT_EQ(request.f, "txn");
  EXPECT_EQ(to_string(request.value), R"([["r", "0.1", nil], ["r", "0.2", nil], ["r", "0.3", nil]])");
  const List seen{List{"r", "0.1", 1}, List{"r", "0.2", Nil{}}, List{"r", "0.3", 3}};
  EXPECT_EQ(std::get<Outcome>(read.steps(read, {{EventType::ok, seen, ""}})), (Outcome{EventType::ok, List{1, 3}, ""}));
  EXPECT_EQ(std::get<Outcome>(read.steps(read, {{EventType::info, Nil{}, "timeout"}})).type, EventType::fail);
}

}  // namespace
}  // namespace ordeal::workloads
