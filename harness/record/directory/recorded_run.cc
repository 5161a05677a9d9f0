#include "harness/record/directory/recorded_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "harness/record/directory/injected_schedule.h"
#include "harness/record/directory/test_files.h"
#include "harness/record/events/run_events.h"
#include "harness/record/history/history_source.h"
#include "harness/spec/generate/from_plan.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/spec/script/names.h"

namespace ordeal::harness {

namespace fs = std::filesystem;

namespace {

// A directed test stays complete: a replay with a fixed build must pass its later assertions too.
void drop_steps_after(std::uint64_t line, RecordedRun& run) {
  using enum checker::EventType;
  script::Script script = run.test.script;
  if (!script.is_search()) return;
  auto end = std::ranges::find_if(script.steps, [&](const auto& step) { return std::cmp_greater(step.line, line); });
  // The step during which a violation or a crash occurred had not ended.
  if (end != script.steps.end() && (run.results->seen_online || !unexpected_exits(*run.results).empty())) ++end;
  if (end == script.steps.end()) return;
  script.steps.erase(end, script.steps.end());
  script::Scope scope(script.settings);
  for (const script::Step& step : script.steps) scope.add(step);
  for (const std::string& request : scope.defined(script::Name::Kind::request))
    script.steps.push_back({script::Receive{request, {.types = {ok, fail, info}}}});
  run.test = with_script(run.test, script);
}

}  // namespace

void require_failure(const RecordedRun& run, const RunDirectory& directory, const std::string& command) {
  if (run.has_failed()) return;
  throw ConfigError(
      fmt::format("nothing to {}: this run did not fail or has no verdict yet; `ordeal check {}` computes the verdict",
                  command, shell_word(as_typed(directory.path()))));
}

bool is_bundle(const RunDirectory& directory) {
  return fs::exists(directory.path() / bundle_manifest);
}

RecordedRun read_recorded_run(const RunDirectory& directory) {
  RecordedRun run{read_test(directory)};
  Test& test = run.test;
  InjectedSchedule struck(schedule_in(test.script));
  int line_at_crash = 0;  // under load, a script continues after a crash
  bool has_crashed = false;
  if (fs::exists(directory.history())) {
    for_each_event(directory.history(), [&](const checker::Event& event) {
      struck.observe(event);
      if (const auto began = run_began_of(event)) run.build = began->build;
      if (const auto exit = exit_of(event)) has_crashed |= !exit->expected;
      if (const auto step = step_of(event); step && !has_crashed) line_at_crash = std::max(line_at_crash, step->line);
    });
  }
  if (test.policy.is_schedule) test = with_schedule(test, test.settings(), struck.schedule());
  if (fs::exists(directory.results())) {
    run.results = results_in(directory);
    run.build = run.results->build;
    const bool is_crash = has_crashed && run.results->failures.size() == 1 &&
                          first_failure(*run.results).is_of(checker::CheckKind::exits);
    const std::uint64_t line = is_crash ? static_cast<std::uint64_t>(line_at_crash) : run.results->last_step_line;
    if (line > 0 && (run.has_failed() || run.results->verdict == checker::Verdict::valid)) drop_steps_after(line, run);
  }
  if (is_bundle(directory)) {
    run.build.program.clear();  // the target names it
    test = without_hosts(test);
  }
  test.build = run.build.program;
  test.clock = {};
  test.command.clear();
  // A replay keeps its evidence, ends at the first violation, and reaches the last step however long that takes.
  test.policy.compact = test.policy.keep_going = false;
  test.policy.time_limit_ns = Policy().time_limit_ns;
  return run;
}

bool can_replay_exactly(const RunDirectory& directory) {
  return is_simulated(directory) && !is_bundle(directory) &&
         read_simulation(directory.path() / simulation_file).is_complete;
}

RecordedRun read_simulated_run(const RunDirectory& directory, bool must_be_complete) {
  RecordedRun run = read_recorded_run(directory);
  SimulationRecord record = read_simulation(directory.path() / simulation_file);
  if (must_be_complete && !record.is_complete) {
    throw ConfigError(
        fmt::format("{}: the run was interrupted or ended with an error, so it cannot be repeated exactly; use "
                    "--real-time, or run it again: {}",
                    as_typed(directory.path()), record.input.command));
  }
  record.input.debug.reset();
  for (auto& [name, value] : record.input.environment) {  // a bundle has no local paths
    const char* own = std::getenv(name.c_str());
    if (is_bundle(directory) && own != nullptr && (name.ends_with("PATH") || name.ends_with("HOME"))) value = own;
  }
  run.test = repeating(read_test(directory), record.input);
  run.test.build = run.build.program;
  run.test.policy.compact = false;
  return run;
}

RecordedRun read_reproducer(const RunDirectory& directory) {
  RecordedRun run = read_recorded_run(directory);
  const fs::path file = fs::exists(directory.regression())    ? directory.regression()
                        : fs::exists(directory.shrunk_plan()) ? directory.shrunk_plan()
                                                              : directory.shrunk_scenario();
  const bool is_plan = file == directory.shrunk_plan();
  if (!fs::exists(file) || read_file(file).starts_with(exactly_shrunk_mark)) return run;
  const Test shrunk = is_plan ? with_schedule(run.test, load_plan(file, {}))
                              : with_listing(run.test, read_input_file(file, "scenario"), file.stem());
  run.test = with_seed(is_bundle(directory) ? without_hosts(shrunk) : shrunk, run.test.seed());
  run.shrunk = file.filename();
  return run;
}

}  // namespace ordeal::harness
