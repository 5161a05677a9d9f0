// The messages between ordeal and an adapter, one JSON object a line. docs/reference/adapter-protocol.md describes
// them. Pure; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "checker/event.h"
#include "workloads/workload.h"

namespace ordeal::harness {

inline constexpr int adapter_protocol = 1;

// What an adapter says about itself in its first line.
struct AdapterAbilities {
  // Some of "read", "write", "cas", "increment", "txn", "cas-all"; "enqueue", "dequeue", "drain"; "change", "watch";
  // "append-txn"; "delete".
  std::vector<std::string> operations;
  std::vector<std::string> reads;  // some of workloads::read_modes()
  bool stateful = false;           // a restart would lose state on which the results depend
  bool padding = false;            // it honors the field "bytes" of a request

  // Whether it does this operation itself, although a workload could build it from reads and compare-and-sets.
  bool does_itself(std::string_view f) const;
  bool operator==(const AdapterAbilities&) const = default;
};

// Where and how an operation must be done.
struct AdapterPlace {
  std::string node;               // "n2"
  std::string endpoint;           // "10.77.0.2:6379"
  std::string read_mode;          // "linearizable"
  std::uint64_t value_bytes = 0;  // see ClientOptions
  int pipeline = 0;               // requests with the same number share a connection; 0: none
};

// The answer to one call.
struct AdapterResponse {
  std::int64_t id = 0;
  checker::EventType type = checker::EventType::info;  // ok, fail or info
  std::optional<checker::Value> value;                 // nullopt: the line has no such field
  std::optional<checker::List> accesses{};             // for a transaction: the value, if it is a list of lists
  std::optional<std::int64_t> index;
  std::string error;                    // only for fail and info; then empty only if `impossible` is not
  std::optional<checker::List> list{};  // the value, if it is a list
  std::string leader{};                 // for the error "not-leader": a text that names the leader; may be empty
  std::string impossible{};             // describes a reply that no correct system gives; empty: there was none
  std::string line{};                   // as the adapter wrote it, but without the trace
  std::string trace{};                  // its messages to and from the target
};

std::string greeting();  // the first line that ordeal writes, with its line break

// If the line is invalid, the result is a text that says why: "it is no JSON object".
std::variant<AdapterAbilities, std::string> parse_abilities(std::string_view line);
std::variant<AdapterResponse, std::string> parse_answer(std::string_view line);

// The request for an operation, with its line break. The protocol has no operations for sets (adapter_client.h).
std::string call_line(std::int64_t id, const AdapterPlace& place, const workloads::Operation& operation,
                      std::chrono::nanoseconds timeout);

// The first operation or read mode that this workload needs and the adapter lacks; empty: none is missing.
std::string what_is_missing(const AdapterAbilities& abilities, const workloads::WorkloadSpec& workload);

}  // namespace ordeal::harness
