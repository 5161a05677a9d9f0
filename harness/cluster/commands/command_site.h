// Where the test commands of a run execute: their directory, environment and image. They share the network namespace
// of the harness, as its clients do. Only inside the sandbox; any thread.
//
//   nodes/test/data/                the scratch directory
//   nodes/test/tmp/                 what they wrote to /tmp, once they have ended
//   nodes/test/stdout.log           the output of all commands
//   nodes/test/antithesis-7.jsonl   the assertions of the seventh invocation; scripts append to sdk.jsonl
//   nodes/test/quiet/PID            a request of ANTITHESIS_STOP_FAULTS, which waits until this file is removed
//   nodes/test/stop                 exists once the drivers should exit

#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <mutex>
#include <string>

#include "harness/cluster/nodes/node_processes.h"
#include "harness/cluster/nodes/opened_files.h"

namespace ordeal::harness {

class CommandSite {
 public:
  // The cluster must be set up, and all three must outlive it. Throws ClusterError and std::system_error.
  CommandSite(const TestSpec& test, const Target& target, NodeProcesses& cluster);

  std::string make_tmp_private();                    // returns why the machine does not allow that; empty: it does
  std::vector<nemesis::Node> present_nodes() const;  // the members, except those that have shut down on corrupted files
  os::Command command_line(const TestCommand& command, int number, std::uint64_t seed) const;
  std::filesystem::path run_directory() const { return directory_.parent_path().parent_path(); }
  const SandboxNode& sandbox() const { return sandbox_; }
  void before_open(const nemesis::OpenedFile& file);
  void log(const std::string& lines);  // drops what exceeds 32 MiB

  // The caller grants a request by removing its file.
  std::map<std::filesystem::path, std::chrono::nanoseconds> quiet_requests() const;
  void ask_drivers_to_exit() const;
  void save_files() const;  // once all commands have ended

 private:
  void mount_image(const OwnImage& image);

  const TestSpec& test_;
  const Target& target_;
  NodeProcesses& cluster_;
  const NodeVariables variables_ = cluster_.variables(cluster_.nodes().front());
  const std::filesystem::path scratch_ = substitute("${scratch}", variables_), directory_ = scratch_.parent_path();
  std::map<std::string, std::string> environment_;
  SandboxNode sandbox_{
      .name = std::string(commands_directory), .address = Network::harness_address(), .hosts = "/etc/hosts"};
  std::mutex mutex_;  // guards everything below
  OpenedFiles opened_{run_directory()};
  os::Descriptor log_;
  std::uint64_t logged_bytes_ = 0;
};

}  // namespace ordeal::harness
