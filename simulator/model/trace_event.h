// One step of a simulation. Two simulations are the same if they have the same steps. Plain values; any thread.

#pragma once

#include <cstdint>
#include <type_traits>

namespace ordeal::simulator {

// The file trace.zst stores these bytes.
struct TraceEvent {
  static constexpr std::uint16_t message = 1000, exit = 1001;  // above the numbers of system calls

  std::int64_t time = 0;     // nanoseconds since time 0 of the history; 0 before it
  std::uint64_t detail = 0;  // a hash of the message, the wait status of the exit, or the timeout of the call
  std::int32_t thread = 0;   // for a message, its destination port
  std::uint16_t host = 0;    // 1 is n1, and 0 is the harness with its adapter
  std::uint16_t call = 0;
  bool operator==(const TraceEvent&) const = default;
};
static_assert(std::has_unique_object_representations_v<TraceEvent>);

}  // namespace ordeal::simulator
