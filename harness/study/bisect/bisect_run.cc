#include "harness/study/bisect/bisect_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <boost/algorithm/string/replace.hpp>

#include "harness/batch/make_build.h"
#include "harness/batch/trial.h"
#include "harness/record/directory/scratch_directory.h"
#include "harness/study/bisect/confidence.h"
#include "harness/study/bisect/git_bisect.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

int uncounted_replays(const Tally& tally) {
  return tally.inconclusive + tally.other_failures;
}

class Bisector {
 public:
  Bisector(const RecordedRun& recorded, const BisectOptions& options) : run_(recorded), options_(options) {}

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
    const Tally bad = replay_commit(git_.bad(), options_.max_replays, [](const Tally& so_far) {
      return so_far.rate.failed >= enough_failures || (so_far.rate.runs == 0 && uncounted_replays(so_far) >= hopeless);
    });
    if (bad.rate.failed == 0 || options_.batch.interrupted())
      return fmt::format(
          "the bad commit did not show the failure ({}); check the revision and the build, or try --retarget or "
          "`ordeal shrink`",
          summary(bad));
    result_.rate = bad.rate;
    const double tests = static_cast<double>(std::bit_width(commits - 1)) + 1;
    result_.passes = replays_needed(result_.rate, (1 - options_.confidence / 100) / tests, options_.max_replays);
    attempts_ = 2 + 2 * result_.passes * (1 + uncounted_replays(bad) / result_.rate.runs);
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
    const auto is_decided = [&](const Tally& so_far) {
      return so_far.rate.failed > 0 || so_far.passed() >= result_.passes;
    };
    const Tally replays = replay_commit(commit, attempts_, is_decided);
    if (options_.batch.interrupted()) return CommitVerdict::abort;
    const auto [verdict, label] = replays.rate.failed > 0 ? std::pair(CommitVerdict::bad, "bad")
                                  : is_decided(replays)   ? std::pair(CommitVerdict::good, "good")
                                                          : std::pair(CommitVerdict::skip, "skip");
    if (verdict == CommitVerdict::good) ++good_commits_;
    options_.report(fmt::format("{:<4}  {} ({})", label, git_.describe(commit), summary(replays)));
    return verdict;
  }

  Tally replay_commit(const std::string& commit, int times, const std::function<bool(const Tally&)>& is_enough) const {
    const ScratchDirectory checkout(scratch_.path() / "checkout-");
    BuildRecipe build = options_.recipe;
    build.name = commit.substr(0, 12);
    build.repository = git_.source();
    build.revision = commit;
    fs::path built;
    try {
      built = make_build(build, options_.directory, checkout.path()).binary;
    } catch (const std::runtime_error& error) {
      return {.last_reason = error.what()};
    }
    Test test = run_.test;
    if (options_.replaces.empty())
      test.build = built;
    else
      boost::replace_all(test.target.yaml, options_.replaces, built.string());
    return trial(test, run_.results,
                 {.batch = options_.batch,
                  .directory = options_.directory / build.name,
                  .times = times,
                  .vary = run_.shrunk.empty() ? Variation() : vary_seed,
                  .is_enough = is_enough});
  }

  static std::string summary(const Tally& replays) {
    const std::string reason = replays.other_failures > 0 ? "a different failure" : replays.last_reason;
    if (replays.rate.runs + uncounted_replays(replays) == 0) return reason;
    return fmt::format(
        "{} failed, {} passed{}", replays.rate.failed, replays.passed(),
        uncounted_replays(replays) > 0 ? fmt::format(", {} not counted: {}", uncounted_replays(replays), reason) : "");
  }

  const RecordedRun& run_;
  const BisectOptions& options_;
  const ScratchDirectory scratch_{options_.directory.string() + "-"};
  GitBisect git_{options_.recipe.repository, options_.good, options_.bad, scratch_.path() / "clone"};
  Bisection result_;
  int attempts_ = 0;  // after so many replays, an undecided commit is skipped
  int good_commits_ = 0;
};

}  // namespace

Bisection bisect_run(const RecordedRun& run, const BisectOptions& options) {
  return Bisector(run, options).run();
}

}  // namespace ordeal::harness
