// Deterministic mode: runs the harness itself in the simulator, together with the nodes. Call it in the sandbox, while
// the process has a single thread.

#pragma once

#include <functional>

#include "harness/record/directory/simulation_file.h"
#include "harness/record/directory/test.h"
#include "harness/spec/script/script.h"

namespace ordeal::harness {

std::map<std::string, std::string> simulated_environment();  // for the input of a new run

// `cluster` gets the run directory under a path that is the same for every run, and a fixed environment. It must call
// `finish` when the nodes have stopped. Their files and the digest are then in `folder`. Returns the exit code.
using SimulatedCluster = std::function<int(const RunDirectory& inside, const std::function<void()>& finish)>;
int run_simulated(const RunDirectory& folder, const Test& test, const SimulationRecord& start,
                  const SimulatedCluster& cluster);

}  // namespace ordeal::harness
