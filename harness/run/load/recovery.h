// Finds out after healing whether every node serves again. Blocks the calling thread. Records every read in the
// history, under process numbers that were never used before. The reads are linearizable, whatever the load used.
//
// Throws what the recorder throws, and std::invalid_argument if an address is invalid.

#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/record/events/obligation_events.h"
#include "harness/run/load/load.h"

namespace ordeal::harness {

struct AskOptions {
  std::vector<Endpoint> endpoints;
  ClientSpec client{};
  std::chrono::nanoseconds timeout = std::chrono::seconds(2);  // for each request
  checker::Process first_process = 0;                          // this number and all larger ones must be unused
  // Whether nothing runs at the node any more, so that waiting for it is in vain. Empty: nobody knows.
  std::function<bool(const std::string& node)> has_ended{};
};

struct RecoveryReport {
  std::vector<NodeRecovery> nodes;    // in the order of the endpoints
  checker::Process next_process = 0;  // the first number that is still unused
};

// Does `read` at every node, all at the same time, again and again until the node serves, has ended, or says that
// another one leads while some node serves. Ends after `within`, or as soon as `enough` nodes have recovered; nullopt:
// all must.
RecoveryReport await_recovery(const AskOptions& options, const workloads::Operation& read,
                              std::chrono::nanoseconds within, Recorder& recorder,
                              std::optional<std::size_t> enough = std::nullopt);

}  // namespace ordeal::harness
