// One run, from a script to its verdict. Call it while the process has a single thread, since it forks the sandbox.

#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

#include "harness/config/target.h"
#include "harness/script/script.h"

namespace ordeal::harness {

struct RunRequest {
  enum class Output : std::uint8_t {
    none,
    log,      // steps and faults on standard error
    summary,  // the log and a live status; at the end, the summary on standard output
    json      // likewise, with results.json instead of the summary
  };

  script::Script script;  // with a seed
  Target target;          // as its file defines it, without the script's knobs and arguments
  std::string target_yaml;
  std::filesystem::path binary;
  std::filesystem::path store = "store";
  std::filesystem::path directory{};             // empty: a new one in the store
  std::map<std::string, std::string> sources{};  // more files for the run directory, by name
  std::string repeat_command{};
  script::Duration time_limit = script::Duration::max();  // from the first step; no step starts later
  bool keep_going = false;                                // after a violation
  bool compact = false;                                   // harness/run/directory/small_folder.h
  Output output = Output::none;
  bool deterministic = false;
  std::filesystem::path simulation{};  // a simulation.json whose input overrides this request; implies `deterministic`
  std::string_view ordeal_version{};   // for simulation.json
};

struct ScriptRun {
  std::filesystem::path directory;
  int exit_code = 0;  // harness/report/model/exit_code.h
};

// Throws if the outside world fails before the sandbox is entered. The exit code reports later failures.
ScriptRun run_script(RunRequest request);

}  // namespace ordeal::harness
