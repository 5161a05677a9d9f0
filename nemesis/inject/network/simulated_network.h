// The simulator's replacements for the kernel's packet facilities. They have the guarantees and the threading rules of
// their interfaces, so the injectors above them are the same in both modes.

#pragma once

#include "nemesis/inject/network/firewall.h"
#include "nemesis/inject/network/link_counters.h"
#include "nemesis/inject/network/packet_queue.h"
#include "nemesis/inject/network/packet_tap.h"
#include "simulator/guest/guest.h"

namespace ordeal::nemesis {

std::unique_ptr<Firewall> simulated_firewall(int network_namespace);
LinkCounters simulated_counters(int network_namespace, const std::vector<std::string>& sources);
std::unique_ptr<PacketQueue> simulated_queue(int network_namespace, std::uint16_t queue);
std::unique_ptr<PacketTap> simulated_tap(int network_namespace, TapOptions options);

}  // namespace ordeal::nemesis
