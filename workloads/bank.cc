// A transfer reads both accounts in one transaction, and then changes both if neither has changed meanwhile: the
// request `cas-all`, with the key, the expected and the new value of each. If one has changed, the transfer starts
// again.
//
//   transfer 5 from 0 to 1:   read both: 100, 20     0: 100 -> 95, 1: 20 -> 25     ok
//
// An account that was never changed does not exist as a key, and counts as 100. All accounts are read in one
// transaction, so each read must sum up to the initial total.

#include "workloads/bank.h"

#include <cassert>
#include <utility>

#include "workloads/argument.h"
#include "workloads/compare_and_set.h"
#include "workloads/draw.h"

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::List;
using checker::Map;
using checker::Nil;
using checker::Value;

constexpr std::int64_t at_first = BankSpec::initial_balance, most_transferred = 5;

std::string key_of(std::int64_t account) {
  return "account-" + std::to_string(account);
}

Operation reading(const std::vector<std::int64_t>& accounts) {
  List accesses;
  for (const std::int64_t account : accounts) accesses.push_back(List{"r", key_of(account), Nil{}});
  return {"txn", "", std::move(accesses)};
}

// The value that the i-th access of a transaction read.
Value held(const Outcome& read, std::size_t i) {
  return (*(*read.value.get_if<List>())[i].get_if<List>())[2];
}

// The balance of an account. If it is no number, no client wrote it, and reads will reveal that.
std::int64_t balance(const Value& held) {
  const std::int64_t* number = held.get_if<std::int64_t>();
  return number != nullptr ? *number : at_first;
}

Step step_of_transfer(const Operation& operation, const std::vector<Outcome>& answers) {
  const std::int64_t from = number_in(operation.value, "from"), to = number_in(operation.value, "to"),
                     amount = number_in(operation.value, "amount");
  if (is_to_read_all(answers)) return reading({from, to});
  const Outcome& last = answers.back();
  const bool has_read = answers.size() % 2 == 1;
  if (!has_read || last.type != EventType::ok) return end_after(operation, answers);
  const Value one = held(last, 0), other = held(last, 1);
  if (balance(one) < amount) return Outcome{EventType::fail, operation.value, "insufficient"};
  return Operation{
      "cas-all", "",
      List{List{key_of(from), one, balance(one) - amount}, List{key_of(to), other, balance(other) + amount}}};
}

Step step_of_balances(const Operation& operation, const std::vector<Outcome>& answers) {
  const std::int64_t accounts = number_in(operation.value, "accounts");
  if (answers.empty()) {
    std::vector<std::int64_t> all;
    for (std::int64_t account = 0; account < accounts; ++account) all.push_back(account);
    return reading(all);
  }
  const Outcome& last = answers.back();
  if (last.type != EventType::ok) return Outcome{EventType::fail, operation.value, last.error};
  Map balances;
  for (std::int64_t account = 0; account < accounts; ++account) {
    const Value seen = held(last, static_cast<std::size_t>(account));
    balances.emplace_back(std::to_string(account), seen.is_nil() ? Value(at_first) : seen);
  }
  return Outcome{EventType::ok, std::move(balances), ""};
}

class BankGenerator : public Generator {
 public:
  BankGenerator(const BankSpec& spec, std::uint64_t seed) : spec_(spec), engine_(seed) {
    assert(spec.accounts >= 2 && spec.transfer_share >= 1 && spec.read_share >= 0);
  }

  Operation next(checker::Process) override {
    if (!is_drawn(engine_, spec_.transfer_share, spec_.read_share)) return probe();
    const auto accounts = static_cast<std::uint64_t>(spec_.accounts);
    const std::uint64_t from = below(engine_, accounts), to = (from + 1 + below(engine_, accounts - 1)) % accounts;
    return transfer(static_cast<int>(from), static_cast<int>(to),
                    1 + static_cast<std::int64_t>(below(engine_, most_transferred)));
  }

  std::vector<Operation> final_reads() const override { return {probe()}; }
  Operation probe() const override { return read_of_accounts(spec_.accounts); }

 private:
  const BankSpec spec_;
  std::mt19937_64 engine_;
};

}  // namespace

Operation transfer(int from, int to, std::int64_t amount) {
  return {"transfer", "", Map{{"from", from}, {"to", to}, {"amount", amount}}, step_of_transfer};
}

Operation read_of_accounts(int accounts) {
  return {"read", "", Map{{"accounts", accounts}}, step_of_balances};
}

std::unique_ptr<Generator> BankSpec::generator(std::uint64_t seed) const {
  return std::make_unique<BankGenerator>(*this, seed);
}

std::vector<Example> BankSpec::examples() {
  return {{.operation = transfer(0, 1, 30)}, {.operation = read_of_accounts(2), .seen = Map{{"0", 70}, {"1", 130}}}};
}

}  // namespace ordeal::workloads
