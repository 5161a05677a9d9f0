// One run, from plan to verdict, as `ordeal run` does it. Must be called while the program has only one thread, since
// it forks the sandbox.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "harness/config/plan.h"
#include "harness/config/target.h"
#include "harness/report/model/results.h"
#include "harness/run/directory/run_folder.h"

namespace ordeal::harness {

struct RunRequest {
  Plan plan;  // including its seed
  Target target;
  std::string target_yaml;       // its text, which is kept in the run folder
  std::filesystem::path binary;  // the path of the target's program
  std::filesystem::path store = "store";
  std::filesystem::path folder{};               // empty: a new one is made in the store
  std::optional<nemesis::Schedule> schedule{};  // nullopt: drawn from the seed
  std::string repeat_command{};                 // what a user types to repeat this run
  bool keep_going = false;                      // go on with the load after a violation
  bool compact = false;                         // keep only a small folder (small_folder.h)
  bool json = false;                            // results as JSON on standard output instead of the summary
};

// Writes plan and schedule into a new run folder, enters the sandbox, runs load and faults, judges, and reports.
// Returns the exit code (exit_code.h). Throws if the outside world fails: SandboxError, ClusterError, ...
int run(const RunRequest& request);

}  // namespace ordeal::harness
