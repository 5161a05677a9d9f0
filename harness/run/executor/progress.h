// Decides how far replication has come: from the nodes' log indexes where the target reports them, and otherwise from
// packets (harness/spec/script/inference.h). Has no clock or I/O of its own; one thread.
//
// No target reports the index of a request, and a Raft may write several entries for it, batch it, or add entries of
// its own. So the watch brackets the index by the last index of the node that receives the request: it is 7 before W is
// sent, and 10 shortly afterwards. A node that reaches 10 has W. A node that stalls at 8 or 9 is assumed to have W too,
// because a leader that gets no responses may not send the rest.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "harness/cluster/probes/traffic_capture.h"
#include "harness/spec/script/inference.h"
#include "harness/spec/script/script.h"

namespace ordeal::harness {

std::optional<std::int64_t> reported_index(const NodeView& view, const std::string& field);

struct ProgressSource {
  std::function<std::map<std::string, NodeView>(const nemesis::Nodes&)> status;
  std::function<Traffic()> traffic;  // called only if script::needs_packet_capture()
  std::function<script::Duration()> now;
};

class ProgressWatch {
 public:
  ProgressWatch(const script::Script& script, const Target& target,
                ProgressSource source);  // keeps a reference to `target`

  // Call this before every step, including skipped ones.
  void before(const script::Step& step, const Bindings& bindings);

  // Poll these during an Await. `seen` says what is still missing.
  Observation check(const script::Progress& progress, const Bindings& bindings);
  std::optional<Observation> infer(const Condition& condition, const Bindings& bindings);  // nullopt: use the status

 private:
  struct Request {
    nemesis::Node at{};  // the receiver; if its status is unavailable, a node on which the request is awaited
    script::Duration sent{};
    std::optional<std::int64_t> before{}, after{};  // the last index of `at`
  };

  Observation check_request(Request& request, const std::string& field, const nemesis::Nodes& nodes);
  Observation check_caught_up(const nemesis::Node& source, const std::string& field, const nemesis::Nodes& nodes);
  bool has_stalled(const nemesis::Node& node, std::int64_t index);
  Observation check_packets(script::PacketPattern::Kind kind, const nemesis::Nodes& nodes,
                            script::Duration since) const;

  const Target& target_;
  ProgressSource source_;
  bool has_load_;
  std::map<std::string, script::Names> awaited_on_;  // by request, if the wait uses indexes
  std::map<std::string, Request> requests_;
  std::map<std::string, script::Duration> variables_;  // when each was set

  // For the current step.
  script::Duration began_{};
  std::optional<std::int64_t> goal_;                                               // the index to catch up with
  std::map<std::pair<nemesis::Node, std::int64_t>, script::Duration> first_seen_;  // by node and index
};

}  // namespace ordeal::harness
