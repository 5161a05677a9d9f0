// What a machine lacks for runs in real time. Plain values; any thread.

#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace ordeal::harness {

enum class Facility : std::uint8_t { namespaces, partitions, packets, clocks, disks, simulator };

using MachineGaps = std::map<Facility, std::string>;  // each with its reason and a hint

}  // namespace ordeal::harness
