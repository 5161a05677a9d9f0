#include "harness/campaign/recorded_run.h"

#include <fmt/format.h>

#include "harness/config/config_error.h"
#include "harness/config/schedule_file.h"
#include "harness/config/target.h"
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

RunSpec stage_run(const RecordedRun& run, const fs::path& directory) {
  const auto write = [&](const fs::path& name, const std::string& content) {
    fs::create_directories(directory / name.parent_path());
    write_file(directory / name, content);
    return fs::absolute(directory / name);
  };
  Plan plan = run.plan;
  plan.target = write("target.yaml", run.target_yaml);
  RunSpec spec{.file = write("plan.yaml", to_yaml(plan)), .seed = plan.seed, .limits = limits_of(plan)};
  if (run.scenario) {
    spec.is_scenario = true;
    spec.file = write("scenario/" + plan.name + ".yaml", *run.scenario);  // a scenario is named after its file
    spec.target = plan.target;
    spec.limits = limits_of_scenario(spec.file, parse_target(run.target_yaml, plan.target));
  } else if (run.schedule) {
    spec.schedule = write("schedule.jsonl", nemesis::to_json_lines(*run.schedule));
  }
  return spec;
}

}  // namespace ordeal::harness
