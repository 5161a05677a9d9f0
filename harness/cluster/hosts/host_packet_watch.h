// Watches the packets of a cluster whose nodes run on several hosts. Each agent watches those that arrive at its node.
//
// To count over several hosts, an agent holds every packet that counts until the harness has decided: if it is not yet
// the awaited one, the agent lets it go and waits for the next.

#pragma once

#include <memory>

#include "nemesis/inject/network/packet_watch.h"

namespace ordeal::harness {

class HostedNodes;

// `nodes` must outlive it.
std::unique_ptr<nemesis::PacketWatch> watch_packets_on_hosts(HostedNodes& nodes);

}  // namespace ordeal::harness
