// Reads the keys back after healing, and records the reads in the history. Blocks the calling thread. Throws what the
// recorder throws.
//
// Each key is first read once, at whichever node serves it. A shard may recover later than the one that the liveness
// probe used, so a failed read is repeated for the whole bound. A replica may have lost a key that the others still
// serve, so a second pass then reads as many keys as a moment allows at each of the other nodes. A last pass waits
// for the keys that must expire.

#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <vector>

#include "harness/record/events/obligation_events.h"
#include "harness/run/load/acknowledged_writes.h"
#include "harness/run/load/recovery.h"

namespace ordeal::harness {

struct ReadBackOptions {
  std::chrono::nanoseconds within{0};  // for one key; 0: a few attempts, whose failure proves nothing
  std::chrono::nanoseconds budget = std::chrono::minutes(1);  // later keys are left out
  bool at_every_node = false;
  std::uint64_t value_bytes = 0;               // as in the load, or the compare-and-set of a drain would never match
  const AcknowledgedWrites* writes = nullptr;  // nullptr: every key counts as acknowledged, and any value is accepted
  std::function<bool()> interrupted = [] { return false; };
  std::function<void(std::size_t done)> progress = [](std::size_t) {};
};

// A read that changes something, such as the drain of a queue, may have taken effect before it is repeated.
ReadBack read_back(const AskOptions& nodes, const std::vector<workloads::Operation>& reads,
                   const ReadBackOptions& options, Recorder& recorder);

}  // namespace ordeal::harness
