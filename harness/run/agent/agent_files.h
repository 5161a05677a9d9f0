// Sends the files of a node from its host to the harness, which puts them into the run folder.

#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <string>

#include "harness/cluster/hosts/frames.h"

namespace ordeal::harness {

// May be called from any thread.
class AgentFiles {
 public:
  // `folder`: the node's on this host. `tell` sends an event to the harness.
  AgentFiles(std::filesystem::path folder, std::function<void(Frame)> tell);

  void send_outputs();  // what the node has printed since the last call
  void send_data();     // every regular file below data/, as it is now

 private:
  void send_rest(const std::filesystem::path& file, const std::string& event, const std::string& name,
                 std::uintmax_t& sent) const;

  const std::filesystem::path folder_;
  const std::function<void(Frame)> tell_;
  std::mutex outputs_;
  std::map<std::string, std::uintmax_t> sent_;  // guarded by outputs_: how many bytes of each output were sent
};

}  // namespace ordeal::harness
