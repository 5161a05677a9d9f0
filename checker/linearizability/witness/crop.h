// Cuts off the beginning of a history at an operation that fixes the state. A contradiction in the rest is a
// contradiction in the whole.  Pure; any thread.
//
//   --W1--    --R1--     --W2--                     cropped at W2, whatever value it replaced:
//        --W3--      ---C24---   --R4--             W2, C24 as an optional operation, R4
//
// The idea. In any linearization of the whole, the state at the chosen operation c is known: it is what c needs, or it
// does not matter because c overwrites it. So what the linearization has from c on is a linearization by itself, from
// that state, of
//   - c and everything that was called after c returned,
//   - some of the operations that overlap c, namely those that came after it; so all of these become optional. Those
//     that only observe are left out, which can only weaken the demands;
//   - the optional operations that it uses.
// Hence if the crop has no linearization, neither has the whole. The converse holds (`exact`) if nothing required
// overlaps c, if no optional operation that could help was called before c returned, and if what came before c has a
// linearization, which can then be put in front.
//
// Equal optional operations need not all be kept: no more than there are required operations that need a state. Take a
// linearization that uses as few optional operations as possible. Each of them belongs to a chain of optional cas,
// without repetition, that ends in a required operation which needs what the chain makes. So each required operation
// uses at most one of a kind. (This fails for operations that forbid a state or look at every state; with these, all
// are kept.)

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

struct Crop {
  std::vector<PreparedOperation> operations;
  std::vector<std::uint32_t> given;  // for each operation: its index among those that were given; ascending
  StateId initial = 0;               // the state that the chosen operation needs, or else the initial one
  bool exact = false;
  bool capped = false;  // surplus equal optional operations were left out
};

// `operations` are in the order of their calls. nullopt: the one at `chosen` is optional or does not fix the state.
std::optional<Crop> crop(std::span<const PreparedOperation> operations, StateId initial, std::size_t state_count,
                         std::uint32_t chosen);

// Finds the best operation to crop at, from `begin` to before `end`: the one with the least overlap among those that
// fix the state and returned before the position `before`. nullopt: there is none.
std::optional<std::uint32_t> best_to_crop(std::span<const PreparedOperation> operations, std::uint32_t begin,
                                          std::uint32_t end, std::uint32_t before);

// Removes the optional operations that cannot help, by the rules above. True: some were removed only because enough
// equal ones, called earlier, remain.
bool leave_out_useless(std::vector<PreparedOperation>& operations, std::vector<std::uint32_t>& given,
                       std::size_t state_count);

}  // namespace ordeal::checker
