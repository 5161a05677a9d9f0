// ordeal-transactions-bench: measures the cost of a verdict about transactions that are in memory, and how many bytes
// each one takes.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <exception>
#include <iostream>
#include <memory>
#include <string>

#include "checker/bench/generated_transactions.h"
#include "checker/bench/measure.h"
#include "checker/transactions/judge_transactions.h"

namespace ordeal::checker {
namespace {

// The strongest promise that the store keeps.
Consistency promise_of(const TransactionLoad& load) {
  if (load.lag > 0) return load.snapshots ? Consistency::snapshot_isolation : Consistency::serializable;
  return load.snapshots ? Consistency::strong_snapshot_isolation : Consistency::strict_serializable;
}

std::string verdict(const GeneratedTransactions& transactions, Consistency promise) {
  TransactionLog log;
  for (std::size_t i = 0; i < transactions.size(); ++i) log.add(transactions.times(i), transactions.accesses(i));
  const TransactionJudgement judgement = judge_transactions(std::move(log)).judgement;
  const auto place = static_cast<std::size_t>(promise);
  return judgement.broken.test(place) ? "invalid" : judgement.undecided.test(place) ? "unknown" : "valid";
}

int run(const TransactionLoad& load, std::size_t repeats, const std::string& path) {
  if (!path.empty()) {
    GeneratedTransactions(load).write(path);
    return 0;
  }
  const Prepare prepare = [&]() -> Work {
    const auto transactions = std::make_shared<const GeneratedTransactions>(load);
    return [transactions, promise = promise_of(load)] { return verdict(*transactions, promise); };
  };
  const Measured measured =
      measure(prepare, {.repeats = repeats, .enough = std::chrono::seconds(20), .limit = std::chrono::seconds(600)});
  const auto count = static_cast<double>(load.transactions);
  fmt::print("{} transactions on {}: {}, {:.3f} s, {:.0f} per second, {:.0f} bytes each\n", load.transactions,
             load.lists ? "lists" : "registers", measured.verdict, measured.ns / 1e9, count / measured.ns * 1e9,
             static_cast<double>(measured.peak_bytes) / count);
  return measured.verdict == (load.stale ? "invalid" : "valid") ? 0 : 1;
}

}  // namespace
}  // namespace ordeal::checker

int main(int argc, char** argv) {
  using namespace ordeal::checker;
  CLI::App app{
      "Benchmark the transaction checker on a generated history of a strictly serializable store.\n"
      "Exits with code 1 if the verdict is wrong.\n"
      "  ordeal-transactions-bench --transactions 1000000\n"
      "  ordeal-transactions-bench --registers --write history.jsonl"};
  TransactionLoad load;
  bool registers = false;
  std::size_t repeats = 5;
  std::string path;
  app.add_flag("--registers", registers, "Use registers instead of lists");
  app.add_option("--transactions", load.transactions)->capture_default_str();
  app.add_option("--processes", load.processes)->capture_default_str();
  app.add_option("--objects", load.objects_at_once, "Number of objects in use at any time")->capture_default_str();
  app.add_option("--writes", load.writes_to_an_object, "Number of writes to an object before a new object replaces it")
      ->capture_default_str();
  app.add_option("--accesses", load.most_accesses, "Maximum number of reads and writes per transaction")
      ->capture_default_str();
  app.add_option("--info", load.info_percent, "Percentage of indeterminate transactions")->capture_default_str();
  app.add_flag("--snapshots", load.snapshots, "Generate and check snapshot isolation");
  app.add_option("--lag", load.lag, "Let reads miss up to this many transactions, and do not check real-time order");
  app.add_flag("--stale", load.stale, "Plant one stale read in the middle");
  app.add_option("--seed", load.seed)->capture_default_str();
  app.add_option("--repeats", repeats, "Number of runs; the fastest is reported")->capture_default_str();
  app.add_option("--write", path, "Write the history to this file as JSON Lines instead of checking it");
  CLI11_PARSE(app, argc, argv);
  load.lists = !registers;
  try {
    return run(load, repeats, path);
  } catch (const std::exception& error) {
    std::cerr << "ordeal-transactions-bench: " << error.what() << "\n";
    return 2;
  }
}
