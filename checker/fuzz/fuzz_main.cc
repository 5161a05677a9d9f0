// ordeal-checker-fuzz: gives random small histories to every engine, and compares the answers with trying every order.

#include <fmt/format.h>
#include <signal.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <iostream>

#include "checker/fuzz/fuzz_run.h"

namespace ordeal::checker {
namespace {

volatile sig_atomic_t interrupted = 0;

void interrupt(int) {
  interrupted = 1;
}

void print(const FuzzResult& result, std::chrono::duration<double> took) {
  fmt::print("{} histories in {:.1f} s, {} valid;", result.histories, took.count(), result.valid);
  for (const auto& [model, count] : result.by_model) fmt::print(" {} {}", model, count);
  fmt::print("\n{:<24} {:>12} {:>12} {:>12}\n", "engine", "valid", "invalid", "silent");
  for (std::size_t i = 0; i < result.by_engine.size(); ++i) {
    const FuzzTally& tally = result.by_engine[i];
    fmt::print("{:<24} {:>12} {:>12} {:>12}\n", fuzzed_engines()[i].name, tally.valid, tally.invalid, tally.silent);
  }
}

int run(FuzzOptions options, double minutes) {
  const auto began = std::chrono::steady_clock::now();
  const auto elapsed = [began] { return std::chrono::duration<double>(std::chrono::steady_clock::now() - began); };
  options.stop = [&] { return interrupted != 0 || (minutes > 0 && elapsed().count() > 60 * minutes); };
  const FuzzResult result = fuzz(options);
  print(result, elapsed());
  if (!result.mismatch) {
    fmt::print("no mismatch\n");
    return 0;
  }
  fmt::print("MISMATCH: {}", described(*result.mismatch, options));
  return 1;
}

}  // namespace
}  // namespace ordeal::checker

int main(int argc, char** argv) {
  using namespace ordeal::checker;
  CLI::App app{
      "Compare every engine of the checker with exhaustive search on small random histories.\n"
      "  ordeal-checker-fuzz --count 100000000 --shard 0 --shards 2"};
  FuzzOptions options;
  std::string model;
  double minutes = 0;
  app.add_option("--seed", options.seed)->capture_default_str();
  app.add_option("--first", options.first, "Index of the first history")->capture_default_str();
  app.add_option("--count", options.count, "Total number of histories across all shards")->capture_default_str();
  app.add_option("--shard", options.shard, "Index of the shard to check, starting at 0")->capture_default_str();
  app.add_option("--shards", options.shards, "Number of shards")->check(CLI::PositiveNumber);
  app.add_option("--minutes", minutes, "Stop after this many minutes (0: no limit)")->capture_default_str();
  app.add_option("--operations", options.most_operations, "Maximum number of operations per history")
      ->check(CLI::Range(2, 10));
  app.add_flag("--middling", options.middling,
               "Use register histories of 10 to 60 operations, with the search engine as the oracle");
  app.add_option("--model", model, "Test only this model");
  app.add_option("--engine", options.engine, "Test only this engine");
  CLI11_PARSE(app, argc, argv);
  if (!model.empty() && !(options.model = model_named(model))) {
    std::cerr << "ordeal-checker-fuzz: unknown model \"" << model << "\"\n";
    return 2;
  }
  signal(SIGINT, interrupt);
  signal(SIGTERM, interrupt);
  return run(options, minutes);
}
