// `ordeal campaign FILE`: many runs, for example for a whole night. `ordeal campaign merge STORE...`: joins the
// campaigns of several machines.

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/file.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <memory>
#include <stdexcept>
#include <thread>

#include "harness/campaign/make_build.h"
#include "harness/campaign/merge.h"
#include "harness/campaign/night_reports.h"
#include "harness/campaign/play_campaign.h"
#include "harness/campaign/play_on_slurm.h"
#include "harness/campaign/recorded_run.h"
#include "harness/cli/campaign_flags.h"
#include "harness/cli/fitted_plan.h"
#include "harness/cli/one_of.h"
#include "harness/cli/playable_scenarios.h"
#include "harness/cli/program.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/study_failures.h"
#include "harness/cli/subcommands.h"
#include "harness/config/config_error.h"
#include "harness/history/descriptor.h"
#include "harness/report/exit_code.h"
#include "harness/report/quantities.h"
#include "harness/run/interruption.h"
#include "harness/run/outlive_readers.h"
#include "harness/run/run_folder.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

std::string today() {
  return utc_text(std::chrono::system_clock::now()).substr(0, 10);
}

// Two campaigns of the same name at the same time would share their folders. The lock is held until the process ends.
// An interrupted campaign may take up to `patience` to end.
OwnedDescriptor locked(const fs::path& folder, std::chrono::seconds patience) {
  fs::create_directories(folder);
  const fs::path file = folder / "lock";
  OwnedDescriptor lock(::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
  if (!lock.is_open()) throw std::system_error(errno, std::generic_category(), "cannot open " + file.string());
  for (const auto until = std::chrono::steady_clock::now() + patience; ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0;) {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    if (std::chrono::steady_clock::now() < until && !interrupted()) continue;
    throw std::runtime_error(
        fmt::format("{}: a campaign of this name goes on; wait for it, or choose another --store", as_typed(folder)));
  }
  return lock;
}

// The row of the campaign that was interrupted, or a new one. A shard may also resume a campaign that was never begun,
// since engines repeat the same command after a failure.
CampaignRow row_for(const Campaign& campaign, const CampaignFlags& flags, CampaignIndex& index) {
  const std::optional<CampaignRow> last = index.newest(campaign.name);
  if (flags.resume && last && last->ended.empty()) return *last;
  if (flags.resume && (last || flags.shard.empty())) {
    throw ConfigError(fmt::format("--resume: no campaign {} was interrupted in {}; start one without it", campaign.name,
                                  flags.store));
  }
  const std::string started = utc_text(std::chrono::system_clock::now());
  std::string folder = started;
  std::erase_if(folder, [](char c) { return c == '-' || c == ':'; });
  CampaignRow row{.name = campaign.name,
                  .started = started,
                  .ended = {},
                  .seed = campaign.seed.value_or(drawn_seed()),
                  .folder = fmt::format("campaigns/{}/{}", campaign.name, folder)};
  for (int attempt = 2; fs::exists(fs::path(flags.store) / row.folder); ++attempt) {
    row.folder = fmt::format("campaigns/{}/{}-{}", campaign.name, folder, attempt);
  }
  fs::create_directories(fs::path(flags.store) / row.folder);
  row.id = index.begin_campaign(row);
  return row;
}

// Finds every reason why a plan cannot run on a build before the first run.
std::vector<std::chrono::nanoseconds> try_plans(const Campaign& campaign, const CampaignOptions& options) {
  for (const CampaignBuild& build : campaign.builds) {
    if (!build.target.empty()) load_target(build.target, config_folder());
  }
  std::vector<std::chrono::nanoseconds> patience;
  for (const CampaignPlan& plan : campaign.plans) {
    if (plan.is_scenario) {
      patience.push_back(std::chrono::minutes(5));
      continue;
    }
    std::chrono::nanoseconds longest{0};
    for (std::size_t at = 0; at < campaign.builds.size(); ++at) {
      if (options.missing.contains(at)) continue;
      std::vector<std::string> overrides = plan.set;
      if (!campaign.builds[at].target.empty()) overrides.push_back("target=" + campaign.builds[at].target);
      longest =
          std::max(longest, patience_for(fitted_plan(plan.file, overrides, 1, options.binaries[at].string()).plan));
    }
    patience.push_back(longest);
  }
  return patience;
}

// A build that cannot be made is left out, so that the others still get their runs.
void make_builds(const CampaignFlags& flags, const Campaign& campaign, CampaignOptions& options) {
  std::string first_error = "--built: leaves out every build";
  for (std::size_t at = 0; at < campaign.builds.size(); ++at) {
    options.binaries.emplace_back();
    if (const auto built = built_already(flags, campaign.builds[at].name)) {
      options.binaries[at] = *built;
      if (built->empty()) options.missing.insert(at);
      continue;
    }
    try {
      options.binaries[at] = make_build(campaign.builds[at], options.store, interrupted);
    } catch (const std::runtime_error& error) {
      options.missing.insert(at);
      options.say(fmt::format("left out: {}", error.what()));
      if (options.missing.size() == 1) first_error = error.what();
    }
  }
  if (options.missing.size() == campaign.builds.size()) throw std::runtime_error(first_error);
}

void print_run(const RunRow& run) {
  const char* words[] = {"passed", "FAILED", "says nothing"};
  fmt::print(stderr, "{:>6}  {:<12}  {} on {}, seed {}{}{}\n", run.number, words[static_cast<int>(run.outcome)],
             run.plan, run.build, run.seed, run.fingerprint.empty() ? "" : "; " + run.fingerprint,
             run.outcome == RunStatus::silent ? "; " + run.why : "");
}

void notify(const std::string& command, const std::string& text) {
  if (command.empty()) return;
  std::FILE* pipe = ::popen(command.c_str(), "we");
  ::signal(SIGPIPE, SIG_IGN);  // the command need not read the text; not before it starts, since it would inherit this
  if (pipe != nullptr) std::fwrite(text.data(), 1, text.size(), pipe);
  if (pipe == nullptr || ::pclose(pipe) != 0) fmt::print(stderr, "ordeal: warning: --notify {} failed\n", command);
}

void report_night(const Night& night, const CampaignFlags& flags) {
  const fs::path folder = fs::absolute(flags.store) / night.campaign.folder;
  const std::string markdown = to_markdown(night, as_typed(folder));
  write_file(folder / "campaign.html", to_html(night));
  write_file(folder / "campaign.md", markdown);
  write_file(folder / "campaign.json", to_json(night));
  write_file(folder / "junit.xml", to_junit(night));
  fmt::print("{}", flags.json ? to_json(night) : markdown);
  std::fflush(stdout);
  notify(flags.notify, markdown);
}

int exit_code_for(const Night& night, bool whole) {
  if (night.new_failures() > 0) return static_cast<int>(ExitCode::violated);
  const bool proven = whole && night.passed + night.failed > 0;
  return static_cast<int>(proven ? ExitCode::valid : ExitCode::inconclusive);
}

int play_night(const CampaignFlags& flags) {
  Campaign campaign = load_campaign(flags);
  if (const std::size_t left_out = leave_out_unplayable(campaign); left_out > 0) {
    fmt::print(stderr, "ordeal: {} left out; `ordeal list scenarios --target {}` says why\n",
               counted(left_out, "scenario"), campaign.builds.front().target);
  }
  SlurmOptions slurm = slurm_options(flags);
  const std::vector<KnownFailure> known = known_failures(campaign.known);
  CampaignOptions options{.program = program_file(),
                          .store = flags.store,
                          .shard = shard_of(flags.shard),
                          .scratch = flags.scratch,
                          .ended = print_run,
                          .is_enough =
                              [&](const RunRow& run) {
                                return flags.stop_on_failure && run.outcome == RunStatus::failed &&
                                       find_known(known, run.fingerprint, today()) == nullptr;
                              },
                          .say = [](const std::string& line) { fmt::print(stderr, "ordeal: {}\n", line); },
                          .interrupted = interrupted};
  remember_interruptions();
  outlive_readers();
  const OwnedDescriptor lock =
      locked(fs::absolute(flags.store) / "campaigns" / campaign.name, std::chrono::seconds(flags.resume ? 60 : 0));
  make_builds(flags, campaign, options);
  options.patience = try_plans(campaign, options);
  CampaignIndex index(flags.store);
  const CampaignRow row = row_for(campaign, flags, index);
  options.say(fmt::format("campaign {}, seed {}; runs in {}", campaign.name, row.seed,
                          as_typed(fs::absolute(flags.store) / row.folder)));
  refuse_another_engine(flags, row);
  slurm.command = command_of_shard(flags, campaign, row.seed, options);
  const CampaignEnd end = slurm.shards > 0 ? play_on_slurm(campaign, row, slurm, options, index)
                                           : play_campaign(campaign, row, options, index);
  const bool all_played = end == CampaignEnd::done || end == CampaignEnd::enough;
  // Shards have each done this themselves.
  if (all_played && slurm.shards == 0) {
    study_failures(campaign, night_of(index, row, known, today()), fs::absolute(flags.store), index);
  }
  const bool whole = all_played && !interrupted();
  if (whole) index.end_campaign(row.id, utc_text(std::chrono::system_clock::now()));
  const Night night = night_of(index, row, known, today());
  report_night(night, flags);
  if (end == CampaignEnd::hopeless) {
    throw std::runtime_error(
        fmt::format("no run came to anything: {}; if that is no build of the plans' target, say of "
                    "which with --target",
                    night.silent_runs.empty() ? "none was played" : night.silent_runs.front().why));
  }
  if (!whole) options.say("it goes on with --resume");
  return exit_code_for(night, whole && options.missing.empty());
}

int merge(const CampaignFlags& flags) {
  const std::vector<fs::path> stores(flags.words.begin() + 1, flags.words.end());
  if (stores.empty()) throw ConfigError("merge: names no store; write ordeal campaign merge shard1 shard2 --store all");
  CampaignIndex index(flags.store);
  const CampaignRow row = merge_campaigns(stores, flags.store, index);
  const Night night = night_of(index, row, known_failures(flags.known), today());
  report_night(night, flags);
  return exit_code_for(night, /*whole=*/!row.ended.empty());
}

}  // namespace

Action declare_campaign(CLI::App& app) {
  auto flags = std::make_shared<CampaignFlags>();
  app.add_option("CAMPAIGN", flags->words,
                 "general, night, each-fault, or a YAML file (see docs/CAMPAIGNS.md); or: merge STORE...")
      ->required();
  add_store(app, flags->store, "the runs and their index");
  app.add_option("--budget", flags->budget, "so long runs are begun, instead of what the file says")->type_name("8h");
  app.add_option("--shrink", flags->shrink, "so long new failures are shrunk at the end, instead of what the file says")
      ->type_name("30m");
  app.add_option("--binary", flags->binaries, "the program to torture, instead of the file's builds; several: all")
      ->type_name("PROGRAM");
  app.add_option("--without", flags->left_out, "plans and scenarios of the campaign that are not played")
      ->type_name("NAME,...")
      ->delimiter(',');
  app.add_option("--target", flags->target, "a file of configs/targets, or a path, instead of what the plans say")
      ->type_name("TARGET");
  app.add_flag("--stop-on-failure", flags->stop_on_failure, "end at the first new failure");
  app.add_option("--at-once", flags->at_once, "runs at the same time, instead of what the file says")
      ->check(CLI::Range(1, 1000));
  app.add_option("--seed", flags->seed, "of the draws: the same seed draws the same runs")->transform(seed_number());
  app.add_option("--known", flags->known, "the file of known failures, instead of what the campaign says")
      ->type_name("FILE");
  app.add_option("--shard", flags->shard, "play this part of the runs only, such as 3/16")->type_name("K/N");
  app.add_option("--engine", flags->engine, "play on the nodes of a cluster; --store must be on a disk that they share")
      ->check(one_of({"slurm"}));
  app.add_option("--shards", flags->shards, "of an engine: in so many parts, each on a node")
      ->check(CLI::Range(1, 1'000'000));
  app.add_option("--sbatch", flags->sbatch, "more options for sbatch, such as '--partition=night --exclusive'")
      ->type_name("OPTIONS");
  app.add_option("--built", flags->built,
                 "the program of this build, which is not made anew; without one its runs are left out")
      ->type_name("NAME=PROGRAM");
  app.add_option("--scratch", flags->scratch,
                 "play the runs there, on a disk of the machine, when the store is on a network")
      ->type_name("DIR");
  app.add_flag("--resume", flags->resume,
               "go on with the last one, which was interrupted; with --shard begin where there is none");
  app.add_option("--notify", flags->notify, "a shell command that gets the summary on its standard input")
      ->type_name("COMMAND");
  app.add_flag("--json", flags->json, "the summary as JSON instead of Markdown");
  app.footer(
      "Example: ordeal campaign night --budget 8h --notify 'mail -s night team@example.org'\n"
      "         ordeal campaign general --target ./my-server.yaml --stop-on-failure\n"
      "         ordeal campaign night --engine slurm --shards 16 --sbatch '--partition=night --exclusive'\n"
      "         ordeal campaign merge shard-1 shard-2 --store night\n"
      "Exit code: 1 a new failure, 0 none, 2 none but the campaign was cut short, a build is missing, or no run says\n"
      "anything, 254 usage, 255 harness failure.");
  return [flags] { return flags->words.front() == "merge" ? merge(*flags) : play_night(*flags); };
}

}  // namespace ordeal::harness
