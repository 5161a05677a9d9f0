// Replaces the supervisor in builds for other architectures, without Zydis, or with ThreadSanitizer.

#include "simulator/supervisor/simulate.h"

namespace ordeal::simulator {

std::string why_unavailable() {
  return "this build lacks the simulator; build ordeal on x86-64 with Zydis 4 (Debian: apt install libzydis-dev)";
}

int simulate(const Options&, const std::function<int()>&) {
  throw Unsupported(why_unavailable());
}

std::string to_string(const TraceEvent& event) {
  return "an event at " + std::to_string(event.time) + " ns";
}

}  // namespace ordeal::simulator
