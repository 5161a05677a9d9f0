// `ordeal compare PLAN --targets A,B`: runs the same seeds and schedules on each target, and prints one table.
//
// Each run is an `ordeal run` of its own. They run one after the other, so that none disturbs the timing of another.

#include <fmt/format.h>
#include <poll.h>
#include <sys/wait.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <memory>
#include <optional>
#include <random>

#include "harness/children/child.h"
#include "harness/children/last_words.h"
#include "harness/cli/fitted_plan.h"
#include "harness/cli/program.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/config/plan.h"
#include "harness/config/target.h"
#include "harness/report/comparison.h"
#include "harness/report/model/exit_code.h"
#include "harness/report/model/results_json.h"
#include "harness/run/directory/run_folder.h"
#include "harness/run/process/interruption.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/run/verdict/history_source.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

struct CompareFlags {
  std::string plan;
  std::vector<std::string> targets;
  std::vector<std::string> overrides;
  std::vector<std::uint64_t> seeds;
  std::string store = "store";
  bool json = false;
};

struct Contestant {
  std::string named;  // as the user named it
  Target target;
  std::string run_name;  // the name of its run folders: PLAN-TARGET
};

std::vector<std::string> with_target(const CompareFlags& flags, const std::string& target) {
  std::vector<std::string> overrides = flags.overrides;
  overrides.push_back("target=" + target);
  return overrides;
}

// Finds every reason why a target cannot run this plan before the first run.
std::vector<Contestant> contestants(const CompareFlags& flags) {
  std::vector<Contestant> all;
  for (const std::string& name : flags.targets) {
    FittedPlan fitted = fitted_plan(flags.plan, with_target(flags, name), std::nullopt, "");
    const std::string run_name = fitted.plan.name + "-" + fitted.target.name;
    all.push_back({.named = name, .target = std::move(fitted.target), .run_name = run_name});
  }
  return all;
}

std::vector<std::uint64_t> seeds_of(const CompareFlags& flags) {
  if (!flags.seeds.empty()) return flags.seeds;
  const Plan plan = load_plan(find_plan(flags.plan, config_folder()), with_target(flags, flags.targets.front()));
  std::random_device device;
  return {plan.seed.value_or(device())};
}

// nullopt: interrupted, and nothing of the run is left running.
std::optional<int> run_child(const CompareFlags& flags, const Contestant& one, std::uint64_t seed,
                             const fs::path& output) {
  std::vector<std::string> words{program_file(), "run", flags.plan, "--seed", std::to_string(seed)};
  for (const std::string& override : with_target(flags, one.named)) words.insert(words.end(), {"--set", override});
  words.insert(words.end(), {"--set", "name=" + one.run_name, "--store", flags.store});
  Child child(words, output);
  pollfd ended{.fd = child.pollable(), .events = POLLIN, .revents = 0};
  while (!child.wait_status()) {
    if (interrupted()) return std::nullopt;
    ::poll(&ended, 1, 250);
  }
  const int status = *child.wait_status();
  return WIFEXITED(status) ? WEXITSTATUS(status) : static_cast<int>(ExitCode::harness_failure);
}

Stalls stalls_of(const RunFolder& folder, const Results& results) {
  std::vector<std::chrono::nanoseconds> ok;
  FaultSpans spans;
  for_each_event(folder.history(), [&](const checker::Event& event) {
    spans.observe(event);
    if (event.process != checker::nemesis_process && event.type == checker::EventType::ok) ok.push_back(event.time);
  });
  return longest_stalls(ok, spans.spans(), results.load_began, results.load_ended);
}

ComparedRun read_run(const RunFolder& folder, const Contestant& one, std::uint64_t seed) {
  const Results results = results_in(folder);
  ComparedRun run{.target = one.target.name, .seed = seed, .verdict = checker::to_string(results.verdict)};
  for (const checker::Finding& finding : results.findings) {
    if (finding.verdict == results.verdict && results.verdict != checker::Verdict::valid && run.why.empty()) {
      run.why = fmt::format("{}: {}", finding.check, finding.summary);
    }
  }
  const double load = std::chrono::duration<double>(results.load_ended - results.load_began).count();
  if (load > 0) run.ok_per_second = static_cast<double>(all_operations(results).ok) / load;
  run.latencies = results.latencies;
  run.longest_stall = results.longest_stall;
  run.stalls = stalls_of(folder, results);
  run.folder = as_typed(folder.path());
  return run;
}

// The newest run folder of this target; nullopt: there is none.
std::optional<fs::path> latest_run(const CompareFlags& flags, const Contestant& one) {
  const fs::path link = fs::path(flags.store) / one.run_name / "latest";
  return fs::exists(link) ? std::optional(fs::canonical(link)) : std::nullopt;
}

struct Compared {
  ComparedRun run;
  int code = 0;
  std::string schedule{};  // the text of the schedule; empty: there is no run folder
};

// nullopt: interrupted.
std::optional<Compared> compare_one(const CompareFlags& flags, const Contestant& one, std::uint64_t seed,
                                    const fs::path& output) {
  const std::optional<fs::path> before = latest_run(flags, one);
  const std::optional<int> code = run_child(flags, one, seed, output);
  if (!code) return std::nullopt;
  Compared compared{.run = {.target = one.target.name, .seed = seed, .verdict = "harness failure"}, .code = *code};
  const std::optional<fs::path> after = latest_run(flags, one);
  const bool ran = after && after != before;
  if (ran) compared.schedule = read_file(RunFolder(*after).schedule());
  const bool judged = ran && compared.code < static_cast<int>(ExitCode::usage);
  if (judged) {
    compared.run = read_run(RunFolder(*after), one, seed);
  } else {
    compared.run.why = last_words(output);
    if (ran) compared.run.folder = as_typed(*after);
  }
  fmt::print(stderr, "ordeal: {}, seed {}: {}\n", one.target.name, seed, compared.run.verdict);
  return compared;
}

int compare(const CompareFlags& flags) {
  const std::vector<Contestant> all = contestants(flags);
  remember_interruptions();
  outlive_readers();
  const std::vector<std::uint64_t> seeds = seeds_of(flags);
  fs::create_directories(flags.store);
  const fs::path output = fs::absolute(flags.store) / "compare.log";
  std::vector<ComparedRun> runs;
  ExitCode code = ExitCode::valid;
  for (const std::uint64_t seed : seeds) {
    std::optional<std::string> schedule;
    for (const Contestant& one : all) {
      const std::optional<Compared> compared = interrupted() ? std::nullopt : compare_one(flags, one, seed, output);
      if (!compared) continue;
      code = worse(code, static_cast<ExitCode>(compared->code));
      if (!compared->schedule.empty() && schedule.value_or(compared->schedule) != compared->schedule) {
        fmt::print(stderr,
                   "ordeal: seed {}: {} has a different fault schedule, because `faults: swarm` depends on the "
                   "target's knobs\n",
                   seed, one.target.name);
      }
      if (!schedule && !compared->schedule.empty()) schedule = compared->schedule;
      runs.push_back(compared->run);
    }
  }
  const std::size_t missing = seeds.size() * all.size() - runs.size();
  if (missing > 0) {
    fmt::print(stderr, "ordeal: interrupted; {} of {} runs are not in the table\n", missing, missing + runs.size());
    code = worse(code, ExitCode::inconclusive);
  }
  fmt::print("{}", flags.json ? to_json(runs) + "\n" : to_table(runs));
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
  add_set(app, flags->overrides);
  add_jepsen_flags(app, flags->overrides);
  add_store(app, flags->store, "the runs, in subdirectories named PLAN-TARGET");
  app.add_flag("--json", flags->json, "Print a JSON array of the runs instead of the table");
  app.footer(
      "Example: ordeal compare quickstart --targets raftd,etcd --seeds 7,8 --set duration=20s\n\n"
      "Exit codes:\n"
      "  0    Every run is valid\n"
      "  1    A run is invalid or unavailable\n"
      "  2    No run failed, but a run is unknown or not-exercised, or the command was interrupted\n"
      "  254  Usage error, or a target does not support the plan; nothing was started\n"
      "  255  Harness failure in any run");
  return [flags] { return compare(*flags); };
}

}  // namespace ordeal::harness
