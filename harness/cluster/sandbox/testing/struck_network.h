// The network of a sandbox whose links are struck by faults, with a socket in each node.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/cluster/sandbox/sandbox.h"
#include "harness/cluster/sandbox/testing/links.h"
#include "harness/cluster/sandbox/testing/world.h"
#include "nemesis/inject/injector.h"

namespace ordeal::harness::testing {

struct StruckNetwork {
  explicit StruckNetwork(int nodes) : network(nodes), links(network), injector(nemesis::make_injector(links)) {
    for (const SandboxNode& node : network.nodes()) sockets.push_back(udp_in(node));
  }

  Network network;
  Links links;
  std::unique_ptr<nemesis::Injector> injector;
  std::vector<int> sockets;
};

inline std::int64_t count_of(const nemesis::Evidence& evidence, const std::string& name) {
  for (const auto& [counted, value] : evidence.counts) {
    if (counted == name) return value;
  }
  return 0;
}

}  // namespace ordeal::harness::testing
