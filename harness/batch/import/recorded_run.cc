#include "harness/batch/import/recorded_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/config/config_error.h"
#include "harness/config/schedule_file.h"
#include "harness/config/target.h"
#include "harness/report/model/results_json.h"
#include "harness/run/directory/struck_schedule.h"
#include "harness/run/record/run_events.h"
#include "harness/run/verdict/history_source.h"
#include "harness/script/names.h"
#include "harness/script/scenario.h"
#include "nemesis/plan/schedule_text.h"

namespace ordeal::harness {

namespace fs = std::filesystem;

namespace {

// A directed test stays complete: a replay with a fixed build must pass its later assertions too.
void drop_steps_after(std::uint64_t line, RecordedRun& run) {
  using enum checker::EventType;
  const Target target = parse_target(run.target_yaml, "target.yaml");
  const script::Scenario scenario = script::parse_scenario(*run.scenario, run.plan.name + ".yaml", target.name);
  if (!scenario.script.is_search()) return;
  script::Script script = compile(scenario, target).script;
  auto end = std::ranges::find_if(script.steps, [&](const auto& step) { return std::cmp_greater(step.line, line); });
  // The step during which a violation or a crash occurred had not ended.
  if (end != script.steps.end() && (run.results->seen_online || !unexpected_exits(*run.results).empty())) ++end;
  if (end == script.steps.end()) return;
  script.steps.erase(end, script.steps.end());
  script::Scope scope(script.settings);
  for (const script::Step& step : script.steps) scope.add(step);
  for (const std::string& request : scope.defined(script::Name::Kind::request))
    script.steps.push_back({script::Receive{request, {.types = {ok, fail, info}}}});
  run.scenario = to_yaml(script);
}

}  // namespace

bool is_bundle(const RunFolder& folder) {
  return fs::exists(folder.path() / bundle_manifest);
}

void run_locally(RecordedRun& run) {
  run.plan.hosts.clear();
  if (!run.scenario) return;
  const Target target = parse_target(run.target_yaml, "target.yaml");
  script::Script script =
      compile(script::parse_scenario(*run.scenario, run.plan.name + ".yaml", target.name), target).script;
  if (!std::exchange(script.settings.hosts, {}).empty()) run.scenario = to_yaml(script);
}

RecordedRun read_recorded_run(const RunFolder& folder) {
  const fs::path scenario = folder.path() / "scenario.yaml";
  const bool plays_steps = fs::exists(scenario);
  for (const fs::path& file : {folder.plan(), folder.target(), plays_steps ? scenario : folder.schedule()}) {
    if (fs::exists(file)) continue;
    throw ConfigError(
        fmt::format("{}: not a run directory, because {} is missing; pass a directory such as store/latest",
                    folder.path().string(), file.filename().string()));
  }
  RecordedRun run{.plan = load_plan(folder.plan(), {}), .target_yaml = load_target_file(folder.target(), {}).yaml};
  nemesis::Schedule drawn;
  if (plays_steps) {
    run.scenario = read_file(scenario);
  } else {
    drawn = schedule_from_json_lines(read_file(folder.schedule()), folder.schedule().string());
  }
  StruckSchedule struck(std::move(drawn));
  int line_at_crash = 0;  // under load, a script continues after a crash
  bool has_crashed = false;
  if (fs::exists(folder.history())) {
    for_each_event(folder.history(), [&](const checker::Event& event) {
      struck.observe(event);
      if (const auto began = run_began_of(event)) run.build = began->build;
      if (const auto exit = exit_of(event)) has_crashed |= !exit->expected;
      if (const auto step = step_of(event); step && !has_crashed) line_at_crash = std::max(line_at_crash, step->line);
    });
  }
  if (!plays_steps) run.schedule = struck.schedule();
  if (fs::exists(folder.results())) {
    run.results = results_in(folder);
    run.build = run.results->build;
    const bool is_crash = has_crashed && run.results->fingerprint.starts_with("exits/");
    const std::uint64_t line = is_crash ? static_cast<std::uint64_t>(line_at_crash) : run.results->last_step_line;
    const bool is_decided = !run.results->fingerprint.empty() || run.results->verdict == checker::Verdict::valid;
    if (plays_steps && is_decided && line > 0) drop_steps_after(line, run);
  }
  if (is_bundle(folder)) {
    run.build.program.clear();  // the target names it
    run_locally(run);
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
  spec.deterministic = run.simulation.has_value();
  if (run.simulation) spec.simulation = write(simulation_file, to_json(SimulationRecord{*run.simulation}));
  return spec;
}

}  // namespace ordeal::harness
