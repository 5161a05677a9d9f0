// Reads from a run folder what is needed to play the run again. Any thread.

#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/config/plan.h"
#include "harness/report/model/results.h"
#include "harness/run/directory/run_folder.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

struct RecordedRun {
  Plan plan{};  // including its seed
  std::string target_yaml{};
  // As the faults really struck (struck_schedule.h); nullopt: it must be drawn from the plan.
  std::optional<nemesis::Schedule> schedule{};
  std::optional<std::string> scenario{};  // the text of a scenario, which has no schedule
  Build build{};                          // the build that was tested
  std::optional<Results> results{};       // nullopt: the run was never judged
};

// Throws ConfigError, naming the folder and the cure, if it is no run folder.
RecordedRun read_recorded_run(const RunFolder& folder);

// Puts the files for a new run into a folder, and makes the command that plays it.
class StagedRun {
 public:
  // Writes the files: plan.yaml, target.yaml, and schedule.jsonl or scenario.yaml.
  StagedRun(const RecordedRun& run, const std::filesystem::path& folder);

  // `program` is ordeal, `binary` the nodes' program, `into` the new run's folder. `seed` replaces the plan's.
  std::vector<std::string> command(const std::filesystem::path& program, const std::filesystem::path& binary,
                                   const std::filesystem::path& into,
                                   std::optional<std::uint64_t> seed = std::nullopt) const;
  std::chrono::nanoseconds patience() const { return patience_; }  // a run that takes longer hangs

 private:
  std::filesystem::path folder_;
  std::filesystem::path scenario_;  // the scenario's file; empty: there is none
  bool schedule_;
  std::chrono::nanoseconds patience_;
};

// How long a run of this plan may take, including start, recovery and judgement.
std::chrono::nanoseconds patience_for(const Plan& plan);

}  // namespace ordeal::harness
