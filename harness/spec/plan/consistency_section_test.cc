#include "harness/spec/plan/consistency_section.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/spec/plan/plan.h"
#include "harness/spec/target/target.h"
#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

Target target_that(const std::string& promises) {
  return parse_target(
      "{name: x, binary: x, command: [x], ready: {http: \"http://${ip}/\"}, client: raftd, endpoint: \"${ip}:1\"" +
          promises + "}",
      "target.yaml");
}

Promised all_promised(const std::string& in_plan, const std::string& in_target) {
  return promised_in(parse_plan("{name: x" + in_plan + "}", "plan.yaml", {}), target_that(in_target));
}

std::vector<std::string> promised(const std::string& in_plan, const std::string& in_target) {
  return all_promised(in_plan, in_target).registers;
}

TEST(Promises, AreThoseOfThePlanElseThoseOfTheTargetForSuchReads) {
  const std::string local = ", workload: {read: local}", by_read = ", consistency: {local: ordered-sequential}";
  EXPECT_THAT(promised("", ""), IsEmpty());
  EXPECT_THAT(promised("", by_read), IsEmpty());
  EXPECT_THAT(promised(local, by_read), ElementsAre("ordered-sequential"));
  EXPECT_THAT(promised("", ", consistency: sequential"), ElementsAre("sequential"));
  EXPECT_THAT(promised(local + ", consistency: [read-your-writes, monotonic-reads]", by_read),
              ElementsAre("read-your-writes", "monotonic-reads"));
  EXPECT_THAT(promised(local + ", consistency: linearizable", by_read), IsEmpty());
  EXPECT_THAT(promised(", workload: {name: set}", ", consistency: sequential"), IsEmpty()) << "it has no registers";
}

TEST(Promises, OfTransactionsAreLookedUpApartFromThoseOfRegisters) {
  const std::string txn = ", workload: {name: txn}", both = ", consistency: [sequential, snapshot-isolation]";
  EXPECT_EQ(all_promised(txn, "").transactions, "");
  EXPECT_EQ(all_promised(txn, both).transactions, "snapshot-isolation");
  EXPECT_EQ(all_promised(txn + ", consistency: serializable", both).transactions, "serializable");
  EXPECT_THAT(promised("", both), ElementsAre("sequential"));
  const Promised mixed = all_promised(", workload: {name: mixed, mix: {txn: 1}}, consistency: linearizable", both);
  EXPECT_THAT(mixed.registers, IsEmpty());
  EXPECT_EQ(mixed.transactions, "snapshot-isolation");
}

TEST(Promises, AreRefusedWhereTheyMeanNothing) {
  const auto refusal = [](const std::string& in_plan, const std::string& in_target) {
    return refusal_by([&] { promised(in_plan, in_target); });
  };
  EXPECT_THAT(refusal(", consistency: sequentail", ""), HasSubstr("did you mean sequential?"));
  EXPECT_THAT(refusal(", consistency: [sequential, sequential]", ""), HasSubstr("duplicate entry"));
  EXPECT_THAT(refusal(", workload: {name: set}, consistency: sequential", ""), HasSubstr("applies only to registers"));
  EXPECT_THAT(refusal(", consistency: serializable", ""),
              HasSubstr("applies only to txn and list-append transactions"));
  EXPECT_THAT(refusal("", ", consistency: [serializable, causal]"), HasSubstr("only one transactional model"));
  EXPECT_THAT(refusal("", ", consistency: {lokal: sequential}"), HasSubstr("did you mean local?"));
}

}  // namespace
}  // namespace ordeal::harness
