// A target's `calibration`. The readers throw ConfigError. Pure; any thread.

#pragma once

#include <string>

#include "harness/spec/schema/reader.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// Reads `calibration`, and derives the timeouts that the file does not declare. Those that it does must have been read.
void read_timing(const YamlNode& root, Target& target);

// "{startup: 2s, failover: 7s, rate: 20}", or "off" if nothing is known.
std::string to_yaml(const Calibration& calibration);
Calibration parse_calibration(const std::string& yaml, const std::string& origin);

}  // namespace ordeal::harness
