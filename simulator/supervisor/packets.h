// Converts between the segments of the model and the IPv4 packets that injectors and the kernel expect. Any thread.

#pragma once

#include <optional>

#include "simulator/model/network.h"

namespace ordeal::simulator {

std::vector<std::uint8_t> packet_of(const Segment& segment);
// nullopt: the packet is corrupt, so a receiver would drop it.
std::optional<Segment> segment_of(const std::vector<std::uint8_t>& packet);

}  // namespace ordeal::simulator
