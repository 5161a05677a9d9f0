// Everything that a target's file says about how clients talk to it. Plain values; any thread.

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/spec/target/client_templates.h"

namespace ordeal::harness {

class Adapter;
class ClusterAccess;

struct NodePlace {
  std::string node;                  // "n1"
  std::string endpoint;              // "10.77.0.1:8100"
  std::vector<std::string> ports{};  // those that identify the node, if all nodes share the loopback address
};

// Tells clients which other node to ask when a node says that it does not lead.
struct ClusterGuide {
  std::vector<NodePlace> nodes;
  // The node that is known to lead; called from any thread; empty: there is no way to know.
  std::function<std::optional<std::string>()> leader{};
  // Evidence for inferring the leader; called from any thread; empty: none is needed. `named` may be empty.
  std::function<void(const std::string& node, const std::string& named)> on_not_leader{};
  std::function<void(const std::string& node)> on_write_accepted{};
};

enum class ClientKind { raftd, etcd_v3, templated, adapter };

struct ClientSpec {
  ClientKind kind = ClientKind::raftd;
  ClientTemplates templates{};         // for the kind templated
  std::vector<std::string> adapter{};  // the adapter's command
  // What the adapter said it can do, and its read modes; empty: it was not asked.
  std::vector<std::string> operations{};
  std::vector<std::string> reads{};
  std::shared_ptr<Adapter> running{};  // the running adapter (harness/run/load/run_adapter.h); only during a run
  std::shared_ptr<const ClusterGuide> guide{};    // only during a run
  std::shared_ptr<const ClusterAccess> access{};  // only during a run
  bool declares_padding = false;  // an adapter does so in its handshake, any other client with `limits.value-bytes`
  bool pipelining = false;        // the target file declares it, and the protocol allows it
  bool is_disabled = false;       // test commands replace it, so ordeal sends no operation
  bool operator==(const ClientSpec&) const = default;
};

}  // namespace ordeal::harness
