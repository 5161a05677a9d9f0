// Keeps a shrunk script from blaming a correct system. Pure; any thread.
//
// The checks of a history hold for any steps, so a script that shows an inconsistency may drop all its expectations. An
// outage or a failed oracle is found by a step, so that script stays strict. Before a step blames the target, it
// verifies its own preconditions, such as a running majority, with two exceptions:
//
//   Raft need not make progress under every partial partition     only the original's partitions are allowed
//   an `assert` relies on all the steps before it                 it is dropped, unless a correct build is compared

#pragma once

#include <optional>

#include "harness/record/results/results.h"
#include "harness/spec/script/script.h"

namespace ordeal::harness {

inline constexpr const char* regression_name = "regression";  // of the scenario that `--regression` writes

// Whether only a run on a correct build can show that a smaller script still tests something true.
bool needs_control(const Results& failure);

script::Script as_shrunk_scenario(script::Script script, const Results& failure);

// A run in which nothing was written is inconclusive unless it fails. So if `original` writes before its first fault,
// `candidate` gets that write after its first wait for a leader. nullopt: it has no such wait.
std::optional<script::Script> with_first_write(const script::Script& original, script::Script candidate);

// Whether `candidate` demands service only without partitions, or under those under which `original` does.
bool keeps_preconditions(const script::Script& original, const script::Script& candidate);

}  // namespace ordeal::harness
