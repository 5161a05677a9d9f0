#include "workloads/txn.h"

#include <gmock/gmock.h>

#include <map>
#include <set>

#include "checker/transactions/transaction_check.h"

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::List;
using checker::Nil;
using checker::Value;

// A store that runs transactions at once, but forgets the second write of some.
class Store {
 public:
  explicit Store(bool forgets) : forgets_(forgets) {}

  List answer(const List& accesses) {
    List answers;
    const bool forgets = forgets_ && ++transactions_ % 20 == 0;
    std::size_t writes = 0;
    for (const Value& item : accesses) {
      const List& access = *item.get_if<List>();
      Value& held = values_[*access[1].get_if<std::string>()];
      const bool reads = access[0] == Value("r");
      if (!reads && (++writes < 2 || !forgets)) held = access[2];
      answers.push_back(List{access[0], access[1], reads ? held : access[2]});
    }
    return answers;
  }

 private:
  const bool forgets_;
  int transactions_ = 0;
  std::map<std::string, Value> values_;
};

checker::Finding txn_finding(Store store) {
  const auto generator = TxnSpec{.keys = 3}.generator(7);
  checker::TransactionCheck check;
  std::uint64_t index = 0;
  const auto play = [&](const Operation& operation) {
    checker::Event event{
        .index = index++, .process = 1, .f = operation.f, .key = operation.key, .value = operation.value};
    check.observe(event);
    event.index = index++;
    event.type = EventType::ok;
    event.value = store.answer(*operation.value.get_if<List>());
    check.observe(event);
  };
  for (int i = 0; i < 500; ++i) play(generator->next(1));
  for (const Operation& read : generator->final_reads()) play(read);
  return check.finding({});
}

TEST(TxnWorkload, FindsATransactionThatTookEffectByHalf) {
  EXPECT_EQ(txn_finding(Store(false)).verdict, checker::Verdict::valid);
  EXPECT_EQ(txn_finding(Store(true)).verdict, checker::Verdict::invalid);
}

TEST(TxnWorkload, ReadsASingleRegisterAsATransaction) {
  const Operation read = transaction_that_reads("4");
  const Step request = read.steps(read, {});
  EXPECT_EQ(std::get<Operation>(request).f, "read");
  EXPECT_EQ(std::get<Operation>(request).key, "4");
  const Step seen = read.steps(read, {{EventType::ok, 7, ""}}),
             refused = read.steps(read, {{EventType::fail, Nil{}, "reset"}});
  EXPECT_EQ(std::get<Outcome>(seen), (Outcome{EventType::ok, List{Value(List{"r", "4", 7})}, ""}));
  EXPECT_EQ(std::get<Outcome>(refused), (Outcome{EventType::fail, read.value, "reset"}));
}

TEST(TxnWorkload, WritesAValueToARegisterOnlyOnce) {
  const auto generator = TxnSpec{.operations_per_key = 10}.generator(1);
  std::set<std::string> written;
  std::size_t writes = 0;
  for (int i = 0; i < 2000; ++i) {
    const Operation operation = generator->next(1);
    for (const Value& access : *operation.value.get_if<List>()) {
      if ((*access.get_if<List>())[0] != Value("w")) continue;
      ++writes;
      written.insert(to_string(access));
    }
  }
  EXPECT_GT(writes, 1000U);
  EXPECT_EQ(written.size(), writes);
}

}  // namespace
}  // namespace ordeal::workloads
