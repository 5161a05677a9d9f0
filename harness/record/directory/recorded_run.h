// Imports a run directory of any version as the test that repeats the run. Executes nothing. Any thread.
#pragma once

#include <optional>
#include <string>

#include "harness/record/directory/run_directory.h"
#include "harness/record/directory/test.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

struct RecordedRun {
  Test test{};
  Build build{};                     // that was tested
  std::optional<Results> results{};  // nullopt: the run has no verdict
  std::string shrunk{};              // the file that `test` comes from; empty: it repeats the run itself

  bool has_failed() const { return results && !results->fingerprint.empty(); }
};

// Throws ConfigError unless it has failed. `command` is the one that needs a failure, such as "shrink".
void require_failure(const RecordedRun& run, const RunDirectory& directory, const std::string& command);

// Marks a run directory as an unpacked bundle (write_bundle.h), which comes from another machine.
inline constexpr const char* bundle_manifest = "bundle.json";
bool is_bundle(const RunDirectory& directory);

// All readers throw ConfigError, with the directory and a hint.

// For real time. A schedule has the faults as they were injected (injected_schedule.h). A search has only the steps up
// to its failure or its time limit.
RecordedRun read_recorded_run(const RunDirectory& directory);

// Whether the run was deterministic, reached its end, and comes from this machine.
bool can_replay_exactly(const RunDirectory& directory);
// The test exactly as it was.
RecordedRun read_simulated_run(const RunDirectory& directory, bool must_be_complete = true);

// Begins a shrunk scenario that was made for one simulated seed, and says little about real time.
inline constexpr const char* exactly_shrunk_mark = "# Fails with --deterministic";
// The smallest known test for the failure, in real time. Prefers the shrunk plan to the shrunk scenario, because its
// failure rate rests on more runs.
RecordedRun read_reproducer(const RunDirectory& directory);

}  // namespace ordeal::harness
