// The txn workload
//
// It looks for errors that single keys do not show: a transaction that others see only in part, or that takes effect at
// different times in different places. So each transaction reads and writes some of the few registers that are in use.
// The values written to a register are unique, so each read tells which transaction it saw, and thus which came first.
// Some reads ask for a single register in the target's usual way, and must be consistent with the transactions.

#include "workloads/txn.h"

#include <utility>

#include "workloads/transactions.h"

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::List;
using checker::Nil;
using checker::Value;

Step step_of_register_read(const Operation& operation, const std::vector<Outcome>& answers) {
  const List& access = *operation.value.get_if<List>()->front().get_if<List>();
  if (answers.empty()) return Operation{"read", *access[1].get_if<std::string>(), Nil{}};
  Outcome outcome = answers.back();
  outcome.value =
      outcome.type == EventType::ok ? Value(List{Value(List{access[0], access[1], outcome.value})}) : operation.value;
  return outcome;
}

Operation transaction_of(List accesses) {
  return {"txn", "", std::move(accesses)};
}

}  // namespace

Operation transaction_that_reads(const std::string& key) {
  return {"txn", "", List{Value(List{"r", key, Nil{}})}, step_of_register_read};
}

std::unique_ptr<Generator> TxnSpec::generator(std::uint64_t seed) const {
  return transactions({.keys = keys,
                       .hot_percent = hot_percent,
                       .writes_per_key = operations_per_key,
                       .accesses = accesses,
                       .txn_share = txn_share,
                       .read_share = read_share,
                       .transaction = transaction_of,
                       .read = transaction_that_reads},
                      seed);
}

std::vector<Example> TxnSpec::examples() {
  return {{.operation = {"txn", "", List{List{"w", "4", 1}, List{"w", "5", 1}}}},
          {.operation = transaction_that_reads("4"), .seen = List{Value(List{"r", "4", 1})}},
          {.operation = {"txn", "", List{List{"r", "5", Nil{}}, List{"w", "5", 2}}},
           .seen = List{List{"r", "5", 1}, List{"w", "5", 2}}}};
}

}  // namespace ordeal::workloads
