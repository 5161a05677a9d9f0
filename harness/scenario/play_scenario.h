// Plays one scenario on a cluster of its own, from the sandbox to the verdict, as `ordeal scenario NAME` does. Must be
// called while the program has only one thread, since it forks the sandbox.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "harness/config/target.h"
#include "harness/report/model/results.h"
#include "harness/scenario/scenario.h"

namespace ordeal::harness {

struct ScenarioRequest {
  Scenario scenario;
  std::string scenario_yaml;  // the texts, which are kept in the run folder
  std::uint64_t seed = 0;     // the seed from which it was drawn; 0: it was not drawn
  Target target;
  std::string target_yaml;
  std::filesystem::path binary;  // the path of the target's program
  std::filesystem::path store = "store";
  std::filesystem::path folder{};  // empty: a new one is made in the store
  std::string repeat_command;
  bool compact = false;    // keep only a small folder (harness/run/directory/small_folder.h)
  bool say_steps = false;  // prints each step on standard error after it was played
};

struct PlayedScenario {
  std::filesystem::path folder;
  int exit_code = 0;                 // exit_code.h
  std::optional<Results> results{};  // nullopt: the harness failed before there were any
};

// Throws if the outside world fails before the sandbox is entered. Later failures are reported by the exit code.
PlayedScenario play_scenario(const ScenarioRequest& request);

}  // namespace ordeal::harness
