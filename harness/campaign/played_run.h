// Reads the result of a run that was played as a child process. Any thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "harness/report/results.h"

namespace ordeal::harness {

// silent: the run proves nothing, because the machine was too slow for it, or because ordeal itself did not finish it.
enum class RunStatus : std::uint8_t { passed, failed, silent };

struct PlayedRun {
  RunStatus outcome = RunStatus::silent;
  std::optional<Results> results{};  // nullopt: it produced none
  std::string why{};                 // for a failure its summary; for a silent run what went wrong
};

RunStatus counted_as(const Results& results);        // pure
std::string why_not_passed(const Results& results);  // pure; empty: it passed

// `folder` is the run's folder, `wait_status` how its process ended, and `output` a file with what it printed.
PlayedRun read_played_run(const std::filesystem::path& folder, int wait_status, const std::filesystem::path& output);

}  // namespace ordeal::harness
