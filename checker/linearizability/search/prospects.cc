#include "checker/linearizability/search/prospects.h"

#include <algorithm>

namespace ordeal::checker {

// Whether a required operation that is not linearized yet needs the state.
bool Prospects::someone_needs(StateId state, const Configuration& at) const {
  if (timeline_.facts[state].last_needed_call > next(at).position) return true;
  for (const std::uint32_t i : open(next(at))) {
    if (timeline_.operations[i].needs == state && !at.linearized(timeline_.slots[i])) return true;
  }
  return false;
}

bool Prospects::someone_makes(StateId state, const Configuration& at) const {
  const Timeline::StateFacts& facts = timeline_.facts[state];
  if (facts.last_made_call > next(at).position) return true;
  for (const std::uint32_t i : open(next(at))) {
    if (timeline_.operations[i].makes == state && !at.linearized(timeline_.slots[i])) return true;
  }
  return std::any_of(facts.optional_makers.begin(), facts.optional_makers.end(),
                     [&](std::uint32_t bit) { return !at.used(bit); });
}

// Rule 6: the state was left, somebody still needs it, and nobody can make it again.
bool Prospects::dead(StateId state, const Configuration& at) const {
  return !timeline_.transforms && someone_needs(state, at) && !someone_makes(state, at);
}

// Rule 5: whether anything that is still to come could notice that the state was there.
bool Prospects::may_be_looked_at(StateId state, const Configuration& at) const {
  if (timeline_.transforms || timeline_.last_forbidding_return > next(at).position) return true;
  const std::vector<std::uint32_t>& needers = timeline_.facts[state].optional_needers;
  return someone_needs(state, at) ||
         std::any_of(needers.begin(), needers.end(), [&](std::uint32_t bit) { return !at.used(bit); });
}

// Rule 4: whether an operation that looks at the present state and changes it can come next.
bool Prospects::dependent_follows(const Configuration& at) const {
  const StateId state = at.state();
  for (const std::uint32_t i : open(next(at))) {
    const PreparedOperation& operation = timeline_.operations[i];
    if ((operation.transforms || operation.needs == state) && !at.linearized(timeline_.slots[i])) return true;
  }
  const std::uint32_t now = next(at).position;
  for (std::uint32_t bit = 0; bit < timeline_.optional.size() && timeline_.transforms; ++bit) {
    const PreparedOperation& operation = timeline_.operations[timeline_.optional[bit]];
    if (operation.transforms && operation.called < now && !at.used(bit)) return true;
  }
  if (timeline_.transforms) return false;
  const std::vector<std::uint32_t>& needers = timeline_.facts[state].optional_needers;
  return std::any_of(needers.begin(), needers.end(), [&](std::uint32_t bit) {
    return timeline_.operations[timeline_.optional[bit]].called < now && !at.used(bit);
  });
}

}  // namespace ordeal::checker
