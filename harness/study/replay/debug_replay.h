// `ordeal replay RUN --until TIME --debug NODE`: replays a deterministic run, and attaches gdb. Main thread only.

#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "harness/record/directory/recorded_run.h"
#include "harness/record/directory/run_directory.h"

namespace ordeal::harness {

struct DebugOptions {
  std::string node;
  std::chrono::nanoseconds until;
  std::vector<std::string> gdb_commands;
};

int debug_replay(const RunDirectory& folder, RecordedRun run,
                 const DebugOptions& options);  // returns the exit code when gdb has ended

}  // namespace ordeal::harness
