#include "checker/transactions/testing/random_transactions.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::checker::random_transactions {
namespace {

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

}  // namespace

std::size_t draw(Random& random, std::size_t below) {
  return static_cast<std::size_t>(random() % below);
}

void write(const SmallHistory& history, Store& store, const SmallAccess& access) {
  if (!history.lists) store[access.object].clear();
  store[access.object].push_back(access.value);
}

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

std::string in_words(const History& events) {
  std::string text;
  for (const Event& event : events) {
    const char* types[] = {"invoke", "ok", "fail", "info"};
    text += fmt::format("{} process {} {} {}\n", event.index, event.process, types[static_cast<int>(event.type)],
                        to_string(event.value));
  }
  return text;
}

}  // namespace ordeal::checker::random_transactions
