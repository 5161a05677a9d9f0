// Several search strategies that take turns. None is the fastest everywhere, and the complete ones may take for ever,
// so each gets a limit, and the limits grow:
//
//   1. If there are optional operations, a narrow frontier that gives up instead of dropping configurations. It decides
//      many histories exactly, and finds the first failure.
//   2. A walk with one configuration that goes back when it is stuck. If there is a linearization, it usually finds one
//      quickly; so it gives up soon if it makes no progress.
//   3. At the place where that walk got stuck, a frontier that begins a little earlier with every configuration that
//      could be there. If nothing can pass this place, it usually becomes empty at once.
//   4. If nothing is optional, a wider frontier that gives up instead of dropping configurations, or when it is slow.
//   5. If there are optional operations, a depth-first search, which tries paths with few of them first; and 3
//      where it got stuck. Before that, one pass looks for a value that is observed before anybody writes it.
//   6. The walk of 2 with more steps, and 3 after it.
//   7. If there are optional operations, a wider frontier that goes on as a beam when it must drop configurations.
//      Reaching the end is a proof in any case, and until it drops something it is exact.
//   8. A frontier that merges configurations when there are too many. If it becomes empty, the history is not
//      linearizable.
//
// Steps 5 to 8 are repeated with larger limits, until one of them knows the answer or the budget ends. Problems that a
// frontier cannot handle are left to the depth-first search alone, which handles everything.

#include "checker/linearizability/search/search.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "checker/linearizability/search/depth_first.h"
#include "checker/linearizability/search/search_workspace.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t first_width = 24;   // of the frontier in step 1
constexpr std::size_t plain_width = 512;  // of the frontier in step 4, which is worth more as nothing is optional
constexpr std::size_t beam_width = 16;    // of the first beam in step 7
constexpr std::size_t wall_width = 128;   // of the frontier in step 3
constexpr std::uint64_t steps_each = 8;   // for each operation, in the first searches
constexpr std::uint32_t growth = 4;
constexpr std::uint64_t first_in_vain = 1500;  // steps without progress after which step 2 gives up
constexpr std::uint32_t nearest_begin = 32;    // how many returns before the wall step 3 begins at first

using Answer = SearchResult::Answer;

// Whether a required operation returns before any operation that makes its state is called. None may transform.
bool needs_an_unmade_state(const Problem& problem) {
  std::vector<std::uint32_t> first_made(problem.state_count, PreparedOperation::forever);
  for (const PreparedOperation& one : problem.operations) {
    if (!one.observes()) first_made[one.makes] = std::min(first_made[one.makes], one.called);
  }
  return std::ranges::any_of(problem.operations, [&](const PreparedOperation& one) {
    return one.needs != no_state && one.needs != problem.initial && one.returned < first_made[one.needs];
  });
}

class Portfolio {
 public:
  Portfolio(const Problem& problem, Budget& budget, SearchWorkspace& workspace, const SearchOptions& options)
      : problem_(problem), budget_(budget), workspace_(workspace), options_(options) {}

  SearchResult run() {
    decide();
    if (laid_out_ && result_.answer == Answer::unknown && result_.exceeded == Budget::Exceeded::steps)
      refute_by_values();
    if (options_.first_failure && result_.answer == Answer::not_linearizable && !result_.reached_is_first_failure) {
      look_for_first_failure();
    }
    return std::move(result_);
  }

 private:
  void decide() {
    laid_out_ = workspace_.outline.lay_out(problem_);
    if (!laid_out_) {
      result_ = search_depth_first(problem_, budget_);
      return;
    }
    const bool plain = workspace_.outline.classes.empty();
    std::uint64_t steps = steps_each * problem_.operations.size();
    // With optional operations progress takes longer, but the walk is worth its steps.
    const std::uint64_t in_vain = plain ? first_in_vain : 0;
    if (!plain && walk({.width = first_width, .may_drop = false}, steps / 2)) return;
    if (walk({.width = 1, .go_back = true, .steps_a_return = plain ? 3U : 12U, .steps_in_vain = in_vain}, unlimited)) {
      return;
    }
    if (hits_a_wall(plain)) return;
    // Without looking ahead it costs little more, and the first failure is known as well.
    const bool ahead = !options_.first_failure;
    const FrontierOptions wide{.width = plain_width,
                               .may_drop = false,
                               .steps_at_first = steps / 16,
                               .steps_a_return = steps_each,
                               .look_ahead = ahead};
    if (plain && walk(wide, unlimited)) return;
    if (refute_by_values()) return;
    const std::uint64_t steps_a_width = 16 * problem_.operations.size();
    FrontierOptions walk_back{.width = 1, .go_back = true, .steps_a_return = 16, .steps_in_vain = 8 * in_vain};
    if (!plain) walk_back.steps_at_first = steps;
    for (std::size_t width = beam_width;; width *= growth, steps *= growth) {
      if ((!plain || too_many_open_) && search_deep(too_many_open_ ? unlimited : steps)) break;
      if (!plain && hits_a_wall(plain)) break;
      if (walk(walk_back, unlimited)) break;
      if (hits_a_wall(plain)) break;
      if (!plain && walk({.width = width}, steps_a_width * width)) break;
      if (walk({.width = 4 * width, .may_drop = false, .merge = true, .look_ahead = ahead}, steps_a_width * width))
        break;
      walk_back.steps_a_return *= growth * growth;
      walk_back.steps_at_first *= growth;
      walk_back.steps_in_vain *= growth * growth;
    }
  }

  // True: the search has ended. Takes no steps, so it also works when none are left.
  bool refute_by_values() {
    if (!needs_an_unmade_state(problem_)) return false;
    result_.answer = Answer::not_linearizable;
    result_.exceeded = Budget::Exceeded::nothing;
    return true;
  }

  // Step 3: whether nothing at all can pass the place where the latest walk got stuck. If so, that usually shows near
  // this place, so it takes only a small part of the steps that the walk took, and gets no more. With optional
  // operations it shows less often and costs more, so it gets less. True: the search has ended.
  bool hits_a_wall(bool plain) {
    const std::uint64_t steps =
        std::min(budget_.steps_left(), plain ? 1000 + stuck_.steps / 8 : 500 + stuck_.steps / 32);
    const std::uint64_t until = budget_.steps_left() - steps;
    for (std::uint32_t back = nearest_begin; back < stuck_.returns && budget_.steps_left() > until; back *= growth) {
      const FrontierOptions near{.width = wall_width,
                                 .may_drop = false,
                                 .merge = true,
                                 .begin_behind = stuck_.returns - back,
                                 .end_behind = stuck_.returns + back,
                                 .look_ahead = !options_.first_failure};
      if (walk(near, budget_.steps_left() - until)) return true;
    }
    return false;
  }

  // Optional, so it may take only as many steps as the verdict did.
  void look_for_first_failure() {
    if (!laid_out_) return;
    const FrontierResult walk =
        walk_within(1000 + result_.configurations, {.width = 4096, .may_drop = false, .look_ahead = false});
    result_.reached = std::max(result_.reached, walk.reached);
    result_.reached_is_first_failure = walk.end == FrontierResult::End::empty;
  }

  static constexpr std::uint64_t unlimited = std::numeric_limits<std::uint64_t>::max();

  // Lets `work` take at most so many of the budget's steps. Those that it does not take remain.
  template <typename Work>
  auto within(std::uint64_t most_steps, const Work& work) {
    const std::uint64_t steps_before = budget_.steps_left();
    const std::uint64_t steps = std::min(most_steps, steps_before);
    budget_.limit_steps(steps);
    auto result = work();
    budget_.limit_steps(steps_before - (steps - budget_.steps_left()));
    return result;
  }
  FrontierResult walk_within(std::uint64_t most_steps, const FrontierOptions& options) {
    return within(most_steps, [&] { return walk_frontier(workspace_.outline, workspace_.frontier, budget_, options); });
  }

  // True: the search has ended.
  bool walk(const FrontierOptions& options, std::uint64_t most_steps) {
    const std::uint64_t steps_before = budget_.steps_left();
    const FrontierResult walk = walk_within(most_steps, options);
    result_.configurations += walk.configurations;
    result_.bytes = std::max(result_.bytes, walk.bytes);
    result_.exceeded = walk.exceeded;
    if (!walk.merged) result_.reached = std::max(result_.reached, walk.reached);
    if (options.go_back) stuck_ = {.returns = walk.returns, .steps = steps_before - budget_.steps_left()};
    switch (walk.end) {
      case FrontierResult::End::reached_the_end:
        if (walk.merged) return false;
        result_.answer = Answer::linearizable;
        return true;
      case FrontierResult::End::empty:
        if (walk.dropped) return false;
        result_.answer = Answer::not_linearizable;
        // Nothing passes walk.reached, even though more was allowed than is possible; and some exact walk came to
        // result_.reached. If both are the same return, it is the first failure.
        result_.reached_is_first_failure = !walk.foresaw && walk.reached == result_.reached;
        return true;
      case FrontierResult::End::exceeded:
        return walk.exceeded != Budget::Exceeded::steps || budget_.steps_left() == 0;
      case FrontierResult::End::too_many_open:
        too_many_open_ = true;
        return false;
      case FrontierResult::End::too_wide:
        return false;
    }
    return false;
  }

  bool search_deep(std::uint64_t most_steps) {
    SearchResult deep = within(most_steps, [&] { return search_depth_first(problem_, budget_); });
    const auto is_passed = [&](const PreparedOperation& one) { return one.returned < deep.reached; };
    stuck_ = {.returns = static_cast<std::uint32_t>(std::ranges::count_if(problem_.operations, is_passed)),
              .steps = deep.configurations};
    deep.configurations += result_.configurations;
    deep.bytes = std::max(deep.bytes, result_.bytes);
    deep.reached = std::max(deep.reached, result_.reached);
    result_ = std::move(deep);
    if (result_.answer != Answer::unknown) return true;
    // Running out of memory does not end the whole: this search has a limit of its own, and frontiers need less.
    return result_.exceeded == Budget::Exceeded::time || result_.exceeded == Budget::Exceeded::cancelled ||
           budget_.steps_left() == 0 || too_many_open_;
  }

  const Problem& problem_;
  Budget& budget_;
  SearchWorkspace& workspace_;
  const SearchOptions& options_;
  SearchResult result_;
  bool laid_out_ = false;
  bool too_many_open_ = false;
  struct {
    std::uint32_t returns = 0;  // how many it passed
    std::uint64_t steps = 0;
  } stuck_;  // where the latest depth-first search, or walk that goes back, ended
};

}  // namespace

SearchResult search(const Problem& problem, Budget& budget, const SearchOptions& options) {
  if (options.ends != 1 || options.exact_states || options.order) return search_depth_first(problem, budget, options);
  if (options.workspace != nullptr) return Portfolio(problem, budget, *options.workspace, options).run();
  SearchWorkspace workspace;
  return Portfolio(problem, budget, workspace, options).run();
}

}  // namespace ordeal::checker
