#include "checker/linearizability/witness/linearization.h"

#include <utility>

#include "checker/linearizability/search/depth_first.h"

namespace ordeal::checker {

std::optional<std::vector<std::uint32_t>> linearization(const Problem& problem, Budget& budget) {
  if (!any_transforms(problem.operations)) {
    std::vector<std::uint32_t> order = order_by_blocks(problem);
    if (!replay(problem, order)) return order;
  }
  SearchResult found = search_depth_first(problem, budget, {.order = true});
  if (found.answer != SearchResult::Answer::linearizable) return std::nullopt;
  return std::move(found.order);
}

}  // namespace ordeal::checker
