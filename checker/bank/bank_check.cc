#include "checker/bank/bank_check.h"

#include <fmt/format.h>

#include <stdexcept>
#include <utility>
#include <vector>

#include "checker/history.h"
#include "checker/phrases.h"
#include "checker/whole_number.h"

namespace ordeal::checker {
namespace {

// Where balances are a list, an account is its position in it. A balance that is no whole number is absent.
struct Balance {
  std::string account;
  std::optional<std::int64_t> amount;
};

std::optional<std::vector<Balance>> balances_in(const Value& value) {
  std::vector<Balance> balances;
  if (const Map* map = value.get_if<Map>()) {
    for (const auto& [account, amount] : *map) balances.push_back({account, whole_number(amount)});
    return balances;
  }
  const List* list = value.get_if<List>();
  if (list == nullptr) return std::nullopt;
  for (const Value& amount : *list) balances.push_back({std::to_string(balances.size()), whole_number(amount)});
  return balances;
}

}  // namespace

void BankCheck::begin_with(const Value& initial) {
  const auto balances = balances_in(initial);
  std::int64_t total = 0;
  for (const Balance& balance : balances.value_or(std::vector<Balance>{{"", std::nullopt}})) {
    if (!balance.amount) {
      throw std::invalid_argument(fmt::format(
          "the initial value of a bank is {}; it must be a map from accounts to balances", to_string(initial)));
    }
    total += *balance.amount;
    rules_.accounts.insert(balance.account);
  }
  rules_.total = total;
}

void BankCheck::observe(const Event& event) {
  if (event.process == nemesis_process || event.f != "read") return;
  if (event.type == EventType::invoke) {
    calls_[event.process] = event.index;
    return;
  }
  const auto call = calls_.find(event.process);
  if (call == calls_.end()) return;
  const OperationPlace place{.call = call->second, .completion = event.index};
  calls_.erase(call);
  if (event.type == EventType::ok && !event.value.is_nil()) look_at(event, place);
}

void BankCheck::look_at(const Event& read, OperationPlace place) {
  const auto balances = balances_in(read.value);
  if (!balances) {
    throw MalformedHistory(
        read.index,
        fmt::format("a read of a bank returned {}; it must be a map from accounts to balances", in_words(read.value)));
  }
  ++reads_;
  const bool is_first = rules_.accounts.empty();
  std::int64_t total = 0;
  NamedViolations found;
  const auto add = [&](const char* anomaly, const std::string& what) {
    add_if_new(found, {anomaly, fmt::format("{}: {}", anomaly, what), Interval{read.time, read.time}});
  };
  bool has_total = true;
  for (const auto& [account, amount] : *balances) {
    if (is_first) rules_.accounts.insert(account);
    if (!amount) {
      add("invalid balance", fmt::format("the balance of account {} is not an integer", account));
      has_total = false;
    } else if (!rules_.accounts.contains(account)) {
      add("unexpected account", fmt::format("a read returned account {}, which does not exist", account));
    } else if (*amount < 0 && !rules_.may_be_negative) {
      add("negative balance", fmt::format("account {} has a balance of {}", account, *amount));
    }
    if (amount && __builtin_add_overflow(total, *amount, &total))
      add("wrong total", "the sum of the balances overflows a 64-bit integer");
  }
  if (!rules_.total && rules_.initial_balance) {
    rules_.total = *rules_.initial_balance * std::ssize(rules_.accounts);
  } else if (is_first || !rules_.total) {
    first_ = place;
  }
  if (!rules_.total) {
    rules_.total = total;
    inferred_total_ = true;
  }
  if (has_total && total != *rules_.total)
    add("wrong total", fmt::format("the balances sum to {} instead of {}", total, *rules_.total));
  if (found.empty()) return;
  ++wrong_;
  for (const NamedViolation& one : found) add_if_new(anomalies_, one);
  if (violation_) return;
  violation_ = found.front().sentence;
  culprit_ = place;
}

Finding BankCheck::finding(const History& history) const {
  if (reads_ == 0)
    return {.check = "bank", .verdict = Verdict::not_exercised, .summary = "no read of the balances succeeded"};
  Finding finding{.check = "bank", .verdict = Verdict::valid};
  const std::string total =
      fmt::format("the total of {} is {}", quantity(rules_.accounts.size(), "account"), *rules_.total);
  finding.summary = fmt::format("{} in {}", total, quantity(reads_, "read"));
  const char* const inferred = inferred_total_ ? "expected total" : "list of accounts";
  const std::string taken =
      first_.call == OperationPlace::nowhere
          ? ""
          : fmt::format("; the {} comes from the first read, at event {}", inferred, first_.completion);
  finding.summary += taken;
  if (!violation_) return finding;
  finding.verdict = Verdict::invalid;
  finding.summary = *violation_ + taken;
  if (wrong_ > 1) finding.summary += fmt::format("; {} of {} reads were wrong", wrong_, reads_);
  std::string why = fmt::format("{}. See {}.", sentence_case(*violation_), named_with_events(history, culprit_));
  std::vector<OperationPlace> others;
  if (first_.call != OperationPlace::nowhere && first_ != culprit_) {
    why += fmt::format(" The {} comes from the first read, {}.", inferred, named_with_events(history, first_));
    others.push_back(first_);
  }
  finding.witness = witness_of(history, std::nullopt, culprit_, std::move(others), std::move(why));
  return finding;
}

std::string BankCheck::initially() const {
  return rules_.total ? fmt::format("a total of {}", *rules_.total) : "unknown";
}

}  // namespace ordeal::checker
