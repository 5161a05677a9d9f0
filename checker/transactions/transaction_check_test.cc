#include "checker/transactions/transaction_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checker/pipeline/check.h"
#include "checker/transactions/cycle_proof.h"
#include "checker/transactions/testing/short_transactions.h"

namespace ordeal::checker {
namespace {

using testing::HasSubstr;

Finding finding_of(const History& history, Consistency promised = Consistency::strict_serializable) {
  TransactionCheck check({.model = promised});
  for (const Event& event : history) check.observe(event);
  check.finding({});  // the reader of a file asks this first, to learn which events to fetch
  return check.finding(history);
}

TEST(TransactionCheck, SaysInWordsWhyNobodyCanHaveBeenFirst) {
  const Finding finding = finding_of(at_once({"ax1 ay1", "rx[1] ry[]"}));
  EXPECT_EQ(finding.verdict, Verdict::invalid);
  EXPECT_THAT(finding.summary, HasSubstr("not strict-serializable: G-single-item (read skew"));
  EXPECT_THAT(finding.summary, HasSubstr("still satisfied: strong-read-committed"));
  ASSERT_TRUE(finding.witness);
  EXPECT_THAT(finding.witness->explanation,
              HasSubstr("T1 must come before T2, because T2 read 1 from x, which T1 appended."));
  EXPECT_THAT(finding.witness->explanation,
              HasSubstr("T2 must come before T1, because T2 read y without 1, which T1 appended."));
  EXPECT_THAT(finding.witness->explanation, HasSubstr("process 100's txn (events 0 to 2)"));
  EXPECT_EQ(finding.witness->operations.size(), 4U);
  EXPECT_EQ(finding.witness->confirmed, true);
}

TEST(TransactionCheck, HoldsTheHistoryAgainstWhatWasPromised) {
  const History skew = at_once({"ax1 ry[]", "ay1 rx[]"});
  EXPECT_EQ(finding_of(skew).verdict, Verdict::invalid);
  const Finding finding = finding_of(skew, Consistency::snapshot_isolation);
  EXPECT_EQ(finding.verdict, Verdict::valid);
  EXPECT_THAT(finding.summary, HasSubstr("snapshot-isolation: 2 transactions on 2 objects"));
  EXPECT_THAT(finding.summary, HasSubstr("strongest satisfied: strong-snapshot-isolation, because of G2-item"));
  ASSERT_FALSE(finding.details.empty());
  EXPECT_THAT(finding.details.front(), HasSubstr("G2-item"));
}

TEST(TransactionCheck, NamesEachClassOfAnomalyThatBreaksThePromise) {
  using enum Consistency;
  const struct {
    History history;
    Consistency promised;
    std::vector<std::string> names;
  } cases[] = {
      {at_once({"ax1 ry[]", "ay1 rx[]"}), strict_serializable, {"write skew"}},
      {at_once({"ax1 ry[]", "ay1 rx[]"}), snapshot_isolation, {}},
      {at_once({"ax1 ry[]", "ay1 rx[]", "rz[7]"}), strict_serializable, {"unknown value", "write skew"}},
      {at_once({"ax1 ry[]", "ay1 rx[]", "rz[7]"}), snapshot_isolation, {"unknown value"}},
      {at_once({"ax1 ay1", "rx[1] ry[]"}), strict_serializable, {"read skew"}},
      {one_by_one({"ax1", "rx[]", "rx[1]"}), strict_serializable, {"missed write"}},
  };
  for (const auto& one : cases) {
    TransactionCheck check({.model = one.promised});
    for (const Event& event : one.history) check.observe(event);
    const Finding finding = check.finding(one.history);
    std::vector<std::string> names;
    for (const NamedViolation& violation : check.anomalies()) names.push_back(violation.anomaly);
    EXPECT_EQ(names, one.names) << finding.summary;
  }
}

TEST(TransactionCheck, OfARunTakesNoUnwrittenValueForTheInitialOne) {
  const History history = one_by_one({"rx7", "wx1", "rx1"});
  EXPECT_EQ(finding_of(history).verdict, Verdict::valid);
  const std::unique_ptr<EventCheck> check = run_check("txn").event_check();
  for (const Event& event : history) check->observe(event);
  EXPECT_THAT(check->finding(history).summary, HasSubstr("garbage-read"));
}

TEST(TransactionCheck, NamesWhoShowsThatOneValueReplacedAnother) {
  const Finding finding = finding_of(one_by_one({"wx1", "rx1", "wx2", "rx1"}));
  EXPECT_EQ(finding.verdict, Verdict::invalid);
  ASSERT_TRUE(finding.witness);
  EXPECT_THAT(finding.witness->explanation, HasSubstr("replaced with 2 later"));
  EXPECT_THAT(finding.witness->explanation, HasSubstr("completed before"));
  EXPECT_EQ(finding.witness->confirmed, true);
}

TEST(TransactionCheck, ShowsTransactionsThatNoOrderExplains) {
  const Finding finding = finding_of(at_once({"wx1 wy1 rz-", "wx2 wz1 ry-", "wq1"}), Consistency::snapshot_isolation);
  EXPECT_EQ(finding.verdict, Verdict::invalid);
  ASSERT_TRUE(finding.witness);
  EXPECT_THAT(finding.witness->explanation, HasSubstr("Every possible order of the writes"));
  EXPECT_LE(finding.witness->operations.size(), 4U);
}

TEST(TransactionCheck, NamesWhoReadAListThatCannotBe) {
  const struct {
    History history;
    const char* words;
    std::size_t events;
  } cases[] = {
      {at_once({"ax1", "ax2", "ax3", "rx[1 2 3]", "rx[1 3]"}),
       "T1 read x with the prefix [1, 3], but T2 read it with the prefix [1, 2]", 4},
      {at_once({"ax1", "ax2", "rx[1]", "rx[1 2 1]"}), "T1 read x with 1 in it twice", 2},
  };
  for (const auto& one : cases) {
    const Witness witness = finding_of(one.history).witness.value();
    EXPECT_THAT(witness.explanation, HasSubstr(one.words));
    EXPECT_EQ(witness.operations.size(), one.events);
  }
}

TEST(TransactionCheck, SaysWhoHadSeenTheWriteThatItMissed) {
  const Finding finding = finding_of(at_once({"wx1", "rx1 wx2 wy1", "ry1 wz1", "rz1 rx1"}), Consistency::causal);
  EXPECT_THAT(finding.summary, HasSubstr("not causal: causality-violation"));
  EXPECT_THAT(finding.summary, HasSubstr("strong-session-read-atomic"));
  ASSERT_TRUE(finding.witness);
  EXPECT_THAT(finding.witness->explanation,
              HasSubstr("T3 read T1's 1 from x and not T2's 2, although it had observed T2: T4 read 1 from y, which T2 "
                        "wrote; T3 read 1 from z, which T4 wrote."));
  EXPECT_EQ(finding.witness->confirmed, true);
}

TEST(TransactionCheck, CallsNoPromiseKeptThatItDoesNotCheck) {
  const History fork = at_once({"ax1", "ay1", "rx[1] ry[]", "ry[1] rx[]"});
  EXPECT_EQ(finding_of(fork, Consistency::causal).verdict, Verdict::valid);
  EXPECT_EQ(finding_of(fork, Consistency::monotonic_atomic_view).verdict, Verdict::valid) << "causal implies it";
  EXPECT_EQ(finding_of(fork, Consistency::prefix).verdict, Verdict::unknown);
  EXPECT_EQ(finding_of(at_once({"ax1 ay1", "rx[1] ry[]"}), Consistency::read_atomic).verdict, Verdict::invalid);
}

TEST(CycleProof, TakesNothingThatTheEventsDoNotShow) {
  const History events = at_once({"ax1 ay1", "rx[1] ry[]"});  // calls 0 and 1
  using enum Dependency;
  EXPECT_FALSE(unproven(events, {{.from = 0, .to = 1, .why = wr}, {.from = 1, .to = 0, .why = rw}}));
  EXPECT_TRUE(unproven(events, {{.from = 1, .to = 0, .why = wr}}));
  EXPECT_TRUE(unproven(events, {{.from = 0, .to = 1, .why = rw}}));
  EXPECT_TRUE(unproven(events, {{.from = 0, .to = 1, .why = ww}}));
  EXPECT_TRUE(unproven(events, {{.from = 0, .to = 1, .why = realtime}}));
  EXPECT_TRUE(unproven(events, {{.from = 0, .to = 7, .why = wr}}));
  EXPECT_FALSE(unproven(one_by_one({"ax1", "ay1"}), {{.from = 0, .to = 2, .why = realtime}}));
}

}  // namespace
}  // namespace ordeal::checker
