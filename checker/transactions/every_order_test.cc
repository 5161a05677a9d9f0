// The judge of transactions against a reference implementation that tries every order, on random small histories.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "checker/testing/small_histories.h"
#include "checker/transactions/judge_transactions.h"
#include "checker/transactions/transaction_events.h"

namespace ordeal::checker {
namespace {

using Random = std::mt19937_64;
using Content = std::vector<int>;  // of a list; of a register: its only value
using Store = std::map<int, Content>;

std::size_t draw(Random& random, std::size_t below) {
  return static_cast<std::size_t>(random() % below);
}

struct SmallAccess {
  bool reads = false;
  int object = 0;
  int value = 0;      // the value that is written
  Content seen = {};  // the content that was read
};

struct Small {
  std::vector<SmallAccess> accesses;
  EventType outcome = EventType::ok;
  int called = 0, returned = 0;
  int session = 0;
};

struct SmallHistory {
  std::vector<Small> transactions;
  bool lists = true;
};

void write(const SmallHistory& history, Store& store, const SmallAccess& access) {
  if (!history.lists) store[access.object].clear();
  store[access.object].push_back(access.value);
}

// A transaction that its session cannot have called, being busy or in doubt, gets a session of its own.
void keep_sessions_sequential(SmallHistory& history) {
  std::map<int, const Small*> last;
  int fresh = 100;
  for (Small& one : history.transactions) {
    const Small* before = last[one.session];
    if (before != nullptr && (before->returned >= one.called || before->outcome == EventType::info))
      one.session = fresh++;
    last[one.session] = &one;
  }
}

// Changes what one read saw into something that no state of the store held, out of values that were written there.
void garble(Random& random, SmallHistory& history) {
  std::vector<SmallAccess*> reads;
  Store written;
  for (Small& one : history.transactions) {
    for (SmallAccess& access : one.accesses) {
      access.reads ? reads.push_back(&access) : written[access.object].push_back(access.value);
    }
  }
  if (reads.empty()) return;
  SmallAccess& read = *reads[draw(random, reads.size())];
  Content values = written[read.object];
  for (std::size_t i = 1; i < values.size(); ++i) {
    if (draw(random, 2) == 0) std::swap(values[i - 1], values[i]);
  }
  std::erase_if(values, [&](int) { return draw(random, 3) == 0; });
  if (!history.lists && values.size() > 1) values.resize(1);
  read.seen = std::move(values);
}

// What the clients of a store see that runs transactions one by one, but answers some from an earlier state, or each
// read of a transaction from another state, and sometimes gives no answer.
SmallHistory random_history(Random& random, std::size_t transactions) {
  SmallHistory history{.transactions = std::vector<Small>(transactions), .lists = draw(random, 2) == 0};
  const std::size_t objects = 1 + draw(random, 3);
  int next_value = 1;
  std::vector<Store> states(1);
  int moment = 0;
  const std::size_t length = 1 + draw(random, 4);  // of a transaction in time, at most
  const std::size_t stale = draw(random, 6);       // this many fifths of the transactions read an earlier state
  const bool torn = draw(random, 3) == 0;
  for (Small& one : history.transactions) {
    one.session = static_cast<int>(draw(random, 2));
    const std::size_t kind = draw(random, 10);
    one.outcome = kind == 0 ? EventType::fail : kind == 1 ? EventType::info : EventType::ok;
    const bool is_stale = draw(random, 10) < 2 * stale;
    Store seen = is_stale ? states[draw(random, states.size())] : states.back();
    std::map<int, bool> touched;
    Store now = states.back();
    for (std::size_t i = 0, count = 1 + draw(random, 4); i < count; ++i) {
      SmallAccess access{.reads = draw(random, 2) == 0, .object = static_cast<int>(draw(random, objects))};
      if (access.reads) {
        if (is_stale && torn && !touched[access.object]) {
          seen[access.object] = states[draw(random, states.size())][access.object];
        }
        access.seen = seen[access.object];
      } else {
        access.value = next_value++;
        write(history, seen, access);
        write(history, now, access);
      }
      touched[access.object] = true;
      one.accesses.push_back(std::move(access));
    }
    const bool takes_effect = one.outcome == EventType::ok || (one.outcome == EventType::info && draw(random, 2) == 0);
    if (takes_effect || draw(random, 20) == 0) states.push_back(now);
    one.called = ++moment - static_cast<int>(draw(random, length));
    one.returned = moment + static_cast<int>(draw(random, length));
  }
  keep_sessions_sequential(history);
  if (draw(random, 4) == 0) garble(random, history);
  return history;
}

History events_of(const SmallHistory& history) {
  struct Moment {
    int time;
    bool returns;
    std::size_t transaction;
    auto operator<=>(const Moment&) const = default;
  };
  std::vector<Moment> moments;
  for (std::size_t i = 0; i < history.transactions.size(); ++i) {
    moments.push_back({history.transactions[i].called, false, i});
    moments.push_back({history.transactions[i].returned, true, i});
  }
  std::sort(moments.begin(), moments.end());
  History events;
  for (const Moment& moment : moments) {
    const Small& one = history.transactions[moment.transaction];
    List accesses;
    for (const SmallAccess& access : one.accesses) {
      Value value;
      const bool answers = moment.returns && one.outcome == EventType::ok;
      if (!access.reads) {
        value = access.value;
      } else if (answers && history.lists) {
        value = List(access.seen.begin(), access.seen.end());
      } else if (answers && !access.seen.empty()) {
        value = access.seen.back();
      }
      accesses.push_back(List{access.reads ? "r" : history.lists ? "append" : "w", access.object, value});
    }
    events.push_back({.index = events.size(),
                      .process = one.session,
                      .type = moment.returns ? one.outcome : EventType::invoke,
                      .f = "txn",
                      .value = std::move(accesses)});
  }
  return events;
}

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

  bool explains() { return go_on({}); }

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

  bool go_on(const Store& store) {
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
    const bool found = snapshots_ ? go_on(store) : end(i, store);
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
    const bool found = go_on(after);
    ended_[i] = false;
    return found;
  }

  const SmallHistory& history_;
  const bool snapshots_;
  const PromisedOrder order_;
  std::vector<char> begun_, ended_;
  std::vector<Store> snapshot_;
};

std::string in_words(const History& events) {
  std::string text;
  for (const Event& event : events) {
    const char* types[] = {"invoke", "ok", "fail", "info"};
    text += fmt::format("{} process {} {} {}\n", event.index, event.process, types[static_cast<int>(event.type)],
                        to_string(event.value));
  }
  return text;
}

// Counts for each model how often it holds.
void compare(const SmallHistory& history, std::map<Consistency, std::size_t>& holding) {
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
    compare(random_history(random, 3 + draw(random, 3)), holding);
  }
  for (const auto& [model, count] : holding) {
    EXPECT_GT(count, histories / 10) << to_string(model);
    EXPECT_LT(count, histories * 19 / 20) << to_string(model);
  }
}

}  // namespace
}  // namespace ordeal::checker
