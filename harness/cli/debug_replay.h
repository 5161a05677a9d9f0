// `ordeal replay RUN --until TIME --debug NODE`: replays a deterministic run, and attaches gdb. Main thread only.

#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "harness/batch/import/recorded_run.h"
#include "harness/run/directory/run_folder.h"

namespace ordeal::harness {

struct DebugOptions {
  std::string node;
  std::chrono::nanoseconds until;
  std::vector<std::string> gdb_commands;
};

int debug_replay(const RunFolder& folder, RecordedRun run,
                 const DebugOptions& options);  // returns the exit code when gdb has ended

}  // namespace ordeal::harness
