#include "harness/mutants/scoring.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>

#include <list>
#include <memory>

#include "harness/children/child.h"
#include "harness/config/units.h"
#include "harness/mutants/run_outcome.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// Starting a cluster is not worth it for less load than this.
constexpr auto least_load = 3s;

// A trial that is in progress; its runs follow each other.
class Playing {
 public:
  Playing(std::size_t number, const Trial& trial, const ScoringOptions& options)
      : number_(number), trial_(trial), options_(options) {
    score_.seed = trial.seed;
    start();
  }

  std::size_t number() const { return number_; }
  int pollable() const { return child_->pollable(); }
  const SeedScore& score() const { return score_; }
  fs::path last_run() const { return fs::exists(store() / "latest") ? fs::canonical(store() / "latest") : store(); }

  // Looks whether the child has ended, and starts the next one. True: the trial is over.
  bool over() {
    const std::optional<int> status = child_->wait_status();
    if (!status) {
      if (Clock::now() > give_up_at_) child_->kill();
      return false;
    }
    child_.reset();
    const EndedRun ended{.store = store(), .output = output(), .wait_status = *status};
    const bool searched = plan().kind == ScoredPlan::Kind::campaign;
    const RunOutcome outcome = searched ? outcome_of_search(ended, Clock::now() - began_) : outcome_of(ended);
    const bool decided = add_run(score_, outcome);
    // A search ends at its first failure. If that was a crash, the rest of the budget may still bring a proof.
    const bool goes_on = searched ? outcome.end == RunEnd::broken : !decided;
    if (!decided && score_.worst == checker::Verdict::valid) fs::remove_all(run_folder());
    if (!goes_on || !more_to_run()) return true;
    start();
    return false;
  }

 private:
  fs::path run_folder() const {
    return options_.folder / trial_.name / fmt::format("seed-{}", trial_.seed) / fmt::format("run-{}", run_);
  }
  fs::path store() const { return run_folder() / "store"; }
  fs::path output() const { return run_folder() / "output.log"; }

  std::chrono::nanoseconds left() const {
    return trial_.budget - std::chrono::duration_cast<std::chrono::nanoseconds>(score_.load);
  }
  bool more_to_run() const { return left() >= least_load || score_.runs < trial_.least_runs; }

  // The plan of the run that is in progress or begins now.
  const ScoredPlan& plan() const { return trial_.plans[static_cast<std::size_t>(score_.runs) % trial_.plans.size()]; }

  void start() {
    run_ = score_.runs + 1;
    fs::create_directories(run_folder());
    began_ = Clock::now();
    give_up_at_ = began_ + plan().patience;
    child_ = std::make_unique<Child>(command(), output());
  }

  std::vector<std::string> command() const {
    constexpr const char* subcommands[] = {"run", "scenario", "campaign"};
    std::vector<std::string> words{options_.program.string(), subcommands[static_cast<int>(plan().kind)],
                                   plan().file.string(),      "--binary",
                                   trial_.binary.string(),    "--store",
                                   store().string()};
    words.insert(words.end(), {"--seed", std::to_string(seed_of_run(trial_.seed, score_.runs))});
    if (plan().kind == ScoredPlan::Kind::campaign) {
      const auto budget = std::chrono::duration_cast<std::chrono::milliseconds>(left());
      words.insert(words.end(), {"--stop-on-failure", "--budget", plan_duration(budget)});
      if (options_.jobs > 1) words.push_back(fmt::format("--jobs={}", options_.jobs));
      if (!plan().without.empty()) words.push_back(fmt::format("--without={}", fmt::join(plan().without, ",")));
      return words;
    }
    if (plan().kind == ScoredPlan::Kind::scenario) return words;
    if (left() < plan().duration && score_.runs >= trial_.least_runs) {
      const auto rest = std::chrono::duration_cast<std::chrono::milliseconds>(left());
      words.insert(words.end(), {"--set", "duration=" + plan_duration(rest)});
    }
    return words;
  }

  const std::size_t number_;
  const Trial& trial_;
  const ScoringOptions& options_;
  SeedScore score_;
  int run_ = 0;
  Clock::time_point began_, give_up_at_;
  std::unique_ptr<Child> child_;
};

// A search has runs of its own at the same time, so it goes on alone.
std::size_t at_once(const Trial& trial, const ScoringOptions& options) {
  const bool searches = trial.plans.front().kind == ScoredPlan::Kind::campaign;
  return searches ? 1 : static_cast<std::size_t>(options.jobs);
}

void wait_for_one(const std::list<Playing>& playing) {
  std::vector<pollfd> ended;
  for (const Playing& one : playing) ended.push_back({.fd = one.pollable(), .events = POLLIN, .revents = 0});
  ::poll(ended.data(), ended.size(), 250);
}

}  // namespace

std::vector<std::optional<SeedScore>> play(const std::vector<Trial>& trials, const ScoringOptions& options) {
  std::vector<std::optional<SeedScore>> scores(trials.size());
  std::list<Playing> playing;
  std::size_t next = 0;
  while (next < trials.size() || !playing.empty()) {
    if (options.interrupted()) break;  // destroying `playing` ends the children
    while (next < trials.size() && playing.size() < at_once(trials[next], options)) {
      playing.emplace_back(next, trials[next], options);
      ++next;
    }
    wait_for_one(playing);
    for (auto one = playing.begin(); one != playing.end();) {
      if (!one->over()) {
        ++one;
        continue;
      }
      scores[one->number()] = one->score();
      options.finished(one->number(), one->score(), one->last_run());
      one = playing.erase(one);
    }
    std::vector<std::size_t> running;
    for (const Playing& one : playing) running.push_back(one.number());
    options.tick(running);
  }
  return scores;
}

}  // namespace ordeal::harness
