// `ordeal bisect RUN --good REV --bad REV`: finds the commit that introduced a failure.

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cmath>
#include <memory>

#include "harness/campaign/index/indexed_run.h"
#include "harness/cli/flag_groups.h"
#include "harness/cli/given_path.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/cluster/probes/probe_cache.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/config_error.h"
#include "harness/study/bisect/bisect_run.h"
#include "harness/study/bundle/bundle_commands.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

struct BisectFlags {
  std::string run, store = "store";
  bool recorded = false, retarget = false;
  BisectOptions options;
};

// Flags take precedence over the campaign's build.
void complete_recipe(const RunDirectory& folder, BuildRecipe& recipe) {
  const GitBuild recorded = indexed_run(folder).git.value_or(GitBuild{.repository = "."});
  if (recipe.repository.empty()) recipe.repository = recorded.repository;
  if (recipe.command.empty()) recipe.command = recorded.command;
  if (recipe.binary.empty()) recipe.binary = recorded.binary;
  if (recipe.binary.empty()) {
    throw ConfigError(
        "this run does not belong to a campaign's build from Git; specify how to build a commit, such as --build make "
        "--binary bin/server");
  }
  if (fs::path(recipe.binary).is_absolute())
    throw ConfigError(
        fmt::format("--binary {}: the path must be relative to the root of the repository", recipe.binary));
}

int print_bisection(const Bisection& result) {
  if (!result.problem.empty()) {
    fmt::print("not found    {}\n", for_terminal(result.problem));
    for (const std::string& commit : result.candidates) fmt::print("candidate    {}\n", for_terminal(commit));
    return static_cast<int>(ExitCode::inconclusive);
  }
  fmt::print(
      "first bad    {}\nconfidence   {:.1f}%, if every bad commit fails as often as --bad did ({} of {}); each good "
      "commit passed {}\n",
      for_terminal(result.candidates.front()), std::floor(10 * result.confidence) / 10, result.rate.failed,
      result.rate.runs, counted(static_cast<std::uint64_t>(result.passes), "replay"));
  return static_cast<int>(ExitCode::valid);
}

int bisect(const BisectFlags& flags) {
  must_exist(flags.run);
  const RunDirectory folder(flags.run);
  require_consent(folder);
  RecordedRun run = flags.recorded ? read_recorded_run(folder) : read_reproducer(folder);
  if (!run.has_failed())
    throw ConfigError(fmt::format("{}: nothing to bisect: this run did not fail or has no verdict yet", flags.run));
  if (flags.retarget) run.test = retargeted(run.test);
  BisectOptions options = flags.options;
  complete_recipe(folder, options.recipe);
  if (!options.replaces.empty()) options.replaces = fs::absolute(options.replaces).lexically_normal();
  if (run.test.target.yaml.find(options.replaces) == std::string::npos)
    throw ConfigError(
        fmt::format("--replaces {}: {} does not contain this path", options.replaces, folder.target().string()));
  options.directory = fs::absolute(flags.store) / fmt::format("bisect-{}-{}", time_stamp(), ::getpid());
  options.report = [](const std::string& line) { os::log_info("{}", for_terminal(line)); };
  options.report(fmt::format("replaying {}; storing build logs and failed runs in {}",
                             run.shrunk.empty() ? "the recorded run" : run.shrunk, as_typed(options.directory)));
  remember_interruptions();
  outlive_readers();
  const ProbeCache probe_cache;
  const int code = print_bisection(bisect_run(run, options));
  if (code == 0) print_next({"report", flags.run, "--bundle"});
  return code;
}

}  // namespace

Action declare_bisect(CLI::App& app) {
  auto flags = std::make_shared<BisectFlags>();
  BisectOptions& options = flags->options;
  app.add_option("RUN", flags->run, "Run directory of a failed run")->required();
  app.add_option("--good", options.good, "A commit without the failure")->type_name("REV")->required();
  app.add_option("--bad", options.bad, "A commit with the failure")->type_name("REV")->required();
  app.add_option("--repository", options.recipe.repository,
                 "Git repository (default: that of the campaign's build, or the working directory)")
      ->type_name("DIR");
  app.add_option("--build", options.recipe.command,
                 "Shell command that builds a checkout (default: that of the campaign's build, or none)")
      ->type_name("COMMAND");
  app.add_option("--binary", options.recipe.binary,
                 "The built program, relative to the checkout (default: that of the campaign's build)")
      ->type_name("FILE");
  app.add_option("--replaces", options.replaces,
                 "Use --binary in place of this path of the target file, such as a module or a library directory, "
                 "instead of running it")
      ->type_name("PATH");
  app.add_option("--confidence", options.confidence,
                 "Replay each commit often enough for this confidence in the result, in percent")
      ->check(CLI::Range(50.0, 99.99))
      ->capture_default_str();
  app.add_option("--max-replays", options.max_replays,
                 "Limit for the replays that measure the failure rate, and for those that a good commit must pass")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  app.add_flag("--recorded", flags->recorded, "Replay the recorded run even if it has been shrunk");
  app.add_flag("--retarget", flags->retarget, "Choose fault targets again instead of using the recorded nodes");
  add_jobs(app, options.batch.jobs);
  add_trust(app);
  add_store(app, flags->store, "the build logs and failed replays");
  group_flags(app, "Replays", {"--confidence", "--max-replays", "--recorded", "--retarget", "--jobs"});
  app.footer(
      "Verifies both commits, then runs `git bisect run` in a temporary clone. Skips a commit that does\n"
      "not build, is inconclusive, or only fails in a different way.\n\n"
      "Example: ordeal bisect store/latest --good v1.4 --bad main --build make --binary bin/server\n\n"
      "Exit codes:\n"
      "  0    The first bad commit was found\n"
      "  2    No single commit was found, or the search was interrupted\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return [flags] { return bisect(*flags); };
}

}  // namespace ordeal::harness
