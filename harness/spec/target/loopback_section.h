// The `loopback` key of a target, and the ports that follow from it. Pure; any thread. All functions throw ConfigError.

#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/spec/target/target.h"

namespace ordeal::harness {

// The ports of n1 to nCOUNT, by node and name. Empty for a target without `loopback`.
std::map<std::string, std::map<std::string, std::uint16_t>> loopback_ports(const Loopback& loopback, int node_count);

}  // namespace ordeal::harness
