// A cluster of fake_node programs for tests: in namespaces, or on loopback addresses that no other test process uses.

#pragma once

#include <signal.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <thread>

#include "harness/cluster/nodes/node_processes.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {

inline constexpr std::chrono::seconds long_enough{60};  // only ends a test that hangs

inline Target fake_target() {
  Target target;
  target.name = "fake";
  target.binary = "fake_node";
  target.command = {"${binary}", "${ip}:8100"};
  target.ready = {.question = probe_at("http://${ip}:8100/ready")};
  target.leader = LeaderProbe{
      .question = probe_at("http://${ip}:8100/status"), .field = "role", .equals = "leader", .term_field = "term"};
  target.endpoint = "${ip}:8100";
  return target;
}

inline std::vector<SandboxNode> loopback_nodes(int count) {
  const int process = ::getpid();
  std::vector<SandboxNode> nodes;
  for (int id = 1; id <= count; ++id) {
    const std::string number = std::to_string(id);
    const std::string address =
        "127." + std::to_string(1 + process / 256 % 250) + "." + std::to_string(process % 256) + "." + number;
    nodes.push_back({.name = "n" + number, .address = address, .network_namespace = -1});
  }
  return nodes;
}

// Returns whether the condition came true.
inline bool await(const std::function<bool()>& condition) {
  const auto limit = std::chrono::steady_clock::now() + long_enough;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > limit) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
  return true;
}

inline void start_all(NodeProcesses& processes) {
  for (const std::string& node : processes.nodes()) processes.start(node);
}

inline void kill_all(const NodeProcesses& processes, const std::string& node, int signal) {
  for (const pid_t pid : processes.processes(node)) ::kill(pid, signal);
}

class FakeCluster {
 public:
  std::atomic<std::chrono::seconds> clock_offset{};  // of the harness

  explicit FakeCluster(std::vector<SandboxNode> nodes, const Target& target = fake_target(), bool watch_disks = false)
      : processes(std::make_unique<NodeProcesses>(
            target, std::move(nodes), target.image ? target.binary : FAKE_NODE, folder.path(),
            [this, began = std::chrono::steady_clock::now()] {
              return std::chrono::steady_clock::now() - began + clock_offset.load();
            },
            NodeProcesses::Listeners{.exit =
                                         [this](const NodeExit& exit) {
                                           const std::lock_guard lock(mutex_);
                                           noticed_.push_back(exit.node);
                                         }},
            0, watch_disks)) {}

  void start() {
    start_all(*processes);
    processes->await_ready(long_enough);
  }

  void start_again(const std::string& node) {
    processes->start(node);
    processes->await_ready(long_enough);
  }

  // Announces the node's exit and kills it; returns how it ended.
  std::optional<os::ExitStatus> kill_as_announced(const std::string& node) {
    processes->expect_exit(node);
    kill_all(*processes, node, SIGKILL);
    return processes->await_exit(node, long_enough);
  }

  // Sends a request to the node; returns its answer, with status 0 if there is none.
  ProbeResponse tell(const std::string& node, const std::string& path, std::chrono::milliseconds within = long_enough) {
    return ask_and_wait(processes->question(node, probe_at("http://" + processes->endpoint(node) + path)), within);
  }

  std::vector<std::string> noticed() const {  // the nodes whose exits were reported
    const std::lock_guard lock(mutex_);
    return noticed_;
  }

 private:
  mutable std::mutex mutex_;
  std::vector<std::string> noticed_;

 public:
  TemporaryDirectory folder;
  std::unique_ptr<NodeProcesses> processes;
};

}  // namespace ordeal::harness
