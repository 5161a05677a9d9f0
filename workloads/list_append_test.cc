#include "workloads/list_append.h"

#include <gtest/gtest.h>

#include "checker/transactions/transaction_check.h"
#include "workloads/testing/played.h"
#include "workloads/testing/played_transactions.h"

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::List;
using checker::Nil;
using checker::Value;

checker::Verdict list_append_verdict(Mistake mistake) {
  checker::TransactionCheck check;
  play_transactions(*ListAppendSpec{.keys = 3}.generator(7), mistake, check);
  return check.finding({}).verdict;
}

TEST(ListAppendWorkload, FindsTransactionsByHalfAndLostAppends) {
  EXPECT_EQ(list_append_verdict(Mistake::none), checker::Verdict::valid);
  EXPECT_EQ(list_append_verdict(Mistake::sets_half), checker::Verdict::invalid);
  EXPECT_EQ(list_append_verdict(Mistake::ignores_change), checker::Verdict::invalid);
}

TEST(ListAppendWorkload, ReadsAllListsAndSetsThemIfNoneHasChanged) {
  const Operation both = ListAppendSpec::examples()[2].operation;  // reads 5, appends 1 to 4, reads 4
  const auto seen = [](Value five, Value four) {
    return Outcome{EventType::ok, List{List{"r", "list-5", std::move(five)}, List{"r", "list-4", std::move(four)}}, ""};
  };
  const Outcome done{EventType::ok, Nil{}, ""}, other{EventType::fail, Nil{}, "mismatch"},
      unknown{EventType::info, Nil{}, "timeout"};
  const std::pair<std::vector<Outcome>, std::string> cases[] = {
      {{}, R"(txn [["r", "list-5", nil], ["r", "list-4", nil]])"},
      {{seen(31, 2)}, R"(cas-all [["list-5", 31, 31], ["list-4", 2, 21]])"},
      {{seen(Nil{}, Nil{})}, R"(cas-all [["list-5", nil, 0], ["list-4", nil, 1]])"},
      {{seen(0, 2), done}, R"(ok [["r", "list-5", []], ["append", "list-4", 1], ["r", "list-4", [2, 1]]])"},
      {{seen(31, 2), other}, R"(txn [["r", "list-5", nil], ["r", "list-4", nil]])"},
      {{seen(31, 2), unknown}, "info timeout"},
      {{unknown}, "fail timeout"},
      {{seen(31, 123456789)}, "fail no-list"},
  };
  for (const auto& [answers, expected] : cases) EXPECT_EQ(text(both.steps(both, answers)), expected);
}

}  // namespace
}  // namespace ordeal::workloads
