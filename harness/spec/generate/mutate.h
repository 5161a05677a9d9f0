// Makes a few random changes to a directed test, to find bugs near those that somebody has thought of. Pure; any
// thread.
//
// A directed test reaches a state that is rare by chance: two leaders in one term, a snapshot that meets a conflict, a
// membership change that only half of the cluster has seen. Most bugs need such a state, followed by something that the
// test does not do:
//
//   - kill: L                                          - kill: F                 another node that is bound there
//   - await: {leader: M, not: L}                       - await: {leader: M, not: L}
//   - heal: alone                       becomes        - power-failure: {as: f1001, nodes: M}
//   - invoke: {at: M, read: linearizable, sees: 1}     - heal: alone
//                                                      - heal: f1001
//
// Steps are also removed, repeated or swapped, and clients read and write in between. The test's expectations no longer
// hold, so the result is not strict: only the checkers decide.

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "harness/spec/script/scenario.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness::generate {

// If `base` is well formed and the target supports it, the same holds for the result.
script::Script mutate(script::Script base, std::uint64_t seed, const Target& target);

// The scenario's script for the target; nullopt: it is unsupported, or not suitable for mutate().
std::optional<script::Script> mutable_script(script::Scenario scenario, const Target& target);

// Mutates one of the named scenarios, and loads only as many as it takes to find a suitable one. Throws ConfigError if
// there is none.
script::Script mutate_one_of(script::Names scenarios, const std::function<script::Scenario(const std::string&)>& load,
                             std::uint64_t seed, const Target& target);

// Removes a step, together with the healing of its fault or the response to its request. Returns false and changes
// nothing if the script would no longer be well formed.
bool remove_step(script::Script& script, std::size_t index);

}  // namespace ordeal::harness::generate
