// Starts the nodes of a stopped cluster one at a time, on given files, and observes whether they come up. It moves the
// nodes' data and logs aside while it exists, so these starts leave no trace in the run. One thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "harness/cluster/nodes/node_processes.h"
#include "harness/run/images/image_store.h"

namespace ordeal::harness {

// A node at one moment: its files, and what it had reported until then.
struct NodeImage {
  nemesis::Node node{};
  const DirectoryImage* files = nullptr;
  NodeView reported{};
  std::uint64_t event_bytes = 0;  // the size of its log of Raft events
};

// What the node has lost, by its status before a crash and after the restart; empty: nothing, or it is unknown. Pure.
std::string lost_state(const NodeView& before, const NodeView& after);

class LoneStarts {
 public:
  // The arguments must outlive it.
  LoneStarts(NodeProcesses& cluster, const Target& target, std::filesystem::path run_directory);
  ~LoneStarts();
  LoneStarts(const LoneStarts&) = delete;
  LoneStarts& operator=(const LoneStarts&) = delete;

  // Returns the symptom; empty: the node came up. A node's first start shows what to expect of its later ones.
  std::string start(const NodeImage& image);

 private:
  struct Abilities {  // of a node without its peers
    bool listens = true, gives_status = true;
  };

  bool await_recovery(const nemesis::Node& node, bool should_listen);  // returns whether it then listens
  std::string observe(const NodeImage& image, const NodeView& status);
  void remove_new_files(const nemesis::Node& node) const;
  std::filesystem::path directory_of(const nemesis::Node& node) const { return run_directory_ / "nodes" / node; }

  NodeProcesses& cluster_;
  const Target& target_;
  const std::filesystem::path run_directory_;
  std::set<std::filesystem::path> untouched_;  // in the nodes' directories
  std::map<nemesis::Node, Abilities> abilities_;
};

}  // namespace ordeal::harness
