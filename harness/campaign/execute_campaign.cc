#include "harness/campaign/execute_campaign.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <stdexcept>
#include <thread>

#include "harness/batch/import/test_importer.h"
#include "harness/batch/make_build.h"
#include "harness/campaign/campaign_request.h"
#include "harness/campaign/fitted_campaign.h"
#include "harness/campaign/run_campaign.h"
#include "harness/campaign/shards/merge.h"
#include "harness/campaign/shards/run_on_slurm.h"
#include "harness/campaign/study_failures.h"
#include "harness/campaign/summary/campaign_report.h"
#include "harness/cluster/probes/probe_cache.h"
#include "harness/record/directory/run_directory.h"
#include "harness/run/process/interruption.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/config_error.h"
#include "harness/text/terminal_text.h"
#include "os/descriptor.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// Two campaigns of the same name at the same time would share their folders. The lock is held until the process ends.
// An interrupted campaign may take up to `patience` to end.
os::Descriptor locked(const fs::path& folder, std::chrono::seconds patience) {
  fs::create_directories(folder);
  const fs::path file = folder / "lock";
  os::Descriptor lock(::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
  if (!lock.is_open()) throw std::system_error(errno, std::generic_category(), "cannot open " + file.string());
  for (const auto until = std::chrono::steady_clock::now() + patience; ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0;) {
    if (const int error = errno; error != EWOULDBLOCK && error != EINTR) {
      throw std::system_error(
          error, std::generic_category(),
          fmt::format("cannot lock {} (--store must be on a file system that supports flock)", as_typed(file)));
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    if (std::chrono::steady_clock::now() < until && !interrupted()) continue;
    throw std::runtime_error(fmt::format(
        "{}: a campaign with this name is already running; wait for it, or choose another --store", as_typed(folder)));
  }
  return lock;
}

// Whether --resume continues `last`. A batch system runs the same --shard command after a failure and on the next
// night, so a shard continues only the same shard with the same seed.
bool is_resumable(const CampaignRow& last, const Campaign& campaign, const CampaignRequest& flags) {
  if (!last.ended.empty()) return false;
  if (flags.shard.empty()) return true;
  const Shard shard = shard_of(flags.shard);
  const bool same_shard = last.shard_count == 0 || (last.shard_count == shard.n && last.shards == std::vector{shard.k});
  return same_shard && campaign.seed.value_or(last.seed) == last.seed;
}

// What the runs of `last` used that has changed since; empty: nothing.
std::string change_since(const CampaignRow& last, const Campaign& campaign, const fs::path& store) {
  std::error_code no_runs;
  for (const fs::path& record : fs::directory_iterator(store / last.folder, no_runs)) {
    const auto identity = campaign.identities.find(record.stem().stem());
    if (identity == campaign.identities.end()) continue;
    if (std::string change = identity->second.first_change_since(record); !change.empty()) return change;
  }
  return "";
}

// The row of the campaign that --resume continues, or a new one.
CampaignRow row_for(const Campaign& campaign, const CampaignRequest& flags, CampaignIndex& index) {
  const Shard shard = shard_of(flags.shard);
  const std::optional<CampaignRow> last = index.newest(campaign.name);
  const bool resumes = flags.resume && last && is_resumable(*last, campaign, flags);
  if (const std::string change = resumes ? change_since(*last, campaign, flags.store) : ""; !change.empty()) {
    const std::string why = fmt::format(
        "--resume: the interrupted campaign tested another build, because {} has changed", for_terminal(change));
    if (flags.shard.empty()) throw ConfigError(why + "; omit --resume to start a new campaign");
    os::log_warning("{}; starting a new campaign", why);
  } else if (resumes) {
    if (flags.shard.empty() && last->shard_count > 1) {
      throw ConfigError(
          fmt::format("--resume: this campaign was started with --shard {}/{}; resume it with the same flag",
                      fmt::join(last->shards, ","), last->shard_count));
    }
    if (last->definition.ends_with(deterministic_mark) != campaign.deterministic) {
      throw ConfigError(
          fmt::format("--resume: this campaign was started {} --deterministic; resume it in the same mode",
                      campaign.deterministic ? "without" : "with"));
    }
    return *last;
  }
  if (flags.resume && flags.shard.empty()) {
    throw ConfigError(
        fmt::format("--resume: there is no interrupted campaign named {} in {}; omit --resume to start a new campaign",
                    campaign.name, flags.store));
  }
  const auto now = std::chrono::system_clock::now();
  const std::string started = utc_text(now), folder = time_stamp(now);
  CampaignRow row{.name = campaign.name,
                  .started = started,
                  .ended = {},
                  // Shards need no seed if the campaign lists its seeds, but they must agree on one.
                  .seed = campaign.seed.value_or(flags.shard.empty() ? random_seed() : 0),
                  .folder = fmt::format("campaigns/{}/{}", campaign.name, folder),
                  .shards = {shard.k},
                  .shard_count = shard.n,
                  .definition = definition_of(campaign)};
  for (int attempt = 2; fs::exists(fs::path(flags.store) / row.folder); ++attempt) {
    row.folder = fmt::format("campaigns/{}/{}-{}", campaign.name, folder, attempt);
  }
  fs::create_directories(fs::path(flags.store) / row.folder);
  row.id = index.begin_campaign(row);
  return row;
}

// Only an image need not be executable.
void require_runnable(const Campaign& campaign, const BuildRecipe& build, const fs::path& binary) {
  if (binary.empty() || ::access(binary.c_str(), X_OK) == 0) return;
  const std::string target = target_of(request_of(campaign, campaign.plans.front(), build));
  if (!load_target(target, config_directory()).image)
    throw std::runtime_error(fmt::format("build {}: {} is not executable", build.name, as_typed(binary)));
}

// A build that fails is left out, so that the others still get their runs. Returns a problem for each.
std::vector<Problem> make_builds(const CampaignRequest& flags, const Campaign& campaign, CampaignOptions& options,
                                 std::vector<GitBuild>& from_git) {
  std::vector<Problem> problems;
  for (const BuildRecipe& build : campaign.builds) {
    options.binaries.emplace_back();
    try {
      const auto built = built_already(flags, build.name);
      if (built && built->empty())
        throw std::runtime_error(fmt::format("build {}: --built specifies no binary", build.name));
      const auto [binary, commit] = built ? MadeBuild{*built} : make_build(build, options.store);
      if (!built) require_runnable(campaign, build, binary);
      options.binaries.back() = binary;
      if (!commit.empty())
        from_git.push_back({build.name, fs::canonical(build.repository), commit, build.command, build.binary});
    } catch (const std::runtime_error& error) {
      options.missing.insert(options.binaries.size() - 1);
      options.say(fmt::format("warning: skipping {}", error.what()));
      problems.push_back({.kind = ProblemKind::build_failed, .subject = build.name, .text = error.what()});
    }
  }
  return problems;
}

// Calibrates each build, and tries to simulate it.
std::vector<AuxiliaryRun> prepare_builds(Campaign& campaign, const CampaignOptions& options, TestImporter& importer,
                                         bool runs_here) {
  std::vector<AuxiliaryRun> runs;
  for (std::size_t build = 0; build < campaign.builds.size(); ++build) {
    if (options.missing.contains(build)) continue;
    fit_campaign(campaign, build, options.binaries[build], importer);
    if (!runs_here) continue;
    const std::string& name = campaign.builds[build].name;
    for (const Results& failed : importer.take_failed_calibrations())
      runs.push_back({"calibration", name, failed.folder, classify_run(failed)});
    const fs::path run = options.store / "campaigns" / campaign.name / fmt::format("simulation-trial-{}", build + 1);
    const SimulationTrial trial = try_simulation(campaign, build, run);
    runs.push_back({"simulation trial", name, run, trial.outcome});
    if (trial.problem.empty() || interrupted()) continue;
    options.say(fmt::format("{}a short simulated run did not pass (build: {}): {}{}",
                            trial.can_simulate ? "" : "using only real time and no sweeps, because ", name,
                            trial.problem, fs::exists(run) ? "; see " + as_typed(run) : ""));
  }
  return runs;
}

void print_run(const RunRow& run) {
  if (source_named(run.plan).is_sweep && run.outcome == RunStatus::passed) return;  // there are thousands
  std::string detail = is_conclusive(run.outcome) ? "" : run.why;
  for (const RunFailure& failure : run.failures)
    detail += (detail.empty() ? "" : ", ") + failure.fingerprint + (failure.is_known ? " (known)" : "");
  const std::string build = run.build == "as installed" ? "the default binary" : run.build;  // stores have that name
  print_progress(fmt::format("{:>6}  {:<12}  {} on {}, seed {}{}{}", run_label(run.number), label_of(run.outcome),
                             run.plan, build, run.seed, detail.empty() ? "" : "; ", detail));
}

// Executes the runs and studies the failures. Marks the campaign as ended unless something stops it early.
void run_to_the_end(const Campaign& campaign, const CampaignRow& row, const SlurmOptions& slurm,
                    const CampaignOptions& options, CampaignIndex& index, Ledger& ledger) {
  if (options.missing.size() == campaign.builds.size()) {
    throw std::runtime_error("no build is usable: " + index.problems(row.id).front().text);
  }
  const CampaignEnd end = slurm.shards > 0 ? run_on_slurm(campaign, row, slurm, options, index)
                                           : run_campaign(campaign, row, options, index, ledger);
  if (end == CampaignEnd::hopeless) {
    const std::vector<RunRow> runs = index.runs(row.id);
    throw std::runtime_error(
        fmt::format("no run reached a verdict: {}; if the binary is not a build of the plans' target, specify its "
                    "target with --target",
                    runs.empty() ? "no run was started" : runs.front().why));
  }
  const bool is_complete = end == CampaignEnd::done || end == CampaignEnd::enough;
  // Shards have each done this themselves.
  if (is_complete && slurm.shards == 0) {
    const auto failures = [&] { return summarize_campaign(index, row, index.known_failures(row.id), today()); };
    study_failures(campaign, failures, fs::absolute(options.store), index, ledger);
  }
  if (is_complete && !interrupted()) {
    index.end_campaign(row.id, utc_text(std::chrono::system_clock::now()));
  } else {
    options.say("continue this campaign with --resume");
  }
}

// Reports the runs that ended before an error, even if the index can no longer be written.
CampaignSummary aborted_night(const CampaignRow& row, const std::vector<KnownFailure>& known, const std::string& error,
                              CampaignIndex& index) {
  const Problem problem{.kind = ProblemKind::aborted, .text = error};
  CampaignSummary night = summarize_campaign(index, row, known, today());
  night.recorded_problems.push_back(problem);
  try {
    index.add_problem(row.id, problem);
  } catch (const std::runtime_error&) {
    // The campaign has not ended, so the index does not show it as green either.
  }
  return night;
}

}  // namespace

CampaignSummary execute_campaign(const CampaignRequest& flags) {
  Campaign campaign = load_campaign(flags);
  const auto say = [](const std::string& line) {
    constexpr std::string_view warning = "warning: ";
    if (line.starts_with(warning)) return os::log_warning("{}", for_terminal(line.substr(warning.size())));
    os::log_info("{}", for_terminal(line));
  };
  leave_out_unsupported(campaign, say);
  SlurmOptions slurm = slurm_options(flags);
  const std::vector<KnownFailure> known =
      campaign.known_file.empty() ? campaign.known : known_failures(campaign.known_file);
  const auto has_new_failure = [&](const RunRow& run) { return !are_known(known, run.failures, run.target, today()); };
  CampaignOptions options{
      .batch = {.jobs = campaign.jobs},
      .store = flags.store,
      .shard = shard_of(flags.shard),
      .scratch = flags.scratch,
      .is_enough = [&](const RunRow& run) { return flags.stop_on_failure && has_new_failure(run); },
      .say = say,
      .has_new_failure = has_new_failure,
      .known = [&](const std::string& target) { return patterns_in_force(known, target, today()); }};
  remember_interruptions();
  const os::Descriptor lock =
      locked(fs::absolute(flags.store) / "campaigns" / campaign.name, std::chrono::seconds(flags.resume ? 60 : 0));
  std::vector<GitBuild> git_builds;
  const std::vector<Problem> failed_builds = make_builds(flags, campaign, options, git_builds);
  const ProbeCache probe_cache;  // the importer and the runs ask a build for its version once
  // Each shard calibrates on its own machine.
  TestImporter importer({.store = slurm.shards > 0 ? "" : flags.store, .scratch = flags.scratch});
  const std::vector<AuxiliaryRun> preparations =
      prepare_builds(campaign, options, importer, /*runs_here=*/slurm.shards == 0);
  CampaignIndex index(flags.store);
  const CampaignRow row = row_for(campaign, flags, index);
  say(fmt::format("campaign {}, seed {}; storing runs in {}", campaign.name, row.seed,
                  as_typed(fs::absolute(flags.store) / row.folder)));
  refuse_another_engine(flags, row);
  slurm.command = command_of_shard(flags, campaign, row.seed, options);
  try {
    index.begin_attempt(row.id, known);
    for (const Problem& problem : failed_builds) index.add_problem(row.id, problem);
    for (const GitBuild& build : git_builds) index.set_git_build(row.id, build);
    Ledger ledger(index, row, {options.shard, print_run});
    for (const AuxiliaryRun& run : preparations) ledger.add(run);
    run_to_the_end(campaign, row, slurm, options, index, ledger);
  } catch (const std::exception& error) {
    return aborted_night(row, known, error.what(), index);
  }
  return summarize_campaign(index, row, known, today());
}

CampaignSummary merge_stores(const CampaignRequest& flags) {
  const std::vector<fs::path> stores(flags.words.begin() + 1, flags.words.end());
  if (stores.empty())
    throw ConfigError("merge: no stores were given; example: ordeal campaign merge shard-1 shard-2 --store merged");
  MergeOptions options{.seed = flags.seed};
  if (!flags.known.empty()) options.known = known_failures(flags.known);
  CampaignIndex index(flags.store);
  const CampaignRow row = merge_campaigns(stores, flags.store, options, index);
  return summarize_campaign(index, row, index.known_failures(row.id), today());
}

}  // namespace ordeal::harness
