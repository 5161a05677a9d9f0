// A cluster test is simulated unless real time is its subject, so that it neither waits nor depends on the machine's
// load. For tests; any thread.

#pragma once

#include <string>
#include <vector>

#include "simulator/supervisor/simulate.h"

namespace ordeal::harness {

// Adds --deterministic if the command, which is the first argument, has that flag. A build without the simulator, such
// as the one with ThreadSanitizer, runs the same test in real time.
inline std::vector<std::string> simulated(std::vector<std::string> arguments) {
  const std::string& command = arguments.at(0);
  const bool has_flag =
      command == "run" || command == "scenario" || (command == "campaign" && arguments.at(1) != "merge");
  if (has_flag && simulator::why_unavailable().empty()) arguments.emplace_back("--deterministic");
  return arguments;
}

}  // namespace ordeal::harness
