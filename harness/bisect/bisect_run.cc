#include "harness/bisect/bisect_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <boost/algorithm/string/replace.hpp>

#include "harness/bisect/confidence.h"
#include "harness/bisect/git_bisect.h"
#include "harness/campaign/make_build.h"
#include "harness/batch/trial.h"
#include "harness/report/diagnosis/symptom.h"
#include "harness/report/text/quantities.h"
#include "harness/run/directory/scratch_directory.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

struct CommitReplays {
  int failed = 0, passed = 0;
  int uncounted = 0;     // inconclusive, or ended by another failure, which may have hidden this one
  std::string reason{};  // for the last of those, or why the build failed
};

CommitReplays commit_replays(const ReplayTally& tally) {
  int any_failure = 0;
  for (const auto& [fingerprint, times] : tally.fingerprints) any_failure += times;
  const int others = any_failure - tally.rate.failed;
  return {tally.rate.failed, tally.rate.runs - any_failure, tally.inconclusive + others,
          others > 0 ? "a different failure" : tally.last_reason};
}

class Bisector {
 public:
  Bisector(const Reproducer& test, const BisectOptions& options) : test_(test), options_(options) {}

  Bisection run() {
    result_.problem = verify_ends();
    if (result_.problem.empty()) search();
    if (options_.batch.interrupted() && result_.candidates.size() != 1) result_.problem = "interrupted";
    return result_;
  }

 private:
  // Returns the problem, if there is one.
  std::string verify_ends() {
    constexpr int enough_failures = 6, hopeless = 10;
    const std::size_t commits = git_.candidates().size();
    options_.report(fmt::format("{} to search; measuring the failure rate at {}", counted(commits, "commit"),
                                git_.describe(git_.bad())));
    const CommitReplays bad = replay_commit(git_.bad(), options_.max_replays, [](const CommitReplays& so_far) {
      return so_far.failed >= enough_failures || (so_far.failed + so_far.passed == 0 && so_far.uncounted >= hopeless);
    });
    if (bad.failed == 0 || options_.batch.interrupted())
      return fmt::format(
          "the bad commit did not show the failure ({}); check the revision and the build, or try --retarget or "
          "`ordeal shrink`",
          summary(bad));
    result_.rate = {bad.failed, bad.failed + bad.passed};
    const double tests = static_cast<double>(std::bit_width(commits - 1)) + 1;
    result_.passes = replays_needed(result_.rate, (1 - options_.confidence / 100) / tests, options_.max_replays);
    attempts_ = 2 + 2 * result_.passes * (1 + bad.uncounted / result_.rate.runs);
    options_.report(fmt::format("failed {}; a good commit must pass {}", to_string(result_.rate),
                                counted(static_cast<std::uint64_t>(result_.passes), "replay")));
    const CommitVerdict good = test_commit(git_.good());
    if (good == CommitVerdict::good) return "";
    return good == CommitVerdict::bad ? "the good commit shows the failure too; specify an older commit with --good"
                                      : "the good commit cannot be tested; specify another commit with --good";
  }

  void search() {
    constexpr std::size_t most_listed = 20;
    git_.run([&](const std::string& commit) { return test_commit(commit); });
    const std::vector<std::string> left = git_.candidates();
    for (std::size_t at = 0; at < std::min(left.size(), most_listed); ++at)
      result_.candidates.push_back(git_.describe(left[at]));
    if (left.size() > 1) result_.problem = fmt::format("skipped commits leave {} candidates", left.size());
    result_.confidence = 100 * std::max(0.0, 1 - good_commits_ * miss_chance(result_.rate, result_.passes));
  }

  CommitVerdict test_commit(const std::string& commit) {
    const auto is_decided = [&](const CommitReplays& so_far) {
      return so_far.failed > 0 || so_far.passed >= result_.passes;
    };
    const CommitReplays replays = replay_commit(commit, attempts_, is_decided);
    if (options_.batch.interrupted()) return CommitVerdict::abort;
    const auto [verdict, label] = replays.failed > 0    ? std::pair(CommitVerdict::bad, "bad")
                                  : is_decided(replays) ? std::pair(CommitVerdict::good, "good")
                                                        : std::pair(CommitVerdict::skip, "skip");
    if (verdict == CommitVerdict::good) ++good_commits_;
    options_.report(fmt::format("{:<4}  {} ({})", label, git_.describe(commit), summary(replays)));
    return verdict;
  }

  CommitReplays replay_commit(const std::string& commit, int times,
                              const std::function<bool(const CommitReplays&)>& is_enough) const {
    const ScratchDirectory checkout(scratch_.path() / "checkout-");
    CampaignBuild build = options_.recipe;
    build.name = commit.substr(0, 12);
    build.repository = git_.source();
    build.revision = commit;
    fs::path built;
    try {
      built = make_build(build, options_.directory, checkout.path()).binary;
    } catch (const std::runtime_error& error) {
      return {.reason = error.what()};
    }
    RecordedRun run = test_.run;
    if (!options_.replaces.empty()) boost::replace_all(run.target_yaml, options_.replaces, built.string());
    return commit_replays(
        replay(run, {.batch = options_.batch,
                     .binary = options_.replaces.empty() ? built : fs::path(run.build.program),
                     .directory = options_.directory / build.name,
                     .times = times,
                     .vary_seed = !test_.shrunk.empty(),
                     .like = symptom_of(*run.results),
                     .is_enough = [&](const ReplayTally& tally) { return is_enough(commit_replays(tally)); }}));
  }

  static std::string summary(const CommitReplays& replays) {
    if (replays.failed + replays.passed + replays.uncounted == 0) return replays.reason;
    return fmt::format(
        "{} failed, {} passed{}", replays.failed, replays.passed,
        replays.uncounted > 0 ? fmt::format(", {} not counted: {}", replays.uncounted, replays.reason) : "");
  }

  const Reproducer& test_;
  const BisectOptions& options_;
  const ScratchDirectory scratch_{options_.directory.string() + "-"};
  GitBisect git_{options_.recipe.repository, options_.good, options_.bad, scratch_.path() / "clone"};
  Bisection result_;
  int attempts_ = 0;  // after so many replays, an undecided commit is skipped
  int good_commits_ = 0;
};

}  // namespace

Bisection bisect_run(const Reproducer& test, const BisectOptions& options) {
  return Bisector(test, options).run();
}

}  // namespace ordeal::harness
