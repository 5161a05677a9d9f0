// Checks linearizability by trying every order.  Pure; any thread.
//
// It uses no rule, no memo and no packed bits, so it is obviously right, and hopeless beyond a dozen operations. Tests
// compare the real search with it, and every small witness is confirmed by it before it is shown.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checker/models/model.h"

namespace ordeal::checker {

// An operation in its plain form, before any rule or interning was applied to it.
struct Candidate {
  FullEffect effect = {};
  std::size_t called = 0;
  std::size_t returned = 0;
  bool required = false;  // it returned before the cut, so it must take effect; if false, it may
  bool done = false;      // it has its place in the order that is being tried
};

// The operations that were called among the first `cut` events and can matter, in the order of their calls.
std::vector<Candidate> candidates_of(std::span<const Operation> operations, const LinearizableOptions& options,
                                     std::size_t cut);

// Whether the first `cut` events of a history have a linearization. `operations` are those of the history, in the order
// of their calls. nullopt: gave up after `max_steps` steps.
std::optional<bool> linearizable_by_brute_force(std::span<const Operation> operations,
                                                const LinearizableOptions& options, std::size_t cut,
                                                std::uint64_t max_steps);

}  // namespace ordeal::checker
