#include "harness/campaign/recorded_run.h"

#include <fmt/format.h>

#include "harness/config/config_error.h"
#include "harness/config/schedule_file.h"
#include "harness/report/model/results_json.h"
#include "harness/run/directory/struck_schedule.h"
#include "harness/run/record/run_events.h"
#include "harness/run/verdict/history_source.h"
#include "nemesis/plan/schedule_text.h"

namespace ordeal::harness {

namespace fs = std::filesystem;

RecordedRun read_recorded_run(const RunFolder& folder) {
  const fs::path scenario = folder.path() / "scenario.yaml";
  const bool plays_steps = fs::exists(scenario);
  for (const fs::path& file : {folder.plan(), folder.target(), plays_steps ? scenario : folder.schedule()}) {
    if (fs::exists(file)) continue;
    throw ConfigError(
        fmt::format("{}: not a run directory, because {} is missing; pass a directory such as store/latest",
                    folder.path().string(), file.filename().string()));
  }
  RecordedRun run{.plan = load_plan(folder.plan(), {}), .target_yaml = read_file(folder.target())};
  nemesis::Schedule drawn;
  if (plays_steps) {
    run.scenario = read_file(scenario);
  } else {
    drawn = schedule_from_json_lines(read_file(folder.schedule()), folder.schedule().string());
  }
  StruckSchedule struck(std::move(drawn));
  if (fs::exists(folder.history())) {
    for_each_event(folder.history(), [&](const checker::Event& event) {
      struck.observe(event);
      if (const auto began = run_began_of(event)) run.build = began->build;
    });
  }
  if (!plays_steps) run.schedule = struck.schedule();
  if (fs::exists(folder.results())) {
    run.results = results_in(folder);
    run.build = run.results->build;
  }
  return run;
}

StagedRun::StagedRun(const RecordedRun& run, const fs::path& folder)
    : folder_(fs::absolute(folder)),
      // A scenario is named after its file.
      scenario_(run.scenario ? folder_ / "scenario" / (run.plan.name + ".yaml") : fs::path()),
      schedule_(run.schedule.has_value()),
      patience_(patience_for(run.plan)) {
  fs::create_directories(folder_);
  const fs::path target = folder_ / "target.yaml";
  Plan plan = run.plan;
  plan.target = target.string();
  write_file(target, run.target_yaml);
  write_file(folder_ / "plan.yaml", to_yaml(plan));
  if (run.scenario) {
    fs::create_directories(scenario_.parent_path());
    write_file(scenario_, *run.scenario);
  }
  if (schedule_) write_file(folder_ / "schedule.jsonl", nemesis::to_json_lines(*run.schedule));
}

std::vector<std::string> StagedRun::command(const fs::path& program, const fs::path& binary, const fs::path& into,
                                            std::optional<std::uint64_t> seed) const {
  std::vector<std::string> words{program.string()};
  if (!scenario_.empty()) {
    words.insert(words.end(), {"scenario", scenario_, "--target", folder_ / "target.yaml"});
  } else {
    words.insert(words.end(), {"run", folder_ / "plan.yaml"});
    if (schedule_) words.insert(words.end(), {"--schedule", folder_ / "schedule.jsonl"});
    if (seed) words.insert(words.end(), {"--seed", std::to_string(*seed)});
  }
  if (!binary.empty()) words.insert(words.end(), {"--binary", binary.string()});
  words.insert(words.end(), {"--run-dir", into.string()});
  return words;
}

std::chrono::nanoseconds patience_for(const Plan& plan) {
  return plan.duration + plan.recovery_within + 2 * plan.check_time_limit + std::chrono::minutes(2);
}

}  // namespace ordeal::harness
