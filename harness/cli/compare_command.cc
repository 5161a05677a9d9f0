// `ordeal compare PLAN --targets A,B`: runs the same seeds and schedules on each target, and prints one table.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <map>
#include <memory>
#include <optional>

#include "harness/batch/import/test_importer.h"
#include "harness/batch/machine_use.h"
#include "harness/batch/run_batch.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/history/history_source.h"
#include "harness/record/results/exit_code.h"
#include "harness/report/comparison.h"
#include "harness/run/process/interruption.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/run/process/program.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

struct CompareFlags {
  std::optional<std::chrono::nanoseconds> time_limit;
  std::string plan;
  std::vector<std::string> targets;
  std::vector<std::string> overrides;
  std::vector<std::uint64_t> seeds;
  std::string store = "store";
  int jobs = 0;
  bool json = false;
};

Stalls stalls_of(const RunDirectory& folder, const Results& results) {
  std::vector<std::chrono::nanoseconds> ok;
  FaultSpans spans;
  for_each_event(folder.history(), [&](const checker::Event& event) {
    spans.observe(event);
    if (event.process != checker::nemesis_process && event.type == checker::EventType::ok) ok.push_back(event.time);
  });
  return longest_stalls(ok, spans.spans(), results.load_began, results.load_ended);
}

ComparedRun compared_run(const RunSpec& spec, const RunOutcome& outcome) {
  ComparedRun run{.target = spec.test.target.target.name,
                  .seed = spec.test.seed(),
                  .verdict = outcome.status == RunStatus::harness_failure ? "harness failure"
                                                                          : checker::to_string(outcome.verdict()),
                  .why = outcome.reason,
                  .folder = as_typed(spec.directory)};
  if (!outcome.results) return run;
  const Results& results = *outcome.results;
  const double load = std::chrono::duration<double>(results.load_ended - results.load_began).count();
  if (load > 0) run.ok_per_second = static_cast<double>(all_operations(results).ok) / load;
  run.latencies = results.latencies;
  run.longest_stall = results.longest_stall;
  run.stalls = stalls_of(RunDirectory(spec.directory), results);
  return run;
}

// The runs by seed, then by target. Finds every reason why a target cannot run the plan.
std::vector<RunSpec> runs_to_compare(CompareFlags flags) {
  TestImporter importer;
  std::vector<TestRequest> requests;
  for (const std::string& target : flags.targets) {
    requests.push_back(
        {.name = flags.plan, .target = target, .overrides = flags.overrides, .time_limit = flags.time_limit});
    const Test test = importer.load(requests.back());
    requests.back().overrides.push_back(fmt::format("name={}-{}", test.settings().name, test.target.target.name));
    if (flags.seeds.empty()) flags.seeds = {test.seed()};
  }
  std::vector<RunSpec> runs;
  for (const std::uint64_t seed : flags.seeds) {
    for (TestRequest& request : requests) {
      request.seed = seed;
      const Test test = importer.load(request);
      runs.push_back({.test = test, .series = fs::path(flags.store) / test.settings().name});
    }
  }
  return runs;
}

int compare(const CompareFlags& flags) {
  const std::vector<RunSpec> runs = runs_to_compare(flags);
  remember_interruptions();
  outlive_readers();
  std::vector<ComparedRun> table;
  std::map<std::uint64_t, std::string> schedule_of_seed;
  ExitCode code = ExitCode::valid;
  fs::path worst_run;
  const auto add_row = [&](const RunSpec& run, const RunOutcome& outcome) {
    const ComparedRun& row = table.emplace_back(compared_run(run, outcome));
    os::log_info("{}, seed {}: {}", row.target, row.seed, row.verdict);
    const ExitCode own = outcome.end == RunEnd::rejected ? ExitCode::usage : exit_code_of(outcome.status);
    code = worse(code, own);
    if (!outcome.results) return;
    if (code == own) worst_run = run.directory;
    const std::string schedule = read_file(RunDirectory(run.directory).schedule());
    if (schedule_of_seed.try_emplace(row.seed, schedule).first->second == schedule) return;
    os::log_info(
        "seed {}: {} has a different fault schedule, because `faults: swarm` depends on the "
        "target's knobs",
        row.seed, row.target);
  };
  const int default_jobs = runs.front().limits.uses_hosts ? 1 : std::max(1, usable_cpus() / 4);
  run_in_order(runs, add_row, {.jobs = flags.jobs > 0 ? flags.jobs : default_jobs});
  if (table.size() < runs.size()) {
    os::log_info("interrupted; {} of {} runs are not in the table", runs.size() - table.size(), runs.size());
    code = worse(code, ExitCode::inconclusive);
  }
  fmt::print("{}", flags.json ? to_json(table) + "\n" : to_table(table));
  if (!flags.json && !worst_run.empty()) print_next({"report", as_typed(worst_run)});
  return static_cast<int>(code);
}

}  // namespace

Action declare_compare(CLI::App& app) {
  auto flags = std::make_shared<CompareFlags>();
  app.add_option("PLAN", flags->plan, "Plan file, or the name of a shipped plan; its `target` key is ignored")
      ->required();
  app.add_option("--targets", flags->targets, "Comma-separated names or paths of the targets to compare")
      ->required()
      ->type_name("TARGET,...")
      ->delimiter(',');
  app.add_option("--seeds", flags->seeds,
                 "Comma-separated seeds; each target runs once per seed (default: the plan's seed, or random)")
      ->delimiter(',')
      ->transform(seed_number());
  add_jobs(app, flags->jobs, "one per four CPUs, so that runs do not distort each other's figures");
  add_set(app, flags->overrides);
  add_time_limit(app, flags->time_limit, "Duration of the workload, such as 60 or 5m (sets `duration`)");
  add_jepsen_flags(app, flags->overrides);
  add_store(app, flags->store, "the runs, in subdirectories named PLAN-TARGET");
  app.add_flag("--json", flags->json, "Print a JSON array of the runs instead of the table");
  app.footer(
      "Example: ordeal compare quickstart --targets raftd,etcd --seeds 7,8 --set duration=20s\n\n"
      "Exit codes:\n"
      "  0    Every run is valid\n"
      "  1    A run is invalid or unavailable\n"
      "  2    No run failed, but a run is inconclusive, or the command was interrupted\n"
      "  254  Usage error, or a target does not support the plan; nothing was started\n"
      "  255  Harness failure in any run");
  return [flags] { return compare(*flags); };
}

}  // namespace ordeal::harness
