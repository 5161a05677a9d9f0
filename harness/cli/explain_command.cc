// `ordeal explain RUN`: what a failure needs, found by experiment.

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <memory>

#include "harness/cli/given_path.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/cluster/probes/probe_cache.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/study/bundle/bundle_commands.h"
#include "harness/study/explain/explain_run.h"
#include "harness/study/next_step.h"
#include "harness/text/terminal_text.h"
#include "harness/verdict/diagnosis/find_suspects.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

struct ExplainFlags {
  std::string run, binary;
  std::string budget = "5m";
  std::string store = "store";
  int runs = 10, jobs = 0;
  bool real_time = false;
};

int explain_failure(const ExplainFlags& flags) {
  const std::chrono::nanoseconds budget = duration_of_flag("--budget", flags.budget, "5m");
  must_exist(flags.run);
  if (!flags.binary.empty()) must_exist(flags.binary);
  const RunDirectory folder(flags.run);
  require_consent(folder);
  remember_interruptions();
  outlive_readers();
  const ProbeCache probe_cache;
  const Experiments experiments = explain_run(
      folder,
      {.batch = {.jobs = flags.jobs},
       .binary = flags.binary.empty() ? "" : std::filesystem::absolute(flags.binary),
       .directory = std::filesystem::absolute(flags.store) / fmt::format("explain-{}-{}", time_stamp(), ::getpid()),
       .budget = budget,
       .runs = flags.runs,
       .real_time = flags.real_time,
       .report = [](const std::string& line) { os::log_info("{}", for_terminal(line)); }});
  const Causality causality = flags.real_time ? Causality() : causality_in(folder);
  if (experiments.baseline.runs == 0 && repeatability_text(causality).empty()) {
    os::log_info("no replay passed or showed this failure; try `ordeal replay`, or a larger --budget");
    return static_cast<int>(ExitCode::inconclusive);
  }
  const bool has_report = std::filesystem::exists(folder.history());
  for (const std::string& line : has_report ? results_in(folder).suspects : experiment_sentences(experiments))
    fmt::print("{}\n", for_terminal(line));
  if (has_report) fmt::print("\nreport       {}\n", as_typed(folder.report()));
  print_next(step_after(folder));
  return static_cast<int>(needs_text(experiments).empty() && !is_conclusive(causality.curve) ? ExitCode::inconclusive
                                                                                             : ExitCode::valid);
}

}  // namespace

Action declare_explain(CLI::App& app) {
  auto flags = std::make_shared<ExplainFlags>();
  app.add_option("RUN", flags->run, "Run directory of a failed run")->required();
  app.add_option("--budget", flags->budget, "Stop the experiments after this time")
      ->type_name("DURATION")
      ->capture_default_str();
  app.add_option("--runs", flags->runs, "Runs with and without each factor; doubled if that decides nothing")
      ->check(CLI::Range(4, 1000))
      ->capture_default_str();
  add_jobs(app, flags->jobs);
  add_trust(app);
  app.add_option("--binary", flags->binary, "Where the recorded binary is now, if it has moved")->type_name("FILE");
  app.add_flag("--real-time", flags->real_time,
               "For a deterministic run, do the experiments in real time instead of measuring the causality curve");
  add_store(app, flags->store, "the temporary runs");
  app.footer(
      "Repeats the run with one change at a time: without a fault, with kills instead of power failures,\n"
      "with requests only to the leader, and so on. Adds the results to the report of the run.\n"
      "For a deterministic run, measures the causality curve instead, which shows when the failure became\n"
      "inevitable.\n\n"
      "Example: ordeal explain store/latest --budget 2m\n\n"
      "Exit codes:\n"
      "  0    The experiments showed what the failure needs\n"
      "  2    The failure does not reproduce often enough, or the time ran out\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return [flags] { return explain_failure(*flags); };
}

}  // namespace ordeal::harness
