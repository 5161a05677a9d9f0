#include "harness/report/html/witness_cycle.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checker/transactions/transaction_check.h"
#include "harness/record/events/operations.h"
#include "harness/report/html/witness_timeline.h"

namespace ordeal::harness {
namespace {

using checker::EventType;
using checker::List;
using testing::HasSubstr;
using testing::Not;

// The second transaction sees one append of the first, and misses the other, which is to `object`.
checker::History half_seen(const std::string& object) {
  const List appends{List{"append", "x", 1}, List{"append", object, 1}};
  const List asked{List{"r", "x", checker::Nil()}, List{"r", object, checker::Nil()}};
  const List answered{List{"r", "x", List{1}}, List{"r", object, List{}}};
  return {{.index = 0, .process = 0, .type = EventType::invoke, .f = "txn", .value = appends, .node = "n2"},
          {.index = 1, .process = 1, .type = EventType::invoke, .f = "txn", .value = asked, .node = "n3"},
          {.index = 2, .process = 0, .type = EventType::ok, .f = "txn", .value = appends, .node = "n2"},
          {.index = 3, .process = 1, .type = EventType::ok, .f = "txn", .value = answered, .node = "n3"}};
}

checker::Witness witness_against(const checker::History& history) {
  checker::TransactionCheck check(checker::TransactionPromise{});
  for (const checker::Event& event : history) check.observe(event);
  return check.finding(history).witness.value();
}

TEST(WitnessCycle, ShowsWhatEachTransactionDidWhereAndWhyItComesBeforeTheNext) {
  const checker::Witness witness = witness_against(half_seen("y"));
  for (const std::string& picture : {witness_cycle(witness, "id").str(), witness_svg(witness)}) {
    for (const char* words : {">T1: process 0 at n2<", ">append 1 to y<", ">T2: process 1 at n3<", ">read x → [1]<",
                              ">read y → []<", ">T2 read y without 1, which T1 appended<"}) {
      EXPECT_THAT(picture, HasSubstr(words));
    }
    EXPECT_THAT(picture, Not(HasSubstr("linearizable")));
  }
  EXPECT_EQ(witness_cycle({}, "id").str(), "");
}

TEST(WitnessCycle, KeepsTheNamesOfObjectsText) {
  EXPECT_THAT(witness_cycle(witness_against(half_seen("<script>")), "id").str(), Not(HasSubstr("<script>")));
}

TEST(TransactionInALine, IsItsAccessesAndWhatItsReadsSaw) {
  checker::History history = half_seen("y");
  history[3].value = List{List{"r", "x", List{1, 2, 3, 4, 5, 6, 7}}, List{"r", "y", List{}}};
  const std::vector<PairedOperation> operations = paired_operations(history);
  EXPECT_EQ(call_text(operations[0]), "txn append 1 to x, append 1 to y");
  EXPECT_EQ(outcome_text(operations[0]), "ok");
  EXPECT_EQ(call_text(operations[1]), "txn read x, read y");
  EXPECT_EQ(outcome_text(operations[1]), "[…, 3, 4, 5, 6, 7], []");
}

}  // namespace
}  // namespace ordeal::harness
