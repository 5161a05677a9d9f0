// The judge of transactions against a reference implementation that tries every order, on random small histories.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <vector>

#include "checker/testing/small_histories.h"
#include "checker/transactions/judge_transactions.h"
#include "checker/transactions/testing/random_transactions.h"
#include "checker/transactions/transaction_events.h"

namespace ordeal::checker::random_transactions {
namespace {

// Whether some order of the transactions explains all reads; those without an answer may or may not have taken effect.
// Each transaction is played at one moment, or, with snapshots, in two steps: it reads what was there at its beginning,
// and writes at its end, unless another one that wrote the same object ended in between.
class EveryOrder {
 public:
  EveryOrder(const SmallHistory& history, bool snapshots, PromisedOrder order)
      : history_(history),
        snapshots_(snapshots),
        order_(order),
        begun_(history.transactions.size()),
        ended_(history.transactions.size()),
        snapshot_(history.transactions.size()) {}

  bool explains() { return explains_from({}); }

 private:
  bool is_optional(std::size_t i) const { return history_.transactions[i].outcome == EventType::info; }

  bool may_begin(std::size_t i) const {
    for (std::size_t other = 0; other < begun_.size(); ++other) {
      const Small &a = history_.transactions[other], &b = history_.transactions[i];
      if (a.outcome != EventType::ok || ended_[other] || a.returned >= b.called) continue;
      if (order_ == PromisedOrder::real_time || (order_ == PromisedOrder::session && a.session == b.session))
        return false;
    }
    return true;
  }

  bool explains_from(const Store& store) {
    bool done = true;
    for (std::size_t i = 0; i < begun_.size(); ++i) {
      if (ended_[i] || history_.transactions[i].outcome == EventType::fail) continue;
      done = done && is_optional(i) && !begun_[i];
      if (begun_[i] ? end(i, store) : may_begin(i) && begin(i, store)) return true;
    }
    return done;
  }

  bool begin(std::size_t i, const Store& store) {
    Store seen = store;
    for (const SmallAccess& access : history_.transactions[i].accesses) {
      if (!access.reads) {
        write(history_, seen, access);
      } else if (!is_optional(i) && seen[access.object] != access.seen) {
        return false;
      }
    }
    begun_[i] = true;
    snapshot_[i] = store;
    const bool found = snapshots_ ? explains_from(store) : end(i, store);
    begun_[i] = false;
    return found;
  }

  static Content held(const Store& store, int object) {
    const auto found = store.find(object);
    return found == store.end() ? Content() : found->second;
  }

  bool end(std::size_t i, const Store& store) {
    Store after = store;
    for (const SmallAccess& access : history_.transactions[i].accesses) {
      if (access.reads) continue;
      if (held(store, access.object) != held(snapshot_[i], access.object)) return false;
      write(history_, after, access);
    }
    ended_[i] = true;
    const bool found = explains_from(after);
    ended_[i] = false;
    return found;
  }

  const SmallHistory& history_;
  const bool snapshots_;
  const PromisedOrder order_;
  std::vector<char> begun_, ended_;
  std::vector<Store> snapshot_;
};

// Counts for each model how often it holds.
void compare_with_reference(const SmallHistory& history, std::map<Consistency, std::size_t>& holding) {
  const History events = events_of(history);
  TransactionEvents log;
  for (const Event& event : events) log.observe(event);
  const TransactionJudgement judgement = judge_transactions(log.finish()).judgement;
  struct Model {
    Consistency model;
    bool snapshots;
    PromisedOrder order;
  };
  const Model models[] = {{Consistency::snapshot_isolation, true, PromisedOrder::none},
                          {Consistency::serializable, false, PromisedOrder::none},
                          {Consistency::strong_session_snapshot_isolation, true, PromisedOrder::session},
                          {Consistency::strong_session_serializable, false, PromisedOrder::session},
                          {Consistency::strong_snapshot_isolation, true, PromisedOrder::real_time},
                          {Consistency::strict_serializable, false, PromisedOrder::real_time}};
  for (const Model& model : models) {
    const bool holds = !judgement.broken.test(static_cast<std::size_t>(model.model));
    ASSERT_EQ(holds, EveryOrder(history, model.snapshots, model.order).explains()) << to_string(model.model) << "\n"
                                                                                   << in_words(events);
    holding[model.model] += holds ? 1 : 0;
  }
}

TEST(JudgedTransactions, AreExplainedByAnOrderExactlyWhenTheJudgeSaysSo) {
  Random random(20261223);
  std::map<Consistency, std::size_t> holding;
  const auto histories = static_cast<std::size_t>(small_histories(20'000));
  for (std::size_t i = 0; i < histories && !HasFatalFailure(); ++i) {
    SCOPED_TRACE(fmt::format("history {}", i));
    compare_with_reference(random_history(random, 3 + draw(random, 3)), holding);
  }
  for (const auto& [model, count] : holding) {
    EXPECT_GT(count, histories / 10) << to_string(model);
    EXPECT_LT(count, histories * 19 / 20) << to_string(model);
  }
}

}  // namespace
}  // namespace ordeal::checker::random_transactions
