// The nodes of a sandbox without any processes of a target: faults of links and names do not need any.

#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/cluster/sandbox/sandbox.h"
#include "harness/cluster/sandbox/testing/world.h"
#include "nemesis/inject/testing/inert_cluster.h"

namespace ordeal::harness::testing {

class Links final : public nemesis::InertCluster {
 public:
  explicit Links(const Network& network) : network_(network) {}
  std::vector<nemesis::Node> nodes() const override {
    std::vector<nemesis::Node> names;
    for (const SandboxNode& node : network_.nodes()) names.push_back(node.name);
    return names;
  }
  std::string address(const nemesis::Node& node) const override {
    if (node == nemesis::clients_name) return Network::harness_address();
    return node == "nonsense" ? "10.77.0.999" : find(node).address;
  }
  int network_namespace(const nemesis::Node& node) const override {
    return node == nemesis::clients_name ? own_namespace_ : find(node).network_namespace;
  }
  std::optional<std::uint16_t> peer_port(const nemesis::Node& node) const override {
    return ports.contains(node) ? ports.at(node) : port;
  }
  std::filesystem::path hosts_file(const nemesis::Node& node) const override { return find(node).hosts; }
  std::vector<pid_t> processes(const nemesis::Node& node) const override {
    const auto found = running.find(node);
    return found == running.end() ? std::vector<pid_t>{} : std::vector{found->second};
  }
  std::optional<os::ExitStatus> await_exit(const nemesis::Node&, std::chrono::milliseconds) override { return ""; }

  std::optional<std::uint16_t> port = std::nullopt;
  std::map<nemesis::Node, std::uint16_t> ports{};  // override `port`
  std::map<nemesis::Node, pid_t> running{};

 private:
  const SandboxNode& find(const nemesis::Node& name) const {
    for (const SandboxNode& node : network_.nodes())
      if (node.name == name) return node;
    throw std::runtime_error("no node " + name);
  }
  const Network& network_;
  const int own_namespace_ = open_own_network();  // until the process ends
};

}  // namespace ordeal::harness::testing
