// `ordeal shrink RUN`: the smallest plan or scenario that fails as the recorded run did.

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <memory>

#include <algorithm>
#include "harness/cli/given_path.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/cluster/probes/probe_cache.h"
#include "harness/record/directory/recorded_run.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/process/interruption.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/study/bundle/bundle_commands.h"
#include "harness/study/shrink/shrink_run.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

struct ShrinkFlags {
  std::string run;
  std::string budget = "10m";
  int jobs = 0;
  bool real_time = false, regression = false;
  std::string control;
  std::string binary;  // empty: the program of the recorded run
  std::string to;      // empty: shrunk.yaml in the run folder
  std::string store = "store";
};

std::string repeat_flags(const Test& test, const Shrunk& result) {
  return (test.build.empty() ? "" : " --binary " + shell_word(as_typed(test.build))) +
         (result.is_simulated ? " --deterministic --calibration off" : "");
}

void write_scenario(const Shrunk& scenario, const fs::path& file, const Test& test, const RunDirectory& run, int jobs) {
  write_file(file, scenario.text);
  const int passes = scenario.passes_for_fix;
  const bool is_exact = test.clock.is_simulated && passes == 0 && scenario.rate.failed == 2;
  fmt::print("steps        {} (originally {})\nfails        {}\n", scenario.size, scenario.size_before,
             is_exact ? "every time (two runs had the same digest)" : to_string(scenario.rate));
  if (passes > 0) fmt::print("fixed if     {} seeds in a row pass (99% confidence)\n", passes);
  fmt::print("scenario     {}\nrepeat       {} run {} --target {}{}{}{}\n", as_typed(file), program_as_typed(),
             shell_word(as_typed(file)), shell_word(as_typed(fs::absolute(run.target()))), repeat_flags(test, scenario),
             passes > 0 && jobs > 0 ? fmt::format(" --jobs {}", jobs) : "",
             passes > 0 ? fmt::format(" --test-count {}", passes) : "");
}

std::string unused_regression_file(std::string fingerprint) {
  std::ranges::replace(fingerprint, '/', '-');
  std::string file = fmt::format("regressions/{}.yaml", fingerprint);
  for (int number = 2; fs::exists(file); ++number) file = fmt::format("regressions/{}-{}.yaml", fingerprint, number);
  return file;
}

int shrink(const ShrinkFlags& flags) {
  const std::chrono::nanoseconds budget = duration_of_flag("--budget", flags.budget, "10m");
  must_exist(flags.run);
  if (!flags.control.empty()) must_exist(flags.control);
  const RunDirectory folder(flags.run);
  require_consent(folder);
  RecordedRun run =
      !flags.real_time && can_replay_exactly(folder) ? read_simulated_run(folder) : read_recorded_run(folder);
  // Only an exact replay needs the steps after the failure.
  if (flags.regression && run.test.clock.is_simulated && !run.test.policy.is_schedule)
    run.test = with_script(run.test, read_recorded_run(folder).test.script);
  if (!flags.binary.empty()) run.test.build = fs::absolute(flags.binary);
  const fs::path file = flags.to.empty() || flags.regression ? folder.shrunk_plan() : fs::path(flags.to);
  remember_interruptions();
  outlive_readers();
  const ProbeCache probe_cache;  // one for the batches of all candidates
  const ShrunkRun small =
      shrink_run(folder, run,
                 {.batch = {.jobs = flags.jobs},
                  .directory = fs::absolute(flags.store) / fmt::format("shrink-{}-{}", time_stamp(), ::getpid()),
                  .budget = budget,
                  .report = [](const std::string& line) { os::log_info("{}", line); },
                  .control = flags.control.empty() ? fs::path() : fs::absolute(flags.control),
                  .is_regression = flags.regression,
                  .may_simulate = !flags.real_time});
  if (interrupted()) os::log_info("interrupted; the result may not be minimal");
  if (!small.too_rare.empty()) {
    if (::access(folder.path().c_str(), W_OK) == 0) write_file(folder.not_shrunk(), small.too_rare);
    if (!is_simulated(folder))
      os::log_info("hint: a campaign with --deterministic finds failures that repeat exactly, however rare they are");
  }
  if (small.plan) {
    write_file(file, small.plan->text);
    fmt::print("faults       {0} (originally {1})\nfails        {2}\nplan         {3}\nrepeat       {4} run {3}{5}\n",
               small.plan->size, small.plan->size_before, to_string(small.plan->rate), as_typed(fs::absolute(file)),
               program_as_typed(), repeat_flags(run.test, *small.plan));
  }
  const fs::path scenario = flags.regression ? fs::absolute(flags.to.empty() ? folder.regression() : fs::path(flags.to))
                                             : fs::absolute(file).replace_filename(folder.shrunk_scenario().filename());
  if (small.scenario) write_scenario(*small.scenario, scenario, run.test, folder, flags.jobs);
  if ((small.plan || small.scenario) && !flags.control.empty())
    fmt::print("control      passed on {}\n", flags.control);
  // A scenario that was shrunk deterministically may fail only with this seed and build.
  const bool is_exact = small.scenario && run.test.clock.is_simulated && !flags.regression;
  const bool can_shrink_exactly =
      !small.too_rare.empty() && can_replay_exactly(folder) && !exists(folder.shrunk_scenario());
  if (can_shrink_exactly || (is_exact && !exists(folder.not_shrunk()))) {
    CommandArguments again{"shrink", flags.run};
    if (is_exact) again.emplace_back("--regression");
    if (!flags.binary.empty()) again.push_back("--binary=" + flags.binary);
    if (!flags.control.empty()) again.push_back("--control=" + flags.control);
    print_next(again);
  } else if (small.scenario && !is_exact) {
    fmt::print("next         install -D -m 644 {} {}  # the jobs of `ordeal init --ci` run it\n",
               shell_word(as_typed(scenario)), shell_word(unused_regression_file(run.results->fingerprint)));
  } else {
    print_next({"report", flags.run, "--bundle"});
  }
  return static_cast<int>(small.plan || small.scenario ? ExitCode::valid : ExitCode::inconclusive);
}

}  // namespace

Action declare_shrink(CLI::App& app) {
  auto flags = std::make_shared<ShrinkFlags>();
  app.add_option("RUN", flags->run, "Run directory of a failed run")->required();
  app.add_option("--budget", flags->budget, "Stop after this time, and write the best result so far")
      ->type_name("DURATION")
      ->capture_default_str();
  add_jobs(app, flags->jobs, "as many as the machine sustains; a deterministic run uses one, except with --regression");
  add_trust(app);
  app.add_option("--binary", flags->binary, "Test this binary instead of the recorded binary")->type_name("FILE");
  app.add_option("--to", flags->to,
                 "Write the regression test or the shrunk plan to this file, and a shrunk scenario next to it "
                 "(default: in the run directory)")
      ->type_name("FILE");
  app.add_option("--control", flags->control, "Accept only candidates that pass on this correct binary")
      ->type_name("FILE");
  app.add_flag("--regression", flags->regression,
               "Write regression.yaml, a scenario that fails with new seeds, and print how many passes prove a fix");
  app.add_flag("--real-time", flags->real_time, "Simulate no run, even if the recorded run was deterministic");
  add_store(app, flags->store, "the temporary runs");
  app.footer(
      "Removes steps and faults, shortens them, and reduces nodes, clients and keys, as long as the\n"
      "failure stays about as frequent. A shrunk plan is also written as a scenario. A deterministic run needs\n"
      "one run per candidate, and becomes a scenario from which no single step can be removed.\n\n"
      "Example: ordeal shrink store/latest --budget 20m --jobs 2\n\n"
      "Exit codes:\n"
      "  0    A shrunk plan or scenario was written\n"
      "  2    The failure does not reproduce often enough to be shrunk\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return [flags] { return shrink(*flags); };
}

}  // namespace ordeal::harness
