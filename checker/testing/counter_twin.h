// The slow twin of the checks of counters: tries every order that the calls and returns allow. Only tests include this.

#pragma once

#include "checker/history.h"

namespace ordeal::checker {

// The counter begins at 0. A read or an increment is answered with the value after it; the answer to an add says
// nothing.
class CounterTwin {
 public:
  explicit CounterTwin(const History& history) : operations_(pair_operations(history)), done_(operations_.size()) {}

  bool explains(std::int64_t counter = 0) {
    bool all = true;
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      const Operation& operation = operations_[i];
      const bool reads = operation.call->f == "read", is_ok = operation.outcome == EventType::ok;
      if (done_[i] || operation.outcome == EventType::fail || (reads && !is_ok)) continue;
      if (is_ok) all = false;
      if (!is_next(i)) continue;
      const std::int64_t after = counter + (reads ? 0 : *operation.call->value.get_if<std::int64_t>());
      if (is_ok && operation.call->f != "add" && operation.completion->value != Value(after)) continue;
      done_[i] = true;
      const bool good = explains(after);
      done_[i] = false;
      if (good) return true;
    }
    return all;
  }

 private:
  // An operation may be next if no other one that is still missing had returned before it was called.
  bool is_next(std::size_t candidate) const {
    for (std::size_t other = 0; other < operations_.size(); ++other) {
      const bool bounds = operations_[other].outcome == EventType::ok && !done_[other];
      if (bounds && operations_[other].returned < operations_[candidate].called) return false;
    }
    return true;
  }

  const std::vector<Operation> operations_;
  std::vector<bool> done_;
};

}  // namespace ordeal::checker
