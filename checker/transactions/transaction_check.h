// Do recorded transactions keep what was promised? This is the check behind `ordeal check` for such histories.  Pure;
// one thread.
//
// transaction_events.h reads the transactions, judge_transactions.h judges them, and this check puts the result into
// words. It shows a cycle only if cycle_proof.h confirms it.

#pragma once

#include <memory>
#include <optional>
#include <string>

#include "checker/event_check.h"
#include "checker/transactions/consistency.h"
#include "checker/transactions/judge_transactions.h"

namespace ordeal::checker {

struct TransactionPromise {
  Consistency model = Consistency::strict_serializable;
  TransactionOptions options = {};
  bool has_real_time = true;  // false: nothing is reported about real time, which `model` must not guarantee
};

class TransactionCheck final : public ObjectCheck {
 public:
  explicit TransactionCheck(TransactionPromise promise = {});
  ~TransactionCheck() override;
  TransactionCheck(const TransactionCheck&) = delete;
  TransactionCheck& operator=(const TransactionCheck&) = delete;

  void begin_with(const Value& initial) override;  // the initial value of all registers
  void observe(const Event& event) override;
  TransactionEvents* transactions() override;
  std::optional<std::string> look_back() override;
  Finding finding(const History& history) const override;  // must be the last call
  NamedViolations anomalies() const override;              // after finding()
  std::size_t bytes() const override;
  std::optional<std::size_t> objects() const override;
  std::string initially() const override;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::checker
