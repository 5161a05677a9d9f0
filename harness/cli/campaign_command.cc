// `ordeal campaign FILE`: many runs, for example for a whole night. `ordeal campaign merge STORE...`: joins the
// campaigns of several machines.

#include <CLI/CLI.hpp>
#include <memory>

#include "harness/campaign/campaign_request.h"
#include "harness/campaign/execute_campaign.h"
#include "harness/campaign/summary/campaign_report.h"
#include "harness/cli/flag_groups.h"
#include "harness/cli/one_of.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/run/process/interruption.h"

namespace ordeal::harness {

namespace {

// The arguments that decide what is tested.
std::vector<std::string> campaign_arguments(const CampaignRequest& flags) {
  if (flags.words.front() == "merge") return {};
  std::vector<std::string> arguments{"campaign", flags.words.front()};
  const auto add = [&](const char* flag, const std::string& value) {
    if (!value.empty()) arguments.insert(arguments.end(), {flag, value});
  };
  add("--target", flags.target);
  for (const std::string& binary : flags.binaries) add("--binary", binary);
  for (const std::string& name : flags.left_out) add("--without", name);
  add("--known", flags.known);
  if (flags.store != CampaignRequest().store) add("--store", flags.store);
  if (flags.deterministic || flags.real_time)
    arguments.emplace_back(flags.real_time ? "--real-time" : "--deterministic");
  return arguments;
}

}  // namespace

Action declare_campaign(CLI::App& app) {
  auto flags = std::make_shared<CampaignRequest>();
  app.add_option("CAMPAIGN", flags->words,
                 "Campaign file, or the name of a shipped campaign (general, night, each-fault). Use `merge STORE...` "
                 "to combine the results of shards")
      ->required();
  add_store(app, flags->store, "the runs and their index");
  app.add_option("--budget", flags->budget,
                 "Stop starting new runs after this time, such as 8h (overrides the campaign file)")
      ->type_name("DURATION");
  app.add_option("--explain", flags->explain,
                 "Total time for experiments on new failures at the end, or `no` (overrides the campaign file)")
      ->type_name("DURATION");
  app.add_option("--shrink", flags->shrink,
                 "Total time for shrinking new failures at the end, such as 30m (overrides the campaign file)")
      ->type_name("DURATION");
  app.add_option("--binary", flags->binaries,
                 "Test this binary instead of the builds in the campaign file; repeat the flag to compare binaries")
      ->type_name("PROGRAM");
  app.add_option("--without", flags->left_out, "Skip these plans and scenarios of the campaign")
      ->type_name("NAME,...")
      ->delimiter(',');
  app.add_option("--target", flags->target, "Name or path of the target to test (overrides the plans)")
      ->type_name("TARGET");
  add_maelstrom(app, [flags](const std::string& target, const std::string& binary) {
    flags->target = target;
    flags->binaries = {binary};
  });
  add_deterministic(app, flags->deterministic);
  app.add_flag("--real-time", flags->real_time, "Simulate no run, and so sweep only with crash images")
      ->excludes("--deterministic");
  app.add_flag("--stop-on-failure", flags->stop_on_failure, "Stop at the first new failure");
  app.add_option("--jobs", flags->jobs, "Number of runs in parallel (overrides the campaign file)")
      ->check(CLI::Range(1, 1000));
  app.add_option("--seed", flags->seed,
                 "Seed that determines the runs; with merge, the seed that every shard must have")
      ->transform(seed_number());
  app.add_option("--known", flags->known, "File of known failures (overrides the campaign file)")->type_name("FILE");
  app.add_option("--shard", flags->shard, "Execute only shard K of N, such as 3/16")->type_name("K/N");
  app.add_option("--engine", flags->engine,
                 "Submit the shards to this batch system; --store must be on a shared file system")
      ->check(one_of({"slurm"}));
  app.add_option("--shards", flags->shards, "Number of shards that --engine submits, one job each")
      ->check(CLI::Range(1, 1'000'000));
  app.add_option("--sbatch", flags->sbatch, "Extra options for sbatch, such as '--partition=night --cpus-per-task=8'")
      ->type_name("OPTIONS");
  app.add_option("--built", flags->built,
                 "Use an existing binary for the build NAME instead of building it; an empty PROGRAM skips the build")
      ->type_name("NAME=PROGRAM");
  app.add_option("--scratch", flags->scratch,
                 "Execute runs in this local directory, then move them to the store; use it when the store is on a "
                 "network file system")
      ->type_name("DIR");
  app.add_flag(
      "--resume", flags->resume,
      "Continue the interrupted campaign; with --shard, start a new one unless this shard and seed were interrupted");
  app.add_option("--notify", flags->notify,
                 "Shell command that receives the summary on standard input, also after an error")
      ->type_name("COMMAND");
  app.add_flag("--json", flags->json, "Print the summary as JSON instead of Markdown");
  group_flags(app, "After the search", {"--explain", "--shrink", "--notify", "--json"});
  group_flags(app, "Execution", {"--without", "--deterministic", "--real-time", "--built", "--resume"});
  group_flags(app, "Maelstrom", {"--maelstrom", "--workload"});
  group_flags(app, "Several machines", {"--shard", "--engine", "--shards", "--sbatch", "--scratch"});
  app.footer(
      "Example: ordeal campaign night --budget 8h --notify 'mail -s ordeal team@example.org'\n"
      "         ordeal campaign general --target ./my-server.yaml --stop-on-failure\n"
      "         ordeal campaign night --engine slurm --shards 16 --sbatch '--partition=night'\n"
      "         ordeal campaign merge shard-1 shard-2 --store merged\n\n"
      "Exit codes:\n"
      "  0    The campaign passed\n"
      "  1    The campaign found a new failure\n"
      "  2    Incomplete: it was interrupted or too short, a build or shard is missing, an operation\n"
      "       never worked, or a part of it never reached a verdict\n"
      "  254  Usage error\n"
      "  255  Harness failure in the campaign or in one of its runs");
  return [flags] {
    return run_and_report(
        {flags->words.front(), flags->store, flags->notify, flags->json, campaign_arguments(*flags)},
        [&] { return flags->words.front() == "merge" ? merge_stores(*flags) : execute_campaign(*flags); });
  };
}

}  // namespace ordeal::harness
