// Captures packets to see who sends data to whom, and which data contains log entries. Any thread.

#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "nemesis/inject/cluster.h"
#include "os/descriptor.h"

namespace ordeal::harness {

// When data was last seen on a link, since the run started; zero: never.
struct LinkSeen {
  std::chrono::nanoseconds data{};
  std::chrono::nanoseconds entry{};        // data with a marked key
  std::chrono::nanoseconds of_commands{};  // data from the clients' address that ordeal has not sent itself
};
using Traffic = std::map<std::pair<nemesis::Node, nemesis::Node>, LinkSeen>;  // by sender and receiver

// Whether a packet's payload contains key_marker (reserved_keys.h), as it is or in base64.
bool has_marked_key(std::string_view data);

class TrafficCapture {
 public:
  virtual ~TrafficCapture() = default;
  virtual Traffic traffic() = 0;
};

// Captures what the `senders` and the clients send to the `receivers`, which run on this machine, whether or not a
// fault drops it then. Starts a thread, which calls `now`. Throws std::runtime_error, naming the node, if the kernel
// refuses.
std::unique_ptr<TrafficCapture> capture_traffic_here(const nemesis::Cluster& cluster,
                                                     std::vector<nemesis::Node> senders,
                                                     const std::vector<nemesis::Node>& receivers,
                                                     std::function<std::chrono::nanoseconds()> now);

}  // namespace ordeal::harness
