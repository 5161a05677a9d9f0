#include "harness/study/replay/replay_run.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>

#include "harness/batch/import/target_binary.h"
#include "harness/batch/trial.h"
#include "harness/cluster/builds/version.h"
#include "harness/cluster/probes/probe_cache.h"
#include "harness/record/directory/recorded_run.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/directory/test_files.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/process/interruption.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/spec/generate/from_plan.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/flag_duration.h"
#include "harness/study/bundle/bundle_commands.h"
#include "harness/study/bundle/open_bundle.h"
#include "harness/study/bundle/repeat_rates.h"
#include "harness/study/next_step.h"
#include "harness/study/replay/debug_replay.h"
#include "harness/study/replay/exact_replay.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// The target is a copy, so the usual advice to edit it would not help.
fs::path replayed_binary(const std::string& instead, Target target) {
  target.install_hint.insert(0,
                             fmt::format("pass its path with --binary{}", target.install_hint.empty() ? "" : "; or "));
  return target_binary(instead, target, /*is_stored=*/true);
}

// Prefers the program of the recorded run to the target's. Returns whether the build is the recorded one.
bool choose_build(const ReplayRequest& flags, RecordedRun& run) {
  const Target& target = run.test.target.target;
  const bool there = fs::exists(run.build.program);
  const fs::path binary = replayed_binary(flags.binary.empty() && there ? run.build.program : flags.binary, target);
  const std::string sum = build_of(target, binary).sha256;
  if (!run.build.sha256.empty() && sum != run.build.sha256) {
    os::log_info("note: {} differs from the binary of the recorded run",
                 as_typed(target.build.empty() ? binary : fs::path(target.build)));
  }
  run.test.build = binary;
  return sum == run.build.sha256;
}

// A bundle stays unpacked in the store, because the failed replays refer to its files.
RunDirectory open_run_or_bundle(const ReplayRequest& flags) {
  const bool is_archive = fs::is_regular_file(flags.run);
  RunDirectory folder(is_archive ? fs::absolute(flags.store) / fmt::format("bundle-{}-{}", time_stamp(), ::getpid())
                                 : fs::path(flags.run));
  if (is_archive) unpack_bundle(flags.run, folder.path());
  if (!is_bundle(folder)) return folder;
  for (const std::string& note : bundle_notes(folder)) os::log_info("note: {}", for_terminal(note));
  return folder;
}

// For the issue text of a bundle, in which only the recorded failure counts.
void save_rate(const RunDirectory& folder, const RecordedRun& run, bool retargeted, const Rate& rate) {
  if (!run.has_failed() || rate.runs == 0 || interrupted()) return;
  try {
    add_replays(folder, retargeted, rate);
  } catch (const std::system_error& error) {  // the run may belong to another user
    os::log_info("note: the rate was not saved in {}: {}", as_typed(folder.path()), error.code().message());
  }
}

void print_replay(const RunSpec& run, const RunOutcome& outcome) {
  const bool failed = outcome.status == RunStatus::failed;
  const std::string detail = failed ? outcome.results->fingerprint + "; " + as_typed(run.directory) : outcome.reason;
  fmt::print(stderr, "{:>4}  {}{}{}\n", run.id + 1, label_of(outcome.status), detail.empty() ? "" : "  ", detail);
}

void print_tally(const Tally& tally, const RecordedRun& run) {
  fmt::print("failed       {}\n", to_string(tally.of_any_failure()));
  for (const auto& [fingerprint, times] : tally.fingerprints) {
    const char* same = run.results && fingerprint == run.results->fingerprint ? "  (same as the recorded run)" : "";
    fmt::print("  {:>4} x     {}{}\n", times, fingerprint, same);
  }
  if (tally.inconclusive > 0) fmt::print("not counted  {} (last reason: {})\n", tally.inconclusive, tally.last_reason);
}

void print_step_after_replay(const RecordedRun& run, const fs::path& failed_replay, const RunDirectory& source) {
  if (failed_replay.empty()) return print_next(search_command(as_typed(source.target()), as_typed(run.test.build)));
  print_next(step_after(run.has_failed() && !is_bundle(source) ? source : RunDirectory(failed_replay)));
}

int replay_simulation(const RunDirectory& source, const ReplayRequest& flags) {
  RecordedRun run = read_simulated_run(source, /*must_be_complete=*/flags.debug.empty());
  const ProbeCache probe_cache;
  const bool is_same_binary = choose_build(flags, run);
  const SimulationRecord record = read_simulation(source.path() / simulation_file);
  const bool is_recorded = is_same_binary && record.ordeal_version == flags.ordeal_version;
  if (!is_recorded) {
    os::log_info("note: an exact replay needs the recorded build of {}, and {}", for_terminal(run.build.program),
                 for_terminal(record.ordeal_version));
  }
  if (!flags.debug.empty())
    return debug_replay(source, run,
                        {flags.debug, duration_of_flag("--until", flags.until, "4.2s"), flags.gdb_commands});
  const fs::path folder = fs::absolute(flags.store) / fmt::format("replay-{}-{}", time_stamp(), ::getpid());
  os::log_info("replaying {} on {}, seed {}, deterministically", run.test.settings().name, as_typed(run.test.build),
               run.test.seed());
  remember_interruptions();
  outlive_readers();
  const int times = flags.times.value_or(1);
  const ExactTally tally =
      replay_exactly(source, run.test, {.batch = {.jobs = flags.jobs}, .directory = folder, .times = times});
  const Rate& rate = tally.outcomes.rate;
  fmt::print("identical    {} of {} (digest {})\nfailed       {} of {}\n", tally.identical, tally.runs, record.digest(),
             rate.failed, tally.runs);
  if (const int others = tally.runs - rate.runs) fmt::print("inconclusive {} of {}\n", others, tally.runs);
  if (interrupted()) fmt::print("interrupted  {} of {} replays were not run\n", times - tally.runs, times);
  if (!tally.divergence.empty()) fmt::print("divergence   {}\n", for_terminal(tally.divergence));
  if (tally.runs > 0) fmt::print("run          {}\n", as_typed(tally.kept));
  if (!tally.error.empty()) throw std::runtime_error("a replay did not finish: " + tally.error);
  if (run.has_failed() && rate.failed == 0)
    os::log_info("note: the replay took another course, so it does not prove a fix; try more seeds");
  print_step_after_replay(run, rate.failed > 0 ? tally.kept : fs::path(), source);
  // On another machine or at another path, a program may behave differently.
  const bool must_repeat = is_recorded && run.test.build == run.build.program;
  if (must_repeat && run.has_failed() && ::access(source.path().c_str(), W_OK) == 0)
    update_causality(source, [&](Causality& known) { add_to_causality(tally, known); });
  if (must_repeat && !tally.divergence.empty()) return static_cast<int>(ExitCode::harness_failure);
  if (is_bundle(source) && run.has_failed() && rate.failed == 0) {
    os::log_info("note: add --real-time to repeat the bundle's test several times");
    return static_cast<int>(ExitCode::inconclusive);
  }
  return static_cast<int>(rate.failed > 0                   ? ExitCode::violated
                          : tally.outcomes.passed() < times ? ExitCode::inconclusive
                                                            : ExitCode::valid);
}

// With any other build, a deterministic run would only be one random attempt.
bool bundle_repeats_exactly(const RunDirectory& bundle, const ReplayRequest& flags) {
  const SimulationRecord record = read_simulation(bundle.path() / simulation_file);
  if (!record.is_complete || record.ordeal_version != flags.ordeal_version) return false;
  const RecordedRun run = read_reproducer(bundle);
  const Target& target = run.test.target.target;
  return (run.shrunk.empty() || flags.recorded) &&
         build_of(target, replayed_binary(flags.binary, target)).sha256 == run.build.sha256;
}

}  // namespace

int replay_run(const ReplayRequest& flags) {
  const RunDirectory source = open_run_or_bundle(flags);
  if (flags.dry_run) {
    fmt::print("A replay of {} would execute:\n", as_typed(source.path()));
    for (const std::string& line : bundle_commands(source)) fmt::print("  {}\n", for_terminal(line));
    return 0;
  }
  require_consent(source);
  if (is_simulated(source) && !flags.real_time && !flags.retarget &&
      (!is_bundle(source) || bundle_repeats_exactly(source, flags)))
    return replay_simulation(source, flags);
  if (!flags.debug.empty())
    throw ConfigError("--debug needs the directory of a run that was started with --deterministic");
  const int times = flags.times.value_or(10);
  RecordedRun run = is_bundle(source) && !flags.recorded ? read_reproducer(source) : read_recorded_run(source);
  const script::Script as_recorded = run.test.script;
  if (flags.retarget) run.test = retargeted(run.test);
  const std::size_t scheduled = run.shrunk.empty() ? schedule_in(run.test.script).size() : 0;
  const ProbeCache probe_cache;
  const bool is_recorded = choose_build(flags, run);
  const fs::path folder = fs::absolute(flags.store) / fmt::format("replay-{}-{}", time_stamp(), run.test.seed());
  os::log_info("replaying {} on {}, seed {}{}; storing failed runs in {}",
               run.shrunk.empty() ? run.test.settings().name : run.shrunk, as_typed(run.test.build), run.test.seed(),
               scheduled > 0 ? ", " + counted(scheduled, "scheduled fault") : "", as_typed(folder));
  remember_interruptions();
  outlive_readers();
  fs::create_directories(folder);
  write_test(run.test, RunDirectory(folder));  // it remains even if every replay passes
  fs::path failed_run;
  const Tally tally = trial(run.test, run.results,
                            {.batch = {.jobs = flags.jobs},
                             .directory = folder,
                             .times = times,
                             .vary = run.shrunk.empty() ? Variation() : vary_seed,
                             .finished = [&](const RunSpec& replay, const RunOutcome& outcome) {
                               print_replay(replay, outcome);
                               if (outcome.status == RunStatus::failed) failed_run = replay.directory;
                             }});
  print_tally(tally, run);
  if (is_recorded && !is_bundle(source))
    save_rate(source, run, run.test.script != as_recorded, tally.among_conclusive());
  if (tally.harness_failures == times) {
    print_next(target_check_command(as_typed(source.target()), as_typed(run.test.build)));
  } else {
    print_step_after_replay(run, failed_run, source);
  }
  if (!tally.fingerprints.empty()) return static_cast<int>(ExitCode::violated);
  if (tally.harness_failures > 0) return static_cast<int>(ExitCode::harness_failure);
  return static_cast<int>(tally.rate.runs < times ? ExitCode::inconclusive : ExitCode::valid);
}

}  // namespace ordeal::harness
