// Captures the traffic of a cluster on several hosts. Each agent captures what arrives at its node. Any thread.
//
// An agent reports times by its own clock. The harness estimates each clock's offset from the fastest exchange so far,
// as NTP does: if it asks at 100 ms, and learns at 104 ms that the agent's clock showed 90 ms, the offset is 12 ms.

#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <vector>

#include "harness/cluster/leader/peer_packet.h"
#include "harness/cluster/probes/traffic_capture.h"

namespace ordeal::harness {

class HostedNodes;

// `nodes` must outlive it.
std::unique_ptr<TrafficCapture> capture_traffic_on_hosts(const HostedNodes& nodes,
                                                         std::function<std::chrono::nanoseconds()> now);

// An agent's response to the request "traffic".
boost::json::object traffic_response(const Traffic& traffic, std::chrono::nanoseconds now);

// `nodes` must outlive it.
PeerPacketSource capture_peer_packets_on_hosts(const HostedNodes& nodes, std::function<std::chrono::nanoseconds()> now);

// An agent's response to the request "peer-packets".
boost::json::object peer_packets_response(const std::vector<PeerPacket>& packets, std::chrono::nanoseconds now);

}  // namespace ordeal::harness
