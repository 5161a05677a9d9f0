// Infers the leader of a target that has no leader probe. The result is a guess: it may aim faults and steps, but no
// verdict may rest on it. Pure; one thread at a time.
//
// Every kind of evidence shows whom one node follows, and the node with the most followers is the leader:
//
//   n2 responds to several broadcasts of n1 in a row (packet_classifier.h)    n2 follows n1
//   n3 rejects a request and names n1                                         n3 follows n1, and nobody follows n3
//   n1 accepts a write, n2 and n3 reject requests, n1 accepts another         n2 and n3 follow n1
//
// An accepted write alone shows nothing, because followers may forward it. But where they do, a majority cannot reject
// requests while the cluster accepts writes.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/cluster/leader/packet_classifier.h"
#include "harness/record/events/inferred_leader.h"

namespace ordeal::harness {

class LeaderInference {
 public:
  using Node = std::string;
  using Time = std::chrono::nanoseconds;
  using Links = std::vector<std::pair<Node, Node>>;  // receivers and senders

  void observe(const PeerPacket& packet);
  // Packets are captured before a partition drops them. No links: the fault has healed.
  void partition(std::int64_t fault, Links links);
  void rejected(const Node& node, const Node& named, Time now);  // as not-leader; `named` may be empty
  void accepted_write(const Node& node, Time now);
  void started(const Node& node) { nodes_[node].running = true; }
  void ended(const Node& node);
  bool is_running(const Node& node) const { return nodes_.contains(node) && nodes_.at(node).running; }

  // A follower counts until its next evidence is overdue by the pace so far, but at least for `grace`.
  std::optional<InferredLeader> leader(Time now, Time grace, const std::set<Node>& except = {}) const;

 private:
  struct NodeState {
    bool running = false;
    Node follows{};                // a leader follows itself; empty: unknown
    Time confirmed{0}, pace{0};    // the latest evidence, and about the longest recent interval between two
    std::set<std::string> from{};  // the kinds of evidence
    std::map<Node, int> points{};  // for the recent exchanges that each node has led
  };

  void credit(const Node& node, const Node& leader, int points, Time now);
  void follow(const Node& node, const Node& leader, const char* evidence, Time now);
  void depose(const Node& leader);

  PacketClassifier classifier_;
  std::map<std::int64_t, Links> partitions_;
  std::map<Node, NodeState> nodes_;
  std::map<std::pair<Node, Node>, PacketClass> unanswered_;  // by sender and receiver
  Node writer_;                                              // accepted the latest write
  std::set<Node> rejecters_;                                 // since `writer_` began to accept writes
};

}  // namespace ordeal::harness
