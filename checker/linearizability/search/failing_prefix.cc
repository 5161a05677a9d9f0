#include "checker/linearizability/search/failing_prefix.h"

#include <algorithm>

#include "checker/linearizability/search/search_workspace.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t many_returns_to_bisect = 1024;
constexpr std::uint64_t steps_to_refute_a_prefix = 200;
// Per operation, for the proof that nothing fails before an operation that is known to be impossible.
constexpr std::uint64_t steps_to_clear_a_prefix = 32;

}  // namespace

std::optional<std::uint32_t> first_failing_return(const Problem& problem, Budget& budget, SearchWorkspace& workspace,
                                                  std::uint32_t reached, std::uint32_t below) {
  const std::vector<std::uint32_t> returns = sorted_returns(problem.operations);
  const auto index_of = [&](std::uint32_t position) {
    const auto found = std::lower_bound(returns.begin(), returns.end(), position);
    return static_cast<std::size_t>(found - returns.begin());
  };
  // All prefixes that end before returns[good] are linearizable. Once `found`, the one that ends with returns[failing]
  // is not.
  std::size_t failing = index_of(below);
  bool found = failing == returns.size();
  if (found) --failing;  // the whole history, of which the caller knows that it fails
  std::size_t good = std::min(index_of(reached), failing);
  using enum SearchResult::Answer;
  const auto search_up_to = [&](std::size_t last, std::uint64_t most_steps) {
    const std::vector<PreparedOperation> shorter = prefix(problem.operations, returns[last] + 1);
    Problem part = problem;
    part.operations = shorter;
    const std::uint64_t reserve = budget.steps_left() - std::min(budget.steps_left(), most_steps);
    budget.limit_steps(budget.steps_left() - reserve);
    const SearchResult::Answer answer = search(part, budget, {.workspace = &workspace}).answer;
    budget.limit_steps(budget.steps_left() + reserve);
    if (answer == linearizable) good = last + 1;
    if (answer == not_linearizable) {
      failing = last;
      found = true;
    }
    return answer;
  };
  // To linearize a long prefix is expensive, but to refute one often takes only a few steps. If so, bisect with
  // refutations alone, so that only the prefix before the result must be linearized.
  const std::size_t end = found ? failing + 1 : failing;
  if (end - good > many_returns_to_bisect && search_up_to(end - 1, steps_to_refute_a_prefix) == not_linearizable) {
    for (std::size_t low = good; low < failing;) {
      const std::size_t probe = low + (failing - low) / 2;
      if (search_up_to(probe, steps_to_refute_a_prefix) != not_linearizable) low = probe + 1;
    }
    const std::uint64_t steps = std::max<std::uint64_t>(1'000'000, steps_to_clear_a_prefix * failing);
    if (good == failing || search_up_to(failing - 1, steps) != not_linearizable) return returns[failing];
  }
  // Most contradictions lie soon after where the search got stuck. So go on from there in growing steps, then bisect.
  std::size_t stride = 1;
  for (bool halving = false; good < failing; stride *= 2) {
    const std::size_t probe = halving ? good + (failing - good) / 2 : std::min(good + stride - 1, failing - 1);
    const SearchResult::Answer answer = search_up_to(probe, budget.steps_left());
    if (answer == unknown) break;
    halving = halving || answer == not_linearizable;
  }
  if (!found) return std::nullopt;
  return returns[failing];
}

}  // namespace ordeal::checker
