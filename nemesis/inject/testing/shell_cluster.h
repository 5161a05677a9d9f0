// A cluster of two nodes that are shells with children: real processes, without a network.

#pragma once

#include <fcntl.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <filesystem>
#include <map>
#include <mutex>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "nemesis/inject/injector.h"
#include "nemesis/inject/process/process_state.h"
#include "nemesis/inject/testing/inert_cluster.h"

namespace ordeal::nemesis {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// A parent and a child that both end at SIGTERM. The child reports when both are ready, because a SIGTERM between its
// fork and its exec would be lost.
inline constexpr const char* obedient = "trap 'exit 0' TERM; /bin/sh -c 'echo ready; exec sleep 1000' & wait";
inline constexpr const char* stubborn = "trap '' TERM; echo ready; while :; do sleep 1000; done";

class ShellCluster : public InertCluster {
 public:
  explicit ShellCluster(const char* script = obedient) : script_(script) {
    for (const Node& node : nodes()) start(node);
    starts.clear();
  }
  ~ShellCluster() override {
    for (const Node& node : nodes()) crash(node);
  }

  std::vector<Node> nodes() const override { return {"n1", "n2"}; }

  // The node's process group, read from /proc; zombies do not count.
  std::vector<pid_t> processes(const Node& node) const override {
    std::vector<pid_t> found;
    const pid_t group = group_of(node);
    for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
      pid_t process = 0;
      const std::string name = entry.path().filename();
      if (std::from_chars(name.data(), name.data() + name.size(), process).ec != std::errc{}) continue;
      if (group != 0 && getpgid(process) == group && state_of(process) != ProcessState::gone) found.push_back(process);
    }
    return found;
  }

  void expect_exit(const Node& node) override { expected.push_back(node); }

  std::optional<os::ExitStatus> await_exit(const Node& node, milliseconds within) override {
    for (const auto deadline = steady_clock::now() + within; !processes(node).empty();) {
      if (steady_clock::now() > deadline) return std::nullopt;
      std::this_thread::sleep_for(milliseconds(1));
    }
    const pid_t group = group_of(node);
    if (group == 0) return std::nullopt;
    int status = 0;
    waitpid(group, &status, 0);
    set_group(node, 0);
    return WIFSIGNALED(status) ? "signal " + std::to_string(WTERMSIG(status))
                               : "exit status " + std::to_string(WEXITSTATUS(status));
  }

  void start(const Node& node) override {
    if (refuse_to_start == node) throw std::runtime_error(node + ": cannot be started");
    ASSERT_TRUE(processes(node).empty());
    int ends[2];
    ASSERT_EQ(pipe2(ends, O_CLOEXEC), 0);
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
    posix_spawn_file_actions_t files;
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_adddup2(&files, ends[1], STDOUT_FILENO);
    const char* arguments[] = {"/bin/sh", "-c", script_, nullptr};
    pid_t group = 0;
    ASSERT_EQ(posix_spawn(&group, "/bin/sh", &files, &attributes, const_cast<char**>(arguments), environ), 0);
    set_group(node, group);
    posix_spawn_file_actions_destroy(&files);
    posix_spawnattr_destroy(&attributes);
    char byte = 0;
    ASSERT_EQ(read(ends[0], &byte, 1), 1);  // "ready": the trap is set
    close(ends[0]);
    close(ends[1]);
    starts.push_back(node);
  }

  // The node ends by itself, as the harness sees it.
  void crash(const Node& node) {
    for (const pid_t process : processes(node)) kill(process, SIGKILL);
    await_exit(node, milliseconds(5000));
  }

  std::string state(const Node& node) const {
    const auto found = processes(node);
    if (found.empty()) return "down";
    const auto stopped = std::count_if(found.begin(), found.end(),
                                       [](pid_t process) { return state_of(process) == ProcessState::stopped; });
    return stopped == 0 ? "runs" : stopped == static_cast<std::ptrdiff_t>(found.size()) ? "paused" : "partly paused";
  }

  std::vector<Node> expected, starts;
  Node refuse_to_start;

 private:
  pid_t group_of(const Node& node) const {
    const std::scoped_lock lock(mutex_);
    const auto found = groups_.find(node);
    return found == groups_.end() ? 0 : found->second;
  }
  void set_group(const Node& node, pid_t group) {
    const std::scoped_lock lock(mutex_);
    groups_[node] = group;
  }

  const char* script_;
  mutable std::mutex mutex_;      // the thread that starves a node asks for its processes, too
  std::map<Node, pid_t> groups_;  // 0: the node does not run
};

struct ShellClusterTest : ::testing::Test {
  ShellCluster cluster;
  std::unique_ptr<Injector> injector = make_injector(cluster);
};

inline Aim at(Nodes nodes) {
  return {.nodes = std::move(nodes), .grudge = {}};
}

}  // namespace ordeal::nemesis
