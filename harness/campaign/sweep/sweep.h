// Hands out the runs of a sweep, and records their outcomes. It lists the points of each script and disturbs
// each point, and then it tries pairs. Its journal is named after the build, the target, the scripts and ordeal itself,
// so it resumes only results that are still true. With crash images, it lists only file operations, and disturbs only
// those whose image has shown a symptom. One thread.

#pragma once

#include <chrono>
#include <deque>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/batch/run_spec.h"
#include "harness/campaign/numbered_run.h"
#include "harness/campaign/sweep/sweep_report.h"

namespace ordeal::harness {

struct SweepSubject {
  Test test{};  // its target and build
  std::vector<generate::SweptScript> scripts{};
  bool takes_images = false;  // then its runs use the clock of `test`; otherwise they are simulated

  Test test_of(const SweepAttempt& attempt) const;  // throws ConfigError
};

// The scripts that suit the target of the test, from its seed.
std::vector<generate::SweptScript> generated_scripts(const Test& test, bool takes_images);

struct SweepOptions {
  std::filesystem::path store;
  std::string owner = "scenario";  // sweeps with different owners or shards may run at the same time
  std::uint64_t seed = 0;          // of the order
  Shard shard{};
  bool resumes = true;
  bool tries_pairs = true;
  std::size_t runs_between_surveys = 0;  // for a sweep that may end early; 0: it lists all points first
  // It tries only the attempts in whose description each of these occurs: an activity, a file or a kind of operation.
  std::vector<std::string> aims{};
};

class Sweep {
 public:
  Sweep(SweepSubject subject, SweepOptions options);  // throws as SweepJournal does

  const std::filesystem::path& directory() const { return directory_; }

  bool has_next();  // false: it is complete, or waits for a list of points
  // Call it after has_next(). The run's directory is a suggestion. Crash images are started only for the time `left`.
  RunSpec start(std::size_t id, std::chrono::nanoseconds left = std::chrono::nanoseconds::max());
  // A pass counts only if the disturbance has happened, so this may make the outcome inconclusive.
  void finish(std::size_t id, const std::filesystem::path& run, RunOutcome& outcome, bool is_kept = true);

  bool confirms_next() const { return !queue_.empty() && !attempts_[queue_.front()].symptom.empty(); }
  std::size_t queued_runs() const { return queue_.size(); }  // of this shard; more follow once points are listed
  SweepReport report() const;

 private:
  void plan_single_disturbances();
  bool advance();
  void enqueue_surveys(const SweepAttempt& earlier);
  bool is_aimed_at(const SweepAttempt& attempt) const;
  void enqueue(const SweepAttempt& attempt);
  std::vector<SweepAttempt> attempts_from(const std::vector<SweepAttempt>& surveys);

  const SweepSubject subject_;
  const SweepOptions options_;
  const BuildIdentity build_{subject_.test};
  const std::filesystem::path directory_;
  SweepJournal journal_;
  std::vector<SweepReport::Activity> activities_;
  SweepReport::Images images_;
  std::vector<SweepAttempt> attempts_;           // all that are known, including surveys and those of other shards
  std::vector<SweepAttempt> surveys_;            // whose points have not become attempts yet
  std::map<std::size_t, SweepAttempt> running_;  // by id
  // Positions in attempts_:
  std::deque<std::size_t> queue_;
  std::size_t next_to_pair_ = 0;
};

}  // namespace ordeal::harness
