// The part of a run that happens inside the sandbox: it starts the cluster, runs the steps beside the load or the test
// commands, collects the evidence, and writes the verdict. Only the main thread of the sandbox's harness.
#pragma once

#include <functional>
#include <optional>

#include "harness/cluster/hosts/node_setup.h"
#include "harness/run/cluster_session.h"
#include "harness/run/execute.h"
#include "harness/run/run_display.h"

namespace ordeal::harness {

// What is decided before the sandbox is entered.
struct PreparedRun {
  const Test& test;
  RunOptions::Output output;
  const NodeSetup& setup;
  const RunDirectory& folder;
  const Hosts& hosts;
  const RunOrigin& origin;
  std::optional<SimulationInput::Branch> branch;
  RunDisplay& display;
};

// The nodes see the run directory as `working`. Returns the exit code.
int run_prepared(const PreparedRun& run, const RunDirectory& working, const std::function<void()>& before_verdict);

}  // namespace ordeal::harness
