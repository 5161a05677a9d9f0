// Is the total of all accounts constant? Clients transfer money between accounts and read all balances at once;
// whatever happens, each read must sum up to the same total.  Pure; one thread at a time.
//
//   invoke read; ok read {a: 10, b: 5}; invoke transfer {from: a, to: b, amount: 5}; ok ...; ok read {a: 10, b: 10}
//
// The total was 15 and is 20, so only half of a transfer took effect. Where nobody says what the total is and which
// accounts exist, the first read does. Only reads that returned ok count; transfers are not looked at.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "checker/event_check.h"
#include "checker/evidence.h"

namespace ordeal::checker {

struct BankRules {
  std::optional<std::int64_t> total = {};
  std::set<std::string> accounts = {};  // empty: those of the first read
  bool may_be_negative = false;
  std::optional<std::int64_t> initial_balance = {};  // of each account; determines a missing total
};

class BankCheck final : public ObjectCheck {
 public:
  explicit BankCheck(BankRules rules = {}) : rules_(std::move(rules)) {}

  void begin_with(const Value& initial) override;  // a map from accounts to balances
  void observe(const Event& event) override;
  const std::optional<std::string>& violation() const override { return violation_; }
  NamedViolations anomalies() const override { return anomalies_; }
  Finding finding(const History& history) const override;
  std::size_t bytes() const override { return 64 * rules_.accounts.size(); }
  std::string initially() const override;

 private:
  void look_at(const Event& read, OperationPlace place);

  BankRules rules_;
  std::map<Process, std::uint64_t> calls_;  // of the reads that are open, by process
  OperationPlace first_;                    // the read that told the total or the accounts; nowhere: none did
  bool inferred_total_ = false;
  std::optional<std::string> violation_;  // the first
  NamedViolations anomalies_;
  OperationPlace culprit_;
  std::uint64_t reads_ = 0, wrong_ = 0;
};

}  // namespace ordeal::checker
