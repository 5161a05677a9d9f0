// An optional observer never helps. An optional write or cas to v helps only if something directly after it looks at
// the state; otherwise an overwriting operation or the end follows, and the linearization without it is as good. Nobody
// looks if no operation needs v, and no failed cas, which accepts any other value, is open after its call. Leaving out
// a cas may make another one useless, hence the loop. If a result depends on the state, as for append, every state is
// looked at, so only observers are left out.

#include "checker/linearizability/problem/useless_optional.h"

#include <algorithm>
#include <cstdint>

namespace ordeal::checker {

std::vector<bool> useless_optional(std::span<const PreparedOperation> operations, std::size_t state_count,
                                   bool forbidding) {
  std::vector<bool> useless(operations.size(), false);
  std::vector<std::uint32_t> needed(state_count, 0);
  std::vector<std::vector<std::uint32_t>> makers(state_count);  // the optional operations that make each state
  std::uint32_t last_forbidding_return = 0;
  bool transforms = false;
  for (std::uint32_t i = 0; i < operations.size(); ++i) {
    const PreparedOperation& operation = operations[i];
    useless[i] = operation.optional() && operation.observes();
    if (useless[i]) continue;
    transforms = transforms || operation.transforms;
    if (operation.needs != no_state) ++needed[operation.needs];
    if (forbidding && operation.forbids != no_state) {
      last_forbidding_return = std::max(last_forbidding_return, operation.returned);
    }
    if (operation.optional() && operation.makes != no_state) makers[operation.makes].push_back(i);
  }
  if (transforms) return useless;
  std::vector<StateId> unneeded;
  for (StateId state = 0; state < state_count; ++state) {
    if (needed[state] == 0) unneeded.push_back(state);
  }
  while (!unneeded.empty()) {
    const StateId state = unneeded.back();
    unneeded.pop_back();
    for (const std::uint32_t i : makers[state]) {
      if (operations[i].called < last_forbidding_return) continue;
      useless[i] = true;
      if (operations[i].needs != no_state && --needed[operations[i].needs] == 0) {
        unneeded.push_back(operations[i].needs);
      }
    }
  }
  return useless;
}

}  // namespace ordeal::checker
