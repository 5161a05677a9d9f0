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
  fmt::print("{} transactions on {}: {}, {:.3f} s, {:.0f} a second, {:.0f} bytes each\n", load.transactions,
             load.lists ? "lists" : "registers", measured.verdict, measured.ns / 1e9, count / measured.ns * 1e9,
             static_cast<double>(measured.peak_bytes) / count);
  return measured.verdict == (load.stale ? "invalid" : "valid") ? 0 : 1;
}

}  // namespace
}  // namespace ordeal::checker

int main(int argc, char** argv) {
  using namespace ordeal::checker;
  CLI::App app{
      "Measures how fast transactions are judged, from memory. They are drawn as clients of a strictly serializable "
      "store\n"
      "see them; ends with 1 when the verdict is wrong.\n"
      "  ordeal-transactions-bench --transactions 1000000\n"
      "  ordeal-transactions-bench --registers --write history.jsonl"};
  TransactionLoad load;
  bool registers = false;
  std::size_t repeats = 5;
  std::string path;
  app.add_flag("--registers", registers, "registers instead of lists");
  app.add_option("--transactions", load.transactions)->capture_default_str();
  app.add_option("--processes", load.processes)->capture_default_str();
  app.add_option("--objects", load.objects_at_once, "that are accessed at one time")->capture_default_str();
  app.add_option("--writes", load.writes_to_an_object, "to an object before a fresh one takes its place")
      ->capture_default_str();
  app.add_option("--accesses", load.most_accesses, "of a transaction, at most")->capture_default_str();
  app.add_option("--info", load.info_percent, "percent of the transactions whose fate nobody knows")
      ->capture_default_str();
  app.add_flag("--snapshots", load.snapshots, "the store gives snapshot isolation, and is judged by that");
  app.add_option("--lag", load.lag, "reads miss up to so many transactions; real time is not demanded then");
  app.add_flag("--stale", load.stale, "one transaction in the middle reads the past");
  app.add_option("--seed", load.seed)->capture_default_str();
  app.add_option("--repeats", repeats, "the fastest of so many runs counts")->capture_default_str();
  app.add_option("--write", path, "write the history as JSON Lines instead");
  CLI11_PARSE(app, argc, argv);
  load.lists = !registers;
  try {
    return run(load, repeats, path);
  } catch (const std::exception& error) {
    std::cerr << "ordeal-transactions-bench: " << error.what() << "\n";
    return 2;
  }
}
