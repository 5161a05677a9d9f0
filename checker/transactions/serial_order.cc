#include "checker/transactions/serial_order.h"

#include <algorithm>
#include <limits>

namespace ordeal::checker {

SerialOrder serial_order(const TransactionLog& log, const Dependencies& dependencies, bool wants_order) {
  constexpr std::uint64_t unseen = 0, open = std::numeric_limits<std::uint64_t>::max();
  struct Step {
    std::uint32_t node, next;  // `next` is the index of the next edge to follow
    std::uint64_t moment;
  };
  SerialOrder result;
  std::vector<std::uint64_t>& earliest = result.earliest;
  earliest.assign(dependencies.size(), unseen);
  if (wants_order) result.order.reserve(dependencies.size());
  const auto called = [&](std::uint32_t node) { return node < log.size() ? log.called(node) + 1 : 1; };
  std::vector<Step> path;  // the current path of the depth-first search, against the edges
  for (std::uint32_t root = 0; root < dependencies.size(); ++root) {
    if (earliest[root] != unseen) continue;
    earliest[root] = open;
    path.push_back({.node = root, .next = 0, .moment = called(root)});
    while (!path.empty()) {
      Step& step = path.back();
      const std::span<const Dependencies::Edge> edges = dependencies.before(step.node);
      std::uint32_t deeper = nobody;
      while (step.next < edges.size()) {
        const std::uint32_t from = edges[step.next].from;
        const std::uint64_t moment = earliest[from];
        if (moment == unseen) {
          deeper = from;
          break;
        }
        if (moment == open) {
          result.exists = false;
          return result;
        }
        step.moment = std::max(step.moment, moment);
        ++step.next;
      }
      if (deeper != nobody) {
        earliest[deeper] = open;
        path.push_back({.node = deeper, .next = 0, .moment = called(deeper)});
        continue;
      }
      if (step.node < log.size() && step.moment - 1 > log.returned(step.node)) {
        result.exists = false;
        return result;
      }
      earliest[step.node] = step.moment;
      if (wants_order) result.order.push_back(step.node);
      path.pop_back();
    }
  }
  return result;
}

}  // namespace ordeal::checker
