#include "harness/study/shrink/rate_search.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <unordered_set>
#include <vector>

#include "harness/spec/script/scenario.h"

namespace ordeal::harness {
namespace {

using script::Script;

constexpr double frequent = 0.7;

Rate operator+(const Rate& one, const Rate& other) {
  return {one.failed + other.failed, one.runs + other.runs};
}

struct Candidate {
  Measured selection;  // the runs for which it was accepted
  double expected = 0.5;
  bool is_strict = false;
  Rate again{};  // its later runs

  double chance() const {
    const Rate all = selection.rate + again;
    return (all.failed + expected) / (all.runs + 1);
  }
  std::optional<bool> verdict(const Rate& rate) const { return is_failing(rate, expected, is_strict); }
};

bool is_usable(const Candidate& candidate) {
  return !candidate.selection.has_idle_faults;
}

class Search {
 public:
  Search(const Measured& failing, const RateSearch& options) : options_(options), accepted_{{failing}} {}

  // If the result fails only in some runs, chance has decided many candidates, so they are tried again.
  Measured run() {
    constexpr double nearly_always = 0.85;
    for (std::size_t before = SIZE_MAX; steps() < before; tried_.clear()) {
      before = steps();
      search();
      if (best().chance() >= nearly_always) break;
    }
    Measured result = best().selection;
    const bool suffices = 2 * best().again.runs >= RateSearch::runs_per_measurement && best().again.failed > 0;
    result.rate = suffices ? best().again : result.rate + best().again;
    return result;
  }

 private:
  Candidate& best() { return accepted_.back(); }
  std::size_t steps() { return best().selection.script.steps.size(); }

  void search() {
    for (bool may_lose_steps = true;;) {
      if (may_lose_steps) options_.reduce(Script(best().selection.script), std::bind_front(&Search::still_fails, this));
      if (!disappoints() && !is_usable(best()) && std::ranges::any_of(accepted_, is_usable)) {
        while (!is_usable(best())) accepted_.pop_back();
        must_be_usable_ = may_lose_steps = true;
        continue;
      }
      run_again(RateSearch::runs_per_measurement - best().again.runs);
      if (!disappoints()) return;
      options_.report("returning to a larger candidate, because this one failed only " + to_string(best().again));
      const std::size_t before = steps();
      accepted_.pop_back();
      may_lose_steps = steps() > before;
    }
  }

  // It is credited with one failure, since luck explains only some acceptances.
  bool disappoints(const Rate& more = {}) {
    return accepted_.size() > 1 && best().verdict(Rate{1, 1} + best().again + more) == false;
  }

  void run_again(int times) {
    if (times <= 0 || disappoints()) return;
    const Rate more = options_.run(best().selection.script, times, std::bind_front(&Search::disappoints, this)).rate;
    best().again = best().again + more;
  }

  std::optional<bool> still_fails(const Script& script, const std::string& change) {
    constexpr int rejections_between_checks = 4, most_runs = 24;
    if (rejections_ == rejections_between_checks) {
      rejections_ = 0;
      run_again(std::min(2, RateSearch::runs_per_measurement - best().again.runs));
    }
    if (options_.time_is_up() || disappoints()) return std::nullopt;
    if (!tried_.insert(std::hash<std::string>()(to_yaml(script))).second || !options_.is_allowed(script)) return false;
    // A shorter script may fail less often, since more of its runs fit into the same time. The constant stands for the
    // start and the checks of a run.
    const auto cost = [](const Script& one) { return static_cast<double>(one.steps.size()) + 10; };
    const double share = cost(script) / cost(best().selection.script);
    Candidate next{.selection = {}, .expected = best().chance() * std::sqrt(share), .is_strict = share > 0.85};
    if (share >= 1 && next.expected <= frequent) return false;  // a smaller parameter is not worth a rarer failure
    next.selection = options_.run(
        script, most_runs, [&](const Rate& rate) { return next.verdict(rate).has_value() || options_.time_is_up(); });
    const Rate& rate = next.selection.rate;
    if (!next.verdict(rate) && options_.time_is_up()) return std::nullopt;
    const bool failed = next.verdict(rate).value_or(rate.failed > 1 && rate.failed >= 0.75 * next.expected * rate.runs);
    const bool is_accepted = options_.accept(script, failed, change) && (is_usable(next) || !must_be_usable_);
    if (is_accepted) accepted_.push_back(next);
    rejections_ = is_accepted ? 0 : rejections_ + 1;
    return is_accepted;
  }

  const RateSearch& options_;
  std::vector<Candidate> accepted_;  // each is smaller than the one before
  std::unordered_set<std::size_t> tried_;
  int rejections_ = 0;
  bool must_be_usable_ = false;  // at first not, because a later candidate usually removes an idle fault
};

}  // namespace

std::optional<bool> is_failing(const Rate& rate, double expected, bool is_strict) {
  const double often = 0.95 * expected, seldom = expected * (is_strict && expected > frequent ? 0.55 : 0.28);
  const double evidence =
      rate.failed * std::log(often / seldom) + (rate.runs - rate.failed) * std::log((1 - often) / (1 - seldom));
  // A wrong rejection costs less than a wrong acceptance, because a later pass tries that step again.
  if (evidence >= std::log(8)) return true;
  if (evidence <= -std::log(5)) return false;
  return std::nullopt;
}

Measured RateSearch::smallest(const Measured& failing) const {
  return Search(failing, *this).run();
}

}  // namespace ordeal::harness
