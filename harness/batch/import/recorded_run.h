// Reads from a run folder what is needed to play the run again. Any thread.

#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/batch/run_spec.h"
#include "harness/config/plan.h"
#include "harness/report/model/results.h"
#include "harness/run/directory/run_folder.h"
#include "harness/run/directory/simulation_file.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

struct RecordedRun {
  Plan plan{};  // including its seed
  std::string target_yaml{};
  // As the faults really struck (struck_schedule.h); nullopt: it must be drawn from the plan.
  std::optional<nemesis::Schedule> schedule{};
  std::optional<std::string> scenario{};        // the text of a scenario, which has no schedule
  Build build{};                                // the build that was tested
  std::optional<Results> results{};             // nullopt: the run was never judged
  std::optional<SimulationInput> simulation{};  // nullopt: it is repeated in real time
};

// Marks a run directory as an unpacked bundle (bundle/write_bundle.h), which comes from another machine.
inline constexpr const char* bundle_manifest = "bundle.json";
bool is_bundle(const RunFolder& folder);

// Removes the hosts on which the run was recorded.
void run_locally(RecordedRun& run);

// Of a generated or exploratory scenario, returns only the steps up to its failure or its time limit.
// Throws ConfigError, naming the folder and the cure, if it is no run folder.
RecordedRun read_recorded_run(const RunFolder& folder);

// Writes the input files of the run into `directory`: plan.yaml, target.yaml, and the schedule or scenario. The result
// executes them, once the caller has added a binary and a run directory.
RunSpec stage_run(const RecordedRun& run, const std::filesystem::path& directory);

}  // namespace ordeal::harness
