#include "nemesis/plan/selector.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::nemesis {

const Words<NodeChoice>& words(NodeChoice) {
  static const Words<NodeChoice> table{
      {NodeChoice::one, "one", "One random node"},
      {NodeChoice::minority, "minority", "One node fewer than a majority"},
      {NodeChoice::majority, "majority", "The smallest majority"},
      {NodeChoice::minority_third, "minority-third", "The largest number of nodes below one third"},
      {NodeChoice::leader, "leader", "The current leader"},
      {NodeChoice::followers, "followers", "All nodes except the leader"},
      {NodeChoice::all, "all", "All nodes"},
      {NodeChoice::event, "event", "The node at which the `when` event was observed"},
  };
  return table;
}

std::string to_string(const Selector& selector) {
  if (selector.target != NodeChoice::named)
    return fmt::format("{}{}{}", name_of(selector.target), selector.group.empty() ? "" : "@", selector.group);
  return fmt::format("[{}]", fmt::join(selector.named, ", "));
}

std::vector<Selector> every_selector() {
  std::vector<Selector> selectors;
  for (const NodeChoice target : values_of<NodeChoice>()) {
    if (target != NodeChoice::event) selectors.push_back({target});
  }
  return selectors;
}

}  // namespace ordeal::nemesis
