// Tests the target's client with the example operations of every workload. Blocks the calling thread.

#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "harness/cluster/clients/client.h"
#include "harness/study/target/test_result.h"

namespace ordeal::harness {

struct TracedOutcome : Outcome {
  std::vector<TracedRequest> requests{};

  bool ok() const { return type == checker::EventType::ok; }
};

// Performs one operation with a new client.
TracedOutcome perform_once(ClientOptions options, const workloads::Operation& operation,
                           std::chrono::nanoseconds timeout);

// The hint for a read that did not return the written value: to decode base64 if that explains it, else `otherwise`.
std::string encoding_hint(const checker::Value& read, const checker::Value& written, const std::string& otherwise);

// Why the client cannot send a request (read, write, cas, increment), as part of a sentence; empty: it can.
using WhyNotAble = std::function<std::string(const std::string& f)>;

// Returns one result per operation, labeled with its workload. A workload ends at its first operation that fails or is
// not supported. No operation is repeated, and nobody else may use the cluster.
std::vector<TargetTestResult> check_workloads(const ClientOptions& options, const WhyNotAble& why_not,
                                              std::chrono::nanoseconds timeout,
                                              const std::vector<std::string>& excluded = {});

}  // namespace ordeal::harness
