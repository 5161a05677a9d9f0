// Classifies how a run ended. Every command that counts runs uses this classification. Any thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "harness/record/results/exit_code.h"
#include "harness/record/results/results.h"
#include "harness/run/process/failure.h"

namespace ordeal::harness {

// The index of a campaign stores these numbers, so they must not change.
enum class RunStatus : std::uint8_t { passed = 0, failed = 1, inconclusive = 2, harness_failure = 3 };

constexpr bool is_conclusive(RunStatus status) {
  return status == RunStatus::passed || status == RunStatus::failed;
}

const char* label_of(RunStatus status);  // "passed", "FAILED", ...
ExitCode exit_code_of(RunStatus status);

enum class RunEnd : std::uint8_t {
  checked,  // the verdict determines the status
  // Inconclusive:
  overloaded,   // valid, but the machine was too slow for at least a quarter of the load
  skipped,      // the target does not support the scenario
  interrupted,  // by a signal, before it had results
  // Harness failures:
  rejected,     // usage error
  not_started,  // an error before any node was started, such as a missing sandbox
  no_cluster,   // the nodes did not become ready
  error,        // a later error
  crashed,      // by a signal such as SIGABRT or SIGSEGV
  hung,
};

struct RunOutcome {
  RunStatus status = RunStatus::harness_failure;
  RunEnd end = RunEnd::error;
  std::string reason{};              // why it did not pass
  std::optional<Results> results{};  // present if it ended as `checked` or `overloaded`
  std::string error{};               // the first line of its Failure
  std::string log{};                 // its standard error, for people
  std::chrono::nanoseconds cpu{0};   // of the run and its nodes, if it was a child process

  bool saw_overload() const { return results && results->overloaded.count() > 0; }
  checker::Verdict verdict() const { return end == RunEnd::checked ? results->verdict : checker::Verdict::unknown; }
};

RunOutcome classify_run(Results results);  // pure

// Classifies a process of ordeal that has ended. Results that a crashed run left in `directory` never count.
RunOutcome classify_run(const std::filesystem::path& directory, int wait_status, const Failure& failure);

}  // namespace ordeal::harness
