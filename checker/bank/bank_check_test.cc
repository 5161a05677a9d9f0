#include "checker/bank/bank_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "checker/testing/judged.h"
#include "checker/testing/small_histories.h"

namespace ordeal::checker {
namespace {

using testing::HasSubstr;
using Balances = std::array<std::int64_t, 3>;

History reads_of(const std::vector<Value>& answers) {
  History history;
  for (const Value& answer : answers) {
    history.push_back({.index = history.size(), .type = EventType::invoke, .f = "read"});
    history.push_back({.index = history.size(), .type = EventType::ok, .f = "read", .value = answer});
  }
  return history;
}

Finding finding_of(const History& history, const BankRules& rules = {}) {
  return judged(BankCheck(rules), history);
}

Value held(std::int64_t a, std::int64_t b) {
  return Map{{"a", a}, {"b", b}};
}

TEST(Bank, IsHeldAgainstItsTotal) {
  struct Case {
    std::string about;
    std::vector<Value> reads;
    BankRules rules;
    Verdict verdict;
    std::string says;
  };
  const Case cases[] = {
      {"no read", {}, {}, Verdict::not_exercised, "no read of the balances succeeded"},
      {"money moved", {held(10, 5), held(3, 12)}, {}, Verdict::valid, "the total of 2 accounts is 15 in 2 reads"},
      {"money came from nowhere", {held(10, 5), held(10, 10)}, {}, Verdict::invalid, "sum to 20 instead of 15"},
      {"the total was said", {held(10, 5)}, {.total = 20}, Verdict::invalid, "sum to 15 instead of 20"},
      {"a debt", {held(16, -1)}, {}, Verdict::invalid, "account b has a balance of -1"},
      {"an allowed debt", {held(16, -1)}, {.may_be_negative = true}, Verdict::valid, "is 15"},
      {"an account more",
       {held(1, 2), Map{{"a", 1}, {"b", 2}, {"c", 0}}},
       {},
       Verdict::invalid,
       "a read returned account c"},
      {"an account that was not named",
       {held(1, 2)},
       {.accounts = {"a"}},
       Verdict::invalid,
       "a read returned account b"},
      {"balances in a row", {List{10, 5}, List{5, 5}}, {}, Verdict::invalid, "sum to 10"},
      {"no number", {Map{{"a", Nil()}}}, {}, Verdict::invalid, "not an integer"},
  };
  for (const Case& one : cases) {
    SCOPED_TRACE(one.about);
    expect_finding(finding_of(reads_of(one.reads), one.rules), one.verdict, one.says);
  }
}

TEST(Bank, NamesEachAnomalyOnce) {
  BankCheck check;
  for (const Event& event : reads_of({held(10, 5), held(16, -1), held(17, -2), held(18, -2)})) check.observe(event);
  EXPECT_THAT(check.anomalies(), testing::ElementsAre(testing::Field(&NamedViolation::anomaly, "negative balance"),
                                                      testing::Field(&NamedViolation::anomaly, "wrong total")));
}

TEST(Bank, SaysWhatItTookFromTheFirstRead) {
  const Finding finding = finding_of(reads_of({held(10, 5), held(10, 10)}));
  EXPECT_THAT(finding.summary, HasSubstr("instead of 15; the expected total comes from the first read, at event 1"));
  EXPECT_THAT(finding_of(reads_of({held(10, 5)}), {.total = 15, .accounts = {"a", "b"}}).summary,
              testing::Not(HasSubstr("first read")));
  EXPECT_EQ(finding.witness->operations.size(), 4U);
}

// The slow twin: whether any transfers that leave no debt lead from one state of the accounts to the other.
bool transfers_lead_to(const Balances& wanted, const Balances& from, std::set<Balances>& seen) {
  if (from == wanted) return true;
  if (!seen.insert(from).second) return false;
  for (std::size_t payer = 0; payer < from.size(); ++payer) {
    for (std::size_t payee = 0; payee < from.size(); ++payee) {
      Balances next = from;
      --next[payer];
      ++next[payee];
      if (from[payer] > 0 && transfers_lead_to(wanted, next, seen)) return true;
    }
  }
  return false;
}

TEST(Bank, AcceptsExactlyTheReadsThatTransfersCanExplain) {
  std::mt19937 random(4);
  const Balances begin{2, 1, 1};
  const int rounds = small_histories(20'000);
  int broken = 0;
  for (int round = 0; round < rounds; ++round) {
    std::vector<Value> reads;
    bool is_explained = true;
    Balances read = begin;
    for (int left = 3; left > 0; --left) {
      if (random() % 8 != 0) --read[random() % 3];
      if (random() % 8 != 0) ++read[random() % 3];
      std::set<Balances> seen;
      is_explained = is_explained && transfers_lead_to(read, begin, seen);
      reads.emplace_back(List(read.begin(), read.end()));
    }
    BankCheck check;
    check.begin_with(List(begin.begin(), begin.end()));
    broken += is_explained ? 0 : 1;
    ASSERT_EQ(judged(check, reads_of(reads)).verdict == Verdict::valid, is_explained) << "round " << round;
  }
  EXPECT_GT(broken, rounds / 10);
  EXPECT_LT(broken, rounds * 9 / 10);
}

}  // namespace
}  // namespace ordeal::checker
