// `ordeal replay RUN`: repeats a run with the same faults at the same nodes and times, and tells how often it fails.

#include <CLI/CLI.hpp>
#include <memory>

#include "harness/cli/flag_groups.h"
#include "harness/cli/given_path.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/cli/version_text.h"
#include "harness/study/replay/replay_run.h"

namespace ordeal::harness {

Action declare_replay(CLI::App& app) {
  auto flags = std::make_shared<ReplayRequest>();
  app.add_option("RUN", flags->run, "Run directory of a plan or scenario, or a bundle from `ordeal report --bundle`")
      ->required();
  app.add_option("--times", flags->times, "Number of replays")->check(CLI::Range(1, 100'000))->default_str("10");
  add_jobs(app, flags->jobs);
  app.add_option("--binary", flags->binary,
                 "Test this binary instead of the recorded binary, for example to verify a fix")
      ->type_name("FILE");
  app.add_flag("--retarget", flags->retarget,
               "Choose fault targets again (for example the current leader) instead of using the recorded nodes");
  add_pcap(app);
  app.add_flag("--recorded", flags->recorded, "Replay the recorded run of a bundle instead of its shrunk test");
  app.add_flag("--dry-run", flags->dry_run, "Unpack a bundle and print its commands without executing them");
  add_trust(app);
  app.add_flag("--real-time", flags->real_time, "Replay a deterministic run in real time, as --retarget also does");
  CLI::Option* debug = app.add_option("--debug", flags->debug, "Attach gdb to this node of a deterministic run")
                           ->type_name("NODE")
                           ->excludes("--real-time", "--retarget", "--times");
  app.add_option("--until", flags->until, "With --debug, stop at this time of the history")
      ->type_name("TIME")
      ->capture_default_str()
      ->needs(debug);
  app.add_option("--ex", flags->gdb_commands, "With --debug, execute this gdb command (repeatable)")
      ->type_name("COMMAND")
      ->allow_extra_args(false)
      ->needs(debug);
  add_store(app, flags->store, "the failed replays");
  group_flags(app, "Bundles", {"--recorded", "--dry-run", "--trust"});
  group_flags(app, "Debugging", {"--debug", "--until", "--ex"});
  app.footer(
      "Injects the recorded faults into the same nodes and links at the same times. A fault that was\n"
      "triggered by an event waits for that event again. If the failure depends on which node is the\n"
      "leader, --retarget reproduces it more often.\n\n"
      "A deterministic run is repeated exactly, by default only once. If the digest of its history, logs,\n"
      "system calls and messages differs, the first divergence is printed.\n\n"
      "A bundle contains commands, which run with your permissions. ordeal lists them and asks first.\n\n"
      "Example: ordeal replay store/latest --times 20 --jobs 4\n"
      "         ordeal replay store/latest --until 4.2s --debug n2\n\n"
      "Exit codes:\n"
      "  0    Every replay passed\n"
      "  1    At least one replay failed\n"
      "  2    No replay failed, but some were inconclusive or did not finish\n"
      "  254  Usage error\n"
      "  255  Harness failure, or a deterministic replay of the same binary diverged");
  return [flags] {
    must_exist(flags->run);
    flags->ordeal_version = version_text();
    return replay_run(*flags);
  };
}

}  // namespace ordeal::harness
