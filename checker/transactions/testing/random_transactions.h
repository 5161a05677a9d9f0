// Small random histories of transactions, for holding a judge against trying every order. Only tests include this.

#pragma once

#include <map>
#include <random>
#include <string>
#include <vector>

#include "checker/event.h"

namespace ordeal::checker::random_transactions {

using Random = std::mt19937_64;
using Content = std::vector<int>;  // of a list; of a register: its only value
using Store = std::map<int, Content>;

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

std::size_t draw(Random& random, std::size_t below);
void write(const SmallHistory& history, Store& store, const SmallAccess& access);

// What the clients of a store see that runs transactions one by one, but answers some from an earlier state, or each
// read of a transaction from another state, and sometimes gives no answer.
SmallHistory random_history(Random& random, std::size_t transactions);

History events_of(const SmallHistory& history);
std::string in_words(const History& events);  // a line for each

}  // namespace ordeal::checker::random_transactions
