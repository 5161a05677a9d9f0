// The agent proper, in its sandbox: carries out what the harness asks, one request after the other, and meanwhile
// reports what happens to the node.

#pragma once

#include <filesystem>
#include <string>

#include "harness/cluster/hosts/frames.h"
#include "harness/cluster/hosts/node_setup.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

struct AgentTask {
  Plan plan;
  Target target;  // with the plan's knobs and the setup's arguments
  NodeSetup setup;
  std::string clients;  // the address from which clients connect
  std::filesystem::path folder;
};

// Works until the connection ends, and then ends this process.
[[noreturn]] void do_agent_work(const AgentTask& task, FrameReader& from_harness, const os::Descriptor& to_harness);

}  // namespace ordeal::harness
