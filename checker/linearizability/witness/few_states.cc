#include "checker/linearizability/witness/few_states.h"

#include <utility>

namespace ordeal::checker {

Problem FewStates::problem(KeyHistory& key, std::vector<PreparedOperation> operations, StateId initial) {
  operations_ = std::move(operations);
  Problem problem = key.problem(operations_);
  problem.initial = initial;
  if (any_transforms(operations_)) return problem;
  seen_.clear();
  number_of_.resize(key.known_states.size(), no_state);
  const auto number = [&](StateId& state) {
    if (state == no_state) return;
    StateId& known = number_of_[state];
    if (known == no_state) {
      known = static_cast<StateId>(seen_.size());
      seen_.push_back(state);
    }
    state = known;
  };
  number(problem.initial);
  for (PreparedOperation& operation : operations_) {
    for (StateId* state : {&operation.needs, &operation.forbids, &operation.makes}) number(*state);
  }
  for (const StateId state : seen_) number_of_[state] = no_state;
  problem.state_count = static_cast<std::uint32_t>(seen_.size());
  return problem;
}

}  // namespace ordeal::checker
