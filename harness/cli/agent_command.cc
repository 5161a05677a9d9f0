// `ordeal agent`, which is not for people: ordeal itself calls it on a host that runs a node.

#include <CLI/CLI.hpp>
#include <chrono>
#include <memory>

#include "harness/cli/subcommands.h"
#include "harness/run/agent/agent.h"
#include "harness/run/agent/host_lock.h"
#include "harness/run/agent/undo_host.h"

namespace ordeal::harness {
namespace {

int undo() {
  const os::Descriptor lock = lock_host(std::chrono::seconds(15));  // until the last process of the agent has ended
  undo_host();
  return 0;
}

}  // namespace

Action declare_agent(CLI::App& app) {
  auto only_undo = std::make_shared<bool>(false);
  app.group("");  // no help mentions it
  app.add_flag("--undo", *only_undo, "Clean up after an agent that was killed");
  return [only_undo] { return *only_undo ? undo() : be_agent(); };
}

}  // namespace ordeal::harness
