
#include "nemesis/plan/schedule.h"
#include "nemesis/plan/targets.h"

namespace ordeal::nemesis {

NemesisSpec feasible(const NemesisSpec& spec, const std::vector<Node>& nodes) {
  const std::optional<Node> first = nodes.empty() ? std::nullopt : std::optional(nodes.front());
  const ClusterView view{nodes, first, first};
  const auto strikes_nobody = [&](const Selector& selector) {
    return resolve({selector.target, selector.named}, view, 0).empty();
  };
  const auto fits = [&](auto& what) {
    if constexpr (requires { what.fit(view); }) {
      return what.fit(view);
    } else if constexpr (requires { what.targets; }) {
      std::erase_if(what.targets, strikes_nobody);
      return !what.targets.empty();
    } else {
      return true;
    }
  };
  NemesisSpec kept = spec;
  std::erase_if(kept.faults, [&](FaultSpec& fault) { return !std::visit(fits, fault.what); });
  return kept;
}

}  // namespace ordeal::nemesis
