// Reads the result of a run that was played as a child process. Any thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "harness/report/model/results.h"

namespace ordeal::harness {

// The index stores these numbers, so they must not change.
enum class RunStatus : std::uint8_t {
  passed = 0,
  failed = 1,
  silent = 2,           // inconclusive: the run proves nothing, for example because the machine was overloaded
  harness_failure = 3,  // ordeal crashed, hung, or ended with an error
};

constexpr bool is_conclusive(RunStatus status) {
  return status == RunStatus::passed || status == RunStatus::failed;
}

struct PlayedRun {
  RunStatus outcome = RunStatus::silent;
  std::optional<Results> results{};  // nullopt: it produced none
  std::string why{};                 // the reason if it did not pass
  bool crashed = false;              // a harness failure by a signal such as SIGABRT or SIGSEGV
};

RunStatus counted_as(const Results& results);        // pure
std::string why_not_passed(const Results& results);  // pure; empty: it passed

// `folder` is the run's folder, `wait_status` how its process ended, and `output` a file with what it printed.
// Results that a crashed run left behind never count as its verdict.
PlayedRun read_played_run(const std::filesystem::path& folder, int wait_status, const std::filesystem::path& output);

}  // namespace ordeal::harness
