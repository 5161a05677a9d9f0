// Takes a directed test and makes a few random changes, to find bugs near those that somebody has thought of. Pure; any
// thread.
//
// A directed test leads to a situation that is hardly ever reached by chance: two leaders in one term, a snapshot that
// meets a conflict, a change of members that only half of the cluster has seen. Most bugs need such a situation,
// followed by something that this test does not do. So a few steps of the test are changed:
//
//   - kill: L                                          - kill: F                 another node that is known there
//   - await: {leader: M, not: L}                       - await: {leader: M, not: L}
//   - heal: alone                       becomes        - power-failure: {as: z1, nodes: M, torn: no}
//   - invoke: {at: M, read: linearizable, sees: 1}     - heal: alone
//                                                      - heal: z1
//
// or steps are left out, repeated, or exchanged, while clients read and write in between. The test's own demands no
// longer apply; as for a drawn scenario, only the history is judged.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/config/target.h"

namespace ordeal::harness {

// `directed`: the texts of the tests, as in their YAML files. Returns the text of a file varied.yaml. Throws
// ConfigError if this target can play none of the tests.
std::string vary_scenario(std::uint64_t seed, const std::vector<std::string>& directed, const Target& target);

}  // namespace ordeal::harness
