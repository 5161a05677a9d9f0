// One run, from a test to its verdict. Call it while the process has a single thread, since it forks the sandbox.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string_view>

#include "harness/record/directory/test.h"
#include "harness/run/run_outcome.h"

namespace ordeal::harness {

// Where a run is stored, and what it prints. None of this changes what the run does.
struct RunOptions {
  enum class Output : std::uint8_t {
    none,
    log,      // steps and faults on standard error
    summary,  // the log and a live status; at the end, the summary on standard output
    json      // likewise, with results.json instead of the summary
  };

  std::filesystem::path store = "store";
  std::filesystem::path directory{};  // empty: a new one in the store
  bool holds_test = false;            // `directory` already holds the test; otherwise it must be new or empty
  Output output = Output::none;
  std::string_view ordeal_version{};  // for simulation.json
};

struct EndedRun {
  std::filesystem::path directory{};  // empty: the run did not start
  int exit_code = 0;                  // harness/record/results/exit_code.h

  RunOutcome outcome() const;  // call it before the next run
};

// Throws if the outside world fails before the sandbox is entered. The exit code reports later failures.
EndedRun run_test(const Test& test, const RunOptions& options);

}  // namespace ordeal::harness
