#include "checker/transactions/judge_transactions.h"

#include <gmock/gmock.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checker/history.h"
#include "checker/transactions/testing/short_transactions.h"
#include "checker/transactions/transaction_events.h"

namespace ordeal::checker {
namespace {

constexpr EventType fail = EventType::fail, info = EventType::info;

TransactionJudgement check_transactions_of(const History& history, const TransactionOptions& options = {}) {
  TransactionEvents events;
  for (const Event& event : history) events.observe(event);
  return judge_transactions(events.finish(), options).judgement;
}

// The names of the anomalies that were found, such as "G1a" or "internal".
std::set<std::string> names(const TransactionJudgement& judgement) {
  std::set<std::string> found;
  for (std::size_t i = 0; i < anomalies; ++i) {
    if (judgement.anomalies.test(i)) found.emplace(to_string(static_cast<Anomaly>(i)));
  }
  return found;
}

// The strongest of the four best known consistency models that still holds.
std::string still_holds(const TransactionJudgement& judgement) {
  std::string strongest = "nothing";
  for (const Consistency model :
       {Consistency::read_uncommitted, Consistency::read_committed, Consistency::snapshot_isolation,
        Consistency::serializable, Consistency::strict_serializable}) {
    if (!judgement.broken.test(static_cast<std::size_t>(model))) strongest = to_string(model);
  }
  return strongest;
}

struct TransactionsCase {
  std::string about;
  History history;
  std::string holds;
  std::string anomaly;  // must be among the anomalies that are found; empty: none is found
};

void expect_each(const std::vector<TransactionsCase>& cases, const TransactionOptions& options = {}) {
  for (const TransactionsCase& one : cases) {
    SCOPED_TRACE(one.about);
    const TransactionJudgement judgement = check_transactions_of(one.history, options);
    const std::set<std::string> found = names(judgement);
    EXPECT_EQ(still_holds(judgement), one.holds);
    EXPECT_TRUE(judgement.undecided.none());
    if (one.anomaly.empty()) {
      EXPECT_EQ(found, std::set<std::string>());
    } else {
      EXPECT_TRUE(found.contains(one.anomaly)) << testing::PrintToString(found);
    }
  }
}

TEST(TransactionsOnLists, AreHeldAgainstEachPromise) {
  expect_each({
      {"nothing", {}, "strict-serializable", ""},
      {"one after the other", one_by_one({"ax1", "rx[1] ax2", "rx[1 2]"}), "strict-serializable", ""},
      {"a write cycle", at_once({"ax1 ay1", "ax2 ay2", "rx[1 2] ry[2 1]"}), "nothing", "G0"},
      {"each saw the other", at_once({"ax1 ry[1]", "ay1 rx[1]"}), "read-uncommitted", "G1c"},
      {"a part of a transaction was missed", at_once({"ax1 ay1", "rx[1] ry[]"}), "read-committed", "G-single-item"},
      {"two saw two writes in different orders", at_once({"ax1", "ay1", "rx[1] ry[]", "ry[1] rx[]"}), "read-committed",
       "G-nonadjacent-item"},
      {"each missed the other", at_once({"ax1 ry[]", "ay1 rx[]"}), "snapshot-isolation", "G2-item"},
      {"a read from the past", one_by_one({"ax1", "ax2", "rx[1]", "rx[1 2]"}), "serializable",
       "G-single-item-realtime"},
      {"two replaced what both had read", at_once({"rx[] ax1", "rx[] ax2"}), "read-committed", "lost-update"},
      {"many did", at_once({"rx[] ax1", "rx[] ax2", "rx[] ax3", "rx[] ax4", "rx[] ax5", "rx[]", "rx[]"}),
       "read-committed", "lost-update"},
      {"an unread append that others overlap", at_once({"ax1 ry[]", "ax2 ay1"}), "strict-serializable", ""},
      {"write skew of three", at_once({"ax1 ry[]", "ay1 rz[]", "az1 rx[]"}), "snapshot-isolation", "G2-item"},
      {"two write one list and miss each other elsewhere", at_once({"ax1 ay1 rz[]", "ax2 az1 ry[]"}), "read-committed",
       "no-snapshot-order"},
      {"own appends", at_once({"ax1 rx[1] ax2 rx[1 2]"}), "strict-serializable", ""},
      {"an own append is missing", at_once({"ax1 rx[]"}), "read-committed", "internal"},
      {"a second read saw more", at_once({"rx[] rx[1]", "ax1"}), "read-committed", "internal"},
      {"an append was read before it was made", at_once({"rx[1] ax1"}), "read-uncommitted", "future-read"},
      {"two appends of one transaction changed places", one_by_one({"ax1 ax2", "ax3", "rx[2 1 3]"}), "read-uncommitted",
       "reordered-appends"},
      {"only the second of them is there", one_by_one({"ax1 ax2", "rx[2]"}), "read-uncommitted", "reordered-appends"},
      {"an element twice", at_once({"ax1", "ax2", "rx[1 2 1]"}), "nothing", "duplicate-elements"},
      {"an element of nobody", at_once({"ax1", "rx[9]"}), "nothing", "garbage-read"},
      {"two orders", at_once({"ax1", "ax2", "ax3", "rx[1 3]", "rx[1 2 3]"}), "read-uncommitted", "incompatible-order"},
      {"only the last append of a transaction may be seen", at_once({"ax1 ax2", "rx[1]"}), "read-uncommitted", "G1b"},
  });
}

TEST(TransactionsOnRegisters, AreHeldAgainstEachPromise) {
  expect_each({
      {"one after the other", one_by_one({"wx1", "rx1 wx2", "rx2"}), "strict-serializable", ""},
      {"each saw the other", at_once({"wx1 ry1", "wy1 rx1"}), "read-uncommitted", "G1c"},
      {"a part of a transaction was missed", at_once({"wx1 wy1", "rx1 ry-"}), "read-committed", "G-single-item"},
      {"two saw two writes in different orders", at_once({"wx1", "wy1", "rx1 ry-", "ry1 rx-"}), "read-committed",
       "G-nonadjacent-item"},
      {"whichever of two values came first, one read is wrong", at_once({"wx1 wy1", "wx2 wy2", "rx1 ry2", "rx2 ry1"}),
       "read-committed", "no-snapshot-order"},
      {"a read from the past", one_by_one({"wx1", "wx2", "rx1"}), "serializable", "G-single-item-realtime"},
      {"it began with 7", one_by_one({"rx7", "wx1", "rx1"}), "strict-serializable", ""},
      {"7 was not there any more", one_by_one({"wx1", "rx7"}), "serializable", "G-single-item-realtime"},
      {"7 and nil cannot both have been there", at_once({"rx-", "rx7", "wx1"}), "nothing", "garbage-read"},
      {"nobody recorded who wrote", at_once({"rx1 ry-", "ry1 rx-"}), "read-committed", "G-nonadjacent-item"},
      {"an own write is missing", at_once({"wx1 rx-"}), "read-committed", "internal"},
      {"a value that was replaced at once", at_once({"wx1 wx2", "rx1"}), "read-uncommitted", "G1b"},
      {"a write was read before it was made", at_once({"rx1 wx1"}), "read-uncommitted", "future-read"},
      {"the last of two was", at_once({"rx2 wx1 wx2"}), "read-uncommitted", "future-read"},
  });
}

TEST(Transactions, ThatFailedNeverTookEffectAndThoseOfUnknownFateMayHave) {
  const auto with = [](const std::string& other, EventType outcome, const std::vector<std::string>& ok) {
    std::vector<ShortTransaction> all{{.accesses = other, .outcome = outcome}};
    for (const std::string& accesses : ok) all.push_back({.accesses = accesses});
    return history_of(all);
  };
  expect_each({
      {"failed and unseen", with("ax1", fail, {"rx[]"}), "strict-serializable", ""},
      {"failed and seen", with("ax1", fail, {"rx[1]"}), "read-uncommitted", "G1a"},
      {"failed and built upon", with("ax1", fail, {"ax2", "rx[1 2]"}), "read-uncommitted", "dirty-update"},
      {"a register's failed write", with("wx1", fail, {"rx1"}), "read-uncommitted", "G1a"},
      {"unknown and unseen", with("ax1 ay1", info, {"rx[] ry[]"}), "strict-serializable", ""},
      {"unknown and seen", with("ax1", info, {"rx[1]"}), "strict-serializable", ""},
      {"unknown, and seen by half", with("ax1 ay1", info, {"rx[1] ry[]"}), "read-committed", "G-single-item"},
      {"the same of registers", with("wx1 wy1", info, {"rx1 ry-"}), "read-committed", "G-single-item"},
  });
  // A call without any completion counts like one that ended as info.
  History history = with("ax1", info, {"rx[1]"});
  std::erase_if(history, [](const Event& event) { return event.type == info; });
  EXPECT_EQ(still_holds(check_transactions_of(history)), "strict-serializable");
}

TEST(Transactions, OfOneSessionAreHeldAgainstPromisesToSessions) {
  const TransactionJudgement judgement =
      check_transactions_of(history_of({{.accesses = "ax1", .called = 0, .returned = 1, .process = 1},
                                        {.accesses = "rx[]", .called = 2, .returned = 3, .process = 1},
                                        {.accesses = "rx[1]", .called = 4, .returned = 5}}));
  EXPECT_TRUE(names(judgement).contains("G-single-item-process"));
  EXPECT_TRUE(judgement.broken.test(static_cast<std::size_t>(Consistency::strong_session_snapshot_isolation)));
  EXPECT_FALSE(judgement.broken.test(static_cast<std::size_t>(Consistency::serializable)));
}

TEST(ClaimsAboutRegisters, OrderValuesUnderWeakPromisesToo) {
  // 1 is overwritten by 2 and seen again.
  const History again = one_by_one({"wx1", "wx2", "rx2", "rx1"});
  EXPECT_EQ(still_holds(check_transactions_of(again)), "serializable");
  EXPECT_EQ(still_holds(check_transactions_of(again, {.claims = {.linearizable_keys = true}})), "nothing");
  // Only the object whose reads contradict each other loses its order.
  const History two = history_of({{.accesses = "wx1 wy1 wz1", .called = 0, .returned = 1},
                                  {.accesses = "wx2 wy2 wz2", .called = 2, .returned = 9},
                                  {.accesses = "rx2", .called = 3, .returned = 4},
                                  {.accesses = "rx1", .called = 5, .returned = 6},
                                  {.accesses = "ry2 rz1", .called = 5, .returned = 6}});
  const TransactionJudgement judgement = check_transactions_of(two, {.claims = {.linearizable_keys = true}});
  EXPECT_TRUE(names(judgement).contains("cyclic-versions"));
  EXPECT_TRUE(names(judgement).contains("G-single-item"));
  // The order as the database tells it: the transaction of event 1 took effect before that of event 0.
  const History given = at_once({"wx1 wy1", "wx2", "rx2 ry1"});
  EXPECT_EQ(still_holds(check_transactions_of(given)), "strict-serializable");
  EXPECT_EQ(still_holds(check_transactions_of(given, {.claims = {.given = {{0, 2}, {1, 1}}}})), "read-committed");
}

TEST(ClaimsAboutRegisters, RaiseNoAlarmAboutTransactionsThatOverlap) {
  const History history = history_of({{.accesses = "wx1", .called = 0, .returned = 5},
                                      {.accesses = "wx2", .called = 1, .returned = 6},
                                      {.accesses = "rx1", .called = 2, .returned = 7},
                                      {.accesses = "rx2", .called = 3, .returned = 8}});
  EXPECT_EQ(names(check_transactions_of(history, {.claims = {.sequential_keys = true, .linearizable_keys = true}})),
            std::set<std::string>());
}

TEST(Transactions, ThatCannotBeUnderstoodAreRefusedWithThePlace) {
  const auto expect_refused = [](const History& history, const std::string& words) {
    EXPECT_THAT([&] { check_transactions_of(history); },
                testing::ThrowsMessage<MalformedHistory>(testing::HasSubstr(words)));
  };
  expect_refused(at_once({"ax1", "ax1", "rx[1]"}), "unique");
  expect_refused(at_once({"wx1", "wx1"}), "unique");
  expect_refused(at_once({"ax1", "wx2"}), "a register or a list");
  expect_refused(at_once({"ax1", "rx1"}), "must be a list");
  History history = at_once({"ax1"});
  history[1].value = 7;
  expect_refused(history, "must be a list of");
  for (const Value& answer : {Value(List{Value(List{"append", "x", 2})}), Value(List{})}) {
    SCOPED_TRACE(to_string(answer));
    history[1].value = answer;
    expect_refused(history, "a completion must repeat the invocation's reads and writes");
  }
}

}  // namespace
}  // namespace ordeal::checker
