// `ordeal shrink RUN`: the smallest plan or scenario that fails as the recorded run did.

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <memory>

#include "harness/cli/given_path.h"
#include "harness/cli/program.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/report/exit_code.h"
#include "harness/run/interruption.h"
#include "harness/run/outlive_readers.h"
#include "harness/run/run_folder.h"
#include "harness/shrink/shrink_run.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

struct ShrinkFlags {
  std::string run;
  std::string budget = "10m";
  int jobs = 1;
  std::string binary;  // empty: the program of the recorded run
  std::string to;      // empty: shrunk.yaml in the run folder
  std::string store = "store";
};

int shrink(const ShrinkFlags& flags) {
  const std::chrono::nanoseconds budget = duration_of_flag("--budget", flags.budget, "10m");
  must_exist(flags.run);
  const RunFolder folder(flags.run);
  const RecordedRun run = read_recorded_run(folder);
  const fs::path binary = flags.binary.empty() ? fs::path(run.build.program) : fs::absolute(flags.binary);
  const fs::path file = flags.to.empty() ? folder.shrunk_plan() : fs::path(flags.to);
  remember_interruptions();
  outlive_readers();
  const ShrunkRun small =
      shrink_run(run, {.program = program_file(),
                       .binary = binary,
                       .folder = fs::absolute(flags.store) / fmt::format("shrink-{}-{}", time_stamp(), ::getpid()),
                       .jobs = flags.jobs,
                       .budget = budget,
                       .say = [](const std::string& line) { fmt::print(stderr, "ordeal: {}\n", line); },
                       .interrupted = interrupted});
  const std::string program = binary.empty() ? "" : " --binary " + as_typed(binary);
  if (small.plan) {
    write_file(file, small.plan->text);
    fmt::print("faults       {0}, of {1}\nfails        {2}\nplan         {3}\nrepeat       {4} run {3}{5}\n",
               small.plan->size, small.plan->size_before, to_string(small.plan->rate), as_typed(fs::absolute(file)),
               program_as_typed(), program);
  }
  if (small.scenario) {
    const fs::path steps = fs::absolute(file).replace_filename(folder.shrunk_scenario().filename());
    write_file(steps, small.scenario->text);
    fmt::print(
        "steps        {0}, of {1}\nfails        {2}\nscenario     {3}\nrepeat       {4} scenario {3} --target {5}{6}\n",
        small.scenario->size, small.scenario->size_before, to_string(small.scenario->rate), as_typed(steps),
        program_as_typed(), as_typed(fs::absolute(folder.target())), program);
  }
  return static_cast<int>(small.plan || small.scenario ? ExitCode::valid : ExitCode::inconclusive);
}

}  // namespace

Action declare_shrink(CLI::App& app) {
  auto flags = std::make_shared<ShrinkFlags>();
  app.add_option("RUN", flags->run, "the folder of a run that failed")->required();
  app.add_option("--budget", flags->budget, "so long it looks for a smaller one")->capture_default_str();
  app.add_option("--jobs", flags->jobs, "runs at the same time")->check(CLI::Range(1, 64))->capture_default_str();
  app.add_option("--binary", flags->binary, "run this program instead of the recorded one")->type_name("FILE");
  app.add_option("--to", flags->to, "write the plan there, and a scenario beside it, not into the run folder")
      ->type_name("FILE");
  add_store(app, flags->store, "the runs while it looks");
  app.footer(
      "Fewer faults, narrower and shorter ones, fewer nodes, clients and keys, as long as it fails in the same way in\n"
      "most runs; then the same as a scenario, with few steps.\n"
      "Example: ordeal shrink store/latest --budget 20m --jobs 2\n"
      "Exit code: 0 a file was written, 2 it does not fail often enough to be shrunk, 254 usage, 255 harness failure.");
  return [flags] { return shrink(*flags); };
}

}  // namespace ordeal::harness
