#include "harness/run/load/acknowledged_writes.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/audit/events.h"
#include "checker/watch/reported_changes.h"
#include "harness/spec/script/reserved_keys.h"
#include "workloads/workload.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::EventType;
using checker::List;
using checker::Map;
using checker::Value;

template <typename Collection>
Collection entries_or_none(const Value& value) {
  const auto* entries = value.get_if<Collection>();
  return entries != nullptr ? *entries : Collection();
}

// The keys and values of a transaction's accesses of one kind.
Map accesses_of_kind(const Value& transaction, const std::string& kind) {
  Map found;
  for (const Value& item : entries_or_none<List>(transaction)) {
    const auto access = entries_or_none<List>(item);
    const auto* key = access.size() == 3 && access[0] == Value(kind) ? access[1].get_if<std::string>() : nullptr;
    if (key != nullptr) found.emplace_back(*key, access[2]);
  }
  return found;
}

}  // namespace

std::string_view AcknowledgedWrites::check_of(const Event& event) const {
  if (const std::string_view check = event.key ? check_of_step_key(*event.key) : ""; !check.empty()) return check;
  return checks_.size() == 1 ? std::string_view(checks_.front()) : workloads::check_of_event(event);
}

// Empty: the event's check allows no stale reads.
std::string_view AcknowledgedWrites::lenient_check_of(const Event& event) const {
  const std::string_view check = check_of(event);
  const bool is_of_step = event.key && !check_of_step_key(*event.key).empty();
  if (check == "linearizable")
    return (is_of_step ? promised_.step_registers : promised_.registers).empty() ? "" : check;
  if (check == "txn") return promised_.transactions.empty() ? "" : check;
  constexpr std::string_view lenient[] = {"bank", "causal-reverse", "log", "long-fork", "monotonic", "watch"};
  return std::ranges::count(lenient, check) > 0 ? check : "";
}

void AcknowledgedWrites::observe(const Event& event) {
  if (const auto audit = checker::audit_of(event); audit && audit->purpose == checker::Audit::Purpose::rebuilt) {
    for (const checker::KeyState& one : audit->replicas.front().keys) registers_[one.key] = {{one.value, event.index}};
  }
  if (event.process == checker::nemesis_process || checker::only_observes(event.f)) return;
  if (event.type == EventType::ok && event.key) keys_.insert(*event.key);
  if (event.f == "write" && event.key && event.type != EventType::invoke) {
    last_write_failed_.erase(*event.key);
    if (event.type != EventType::ok && keys_.contains(*event.key)) last_write_failed_[*event.key] = event.index;
  }
  const std::string_view check = check_of(event);
  const bool is_lenient = allows_stale_reads(event);
  if (!is_lenient && check == "linearizable") is_linearizable_ &= event.key && (event.f == "write" || event.f == "cas");
  const bool is_followed = check == "linearizable" ? is_linearizable_ : check == "set" || check == "list-append";
  if (!is_lenient && !is_followed) return;
  if (event.type == EventType::invoke) {
    invocations_[event.process] = event;
  } else if (const auto invocation = invocations_.extract(event.process)) {
    // If a rejected write has taken effect, the check of linearizability names that better than "lost write" would.
    if (event.type != EventType::fail || !is_lenient) apply(check, invocation.mapped(), event);
  }
}

std::vector<std::string> AcknowledgedWrites::keys_that_reject_writes() const {
  constexpr std::size_t most = 5;
  std::vector<std::string> keys;
  for (const auto& [key, index] : last_write_failed_) keys.push_back(key);
  std::ranges::sort(keys, std::greater(), [&](const std::string& key) { return last_write_failed_.at(key); });
  keys.resize(std::min(keys.size(), most));
  return keys;
}

void AcknowledgedWrites::apply(std::string_view check, const Event& invocation, const Event& completion) {
  const bool is_certain = completion.type == EventType::ok;
  const auto write = [&](const std::string& key, const Value& value) {
    std::vector<Version>& versions = registers_.try_emplace(key, 1).first->second;  // initially nil
    if (is_certain) {
      keys_.insert(key);
      std::erase_if(versions, [&](const Version& older) { return older.acknowledged <= invocation.index; });
    }
    versions.push_back({value, completion.type == EventType::info ? UINT64_MAX : completion.index, is_certain});
  };
  const auto append = [&](const std::string& key, const Value& element) {
    if (is_certain) lists_[key].push_back(element);
  };
  const Value& argument = invocation.value;
  const auto deposit = [&](const char* side, std::int64_t amount) {
    constexpr Range initial{workloads::BankSpec::initial_balance, workloads::BankSpec::initial_balance};
    const std::string key = fmt::format("account-{}", argument.field_or<std::int64_t>(side));
    Range& balance = numbers_.try_emplace(key, initial).first->second;
    if (is_certain || amount < 0) balance.min += amount;
    if (is_certain || amount > 0) balance.max += amount;
  };
  const std::string& f = invocation.f;
  if (check == "set" || check == "list-append") {
    if (f == "add" || f == "append") append(invocation.key.value(), argument);
  } else if (check == "causal-reverse" || check == "log") {
    append(invocation.key.value(), argument);
  } else if (f == "write" || f == "cas") {
    write(invocation.key.value(), f == "cas" ? entries_or_none<List>(argument).at(1) : argument);
  } else if (f == "change") {
    for (const auto& [key, value] : entries_or_none<Map>(argument)) {
      if (key != checker::historic_read) write(key, value);
    }
  } else if (f == "txn") {
    for (const auto& [key, value] : accesses_of_kind(argument, "w")) write(key, value);
    for (const auto& [key, value] : accesses_of_kind(argument, "append")) append(key, value);
  } else if (f == "transfer") {
    deposit("from", -argument.field_or<std::int64_t>("amount"));
    deposit("to", argument.field_or<std::int64_t>("amount"));
  } else if (const auto* number = completion.value.get_if<std::int64_t>(); f == "inc" && number != nullptr) {
    Range& sequence = numbers_[invocation.key.value()];
    sequence = {std::max(sequence.min, *number), INT64_MAX};
  }
}

std::string AcknowledgedWrites::missing_from(const Event& read) const {
  if (check_of(read) == "linearizable" && !allows_stale_reads(read) && !is_linearizable_) return "";
  if (read.f == "poll") {
    List polled;
    for (const Value& record : entries_or_none<List>(read.value)) polled.push_back(record.get_if<List>()->back());
    return mismatch(read.key.value(), polled);
  }
  if (read.key) return mismatch(*read.key, read.value);
  Map values = accesses_of_kind(read.value, "r");
  for (const auto& [account, balance] : entries_or_none<Map>(read.value))
    values.emplace_back("account-" + account, balance);
  for (const auto& [key, value] : values) {
    if (std::string sentence = mismatch(key, value); !sentence.empty()) return sentence;
  }
  return "";
}

std::string AcknowledgedWrites::mismatch(const std::string& key, const Value& value) const {
  const auto instead_of = [&](const std::string& expected) {
    return fmt::format("key {} holds {:.100} instead of {}", key, to_string(value), expected);
  };
  if (const auto found = registers_.find(key); found != registers_.end()) {
    if (std::ranges::count(found->second, value, &Version::value) == 0)
      return instead_of(to_string(std::ranges::find(found->second, true, &Version::is_certain)->value));
  }
  if (const auto found = lists_.find(key); found != lists_.end()) {
    const auto list = entries_or_none<List>(value);
    const std::unordered_set<Value, checker::ValueHash> present(list.begin(), list.end());
    for (const Value& element : found->second) {
      if (!present.contains(element)) return instead_of("a list with " + to_string(element));
    }
  }
  if (const auto found = numbers_.find(key); found != numbers_.end()) {
    const auto* number = value.get_if<std::int64_t>();
    if (number == nullptr || *number < found->second.min)
      return instead_of(fmt::format("at least {}", found->second.min));
    if (*number > found->second.max) return instead_of(fmt::format("at most {}", found->second.max));
  }
  return "";
}

}  // namespace ordeal::harness
