// Keeps a LeaderInference up to date during a run, on a thread of its own, and records each change of its result. Any
// thread may call it, but start() and stop() belong to one thread. Only stop() blocks.

#pragma once

#include <chrono>
#include <exception>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>

#include "checker/event.h"
#include "harness/cluster/leader/leader_inference.h"
#include "harness/spec/script/condition.h"

namespace ordeal::harness {

class LeaderTracker {
 public:
  using Node = std::string;
  explicit LeaderTracker(std::function<std::chrono::nanoseconds()> clock);

  // If `packets` throws, the tracker logs a warning and continues with the clients' evidence.
  void start(PeerPacketSource packets);
  void record_to(std::function<void(checker::Event)> record);  // once
  void stop();
  std::exception_ptr failure() const;  // what `record` threw; nullptr: nothing

  void observe(const checker::Event& event);  // of the history, which shows the partitions
  void started(const Node& node);
  void ended(const Node& node);
  void rejected(const Node& node, const Node& named);
  void accepted_write(const Node& node);

  // Like a claim, it outlasts its evidence by a second.
  std::optional<InferredLeader> leader() const;
  // Demands current evidence. With `newly_elected`, ignores the leader that it has returned last, while that one leads.
  std::optional<Node> find_leader(const std::set<Node>& except, bool newly_elected);
  void add_role(const Node& node, NodeView& view) const;  // unless the node has reported one

 private:
  void update(PeerPacketSource& source);

  const std::function<std::chrono::nanoseconds()> clock_;
  mutable std::mutex mutex_;  // guards everything below but the thread
  LeaderInference inference_;
  std::chrono::nanoseconds updated_{0};  // evidence does not age while the tracker itself is delayed
  Node found_;
  std::function<void(checker::Event)> record_;
  InferredLeader recorded_;
  std::exception_ptr failure_;
  std::jthread thread_;
};

}  // namespace ordeal::harness
