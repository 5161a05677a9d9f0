// Read atomic and causal consistency against trying every order of the commits, on random small histories.

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <vector>

#include "checker/testing/small_histories.h"
#include "checker/transactions/testing/random_transactions.h"
#include "checker/transactions/transaction_check.h"

namespace ordeal::checker::random_transactions {
namespace {

// Whether the commits have an order in which each transaction reads what those leave that it has seen, and no others.
class EveryCommitOrder {
 public:
  EveryCommitOrder(const SmallHistory& history, bool causal, bool sessions)
      : history_(history), all_(history.transactions), seen_(all_.size()) {
    for (std::size_t i = 0; i < all_.size(); ++i) {
      for (std::size_t other = 0; other < all_.size(); ++other) {
        const Small &a = all_[other], &b = all_[i];
        const bool in_session = sessions && a.outcome == EventType::ok && a.session == b.session && other < i;
        if (other != i && a.outcome != EventType::fail && (in_session || reads_from(b, a))) seen_[i].insert(other);
      }
      if (all_[i].outcome == EventType::ok) committed_.insert(i), committed_.insert(seen_[i].begin(), seen_[i].end());
    }
    for (std::size_t via = 0; causal && via < all_.size(); ++via) {
      for (std::set<std::size_t>& seen : seen_) {
        if (seen.contains(via)) seen.merge(std::set(seen_[via]));
      }
    }
  }

  bool explains() {
    if (order_.size() == committed_.size()) return lists_are_prefixes();
    return std::ranges::any_of(committed_, [&](std::size_t i) {
      if (is_placed(i) || !std::ranges::all_of(seen_[i], [&](std::size_t seen) { return is_placed(seen); }))
        return false;
      if (!reads_right(i)) return false;
      order_.push_back(i);
      const bool found = explains();
      order_.pop_back();
      return found;
    });
  }

 private:
  static bool reads_from(const Small& reader, const Small& writer) {
    return reader.outcome == EventType::ok && std::ranges::any_of(reader.accesses, [&](const SmallAccess& read) {
             return std::ranges::any_of(writer.accesses, [&](const SmallAccess& written) {
               return std::ranges::count(read.seen, written.value) > 0;
             });
           });
  }

  bool is_placed(std::size_t i) const { return std::ranges::count(order_, i) > 0; }

  Store left_by(const std::set<std::size_t>& these) const {
    Store store;
    for (const std::size_t i : order_) {
      for (const SmallAccess& access : all_[i].accesses) {
        if (these.contains(i) && !access.reads) write(history_, store, access);
      }
    }
    return store;
  }

  bool reads_right(std::size_t i) const {
    Store store = left_by(seen_[i]);
    return all_[i].outcome != EventType::ok || std::ranges::all_of(all_[i].accesses, [&](const SmallAccess& access) {
             if (!access.reads) write(history_, store, access);
             return !access.reads || store[access.object] == access.seen;
           });
  }

  bool lists_are_prefixes() const {
    Store whole = left_by(committed_);
    return !history_.lists || std::ranges::all_of(all_, [&](const Small& one) {
      return one.outcome != EventType::ok || std::ranges::all_of(one.accesses, [&](const SmallAccess& access) {
               return std::ranges::mismatch(access.seen, whole[access.object]).in1 == access.seen.end();
             });
    });
  }

  const SmallHistory& history_;
  const std::vector<Small>& all_;
  std::vector<std::set<std::size_t>> seen_;
  std::set<std::size_t> committed_;
  std::vector<std::size_t> order_;
};

TEST(JudgedTransactions, AreAtomicOrCausalExactlyWhenTheJudgeSaysSoAndEachCycleIsConfirmed) {
  const struct {
    Consistency model;
    bool causal, sessions;
    const char* anomaly;
  } models[] = {{Consistency::read_atomic, false, false, "fractured-read ("},
                {Consistency::causal, true, false, "causality-violation ("},
                {Consistency::strong_session_read_atomic, false, true, "fractured-read-process"},
                {Consistency::strong_session_causal, true, true, "causality-violation-process"}};
  Random random(20261225);
  std::set<Consistency> broken_by_their_own;
  for (int i = 0; i < small_histories(20'000); ++i) {
    const SmallHistory history = random_history(random, 4 + draw(random, 3));
    const History events = events_of(history);
    const auto& model = models[i % 4];
    TransactionCheck check({.model = model.model});
    for (const Event& event : events) check.observe(event);
    const Finding finding = check.finding(events);
    const bool holds = EveryCommitOrder(history, model.causal, model.sessions).explains();
    ASSERT_EQ(finding.verdict, holds ? Verdict::valid : Verdict::invalid) << finding.summary << "\n"
                                                                          << in_words(events);
    if (holds || finding.summary.find(model.anomaly) == std::string::npos) continue;
    broken_by_their_own.insert(model.model);
    ASSERT_EQ(finding.witness->confirmed, true) << finding.witness->explanation << "\n" << in_words(events);
  }
  EXPECT_EQ(broken_by_their_own.size(), std::size(models));
}

}  // namespace
}  // namespace ordeal::checker::random_transactions
