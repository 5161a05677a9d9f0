// Learns from the nodes who leads, their status and their metrics, in the background and on demand.
//
// All requests run on the observer's own thread, and concurrently, so an unresponsive node delays no other. Requests to
// a node's client endpoint share a connection, which is dropped after a timeout and at the end of the node's life.
//
// The `status` check must know which life of a node has responded. A response therefore counts only if node_ended() was
// not called since its request: an ended process sends nothing, and the next one starts only after that call.
//
// Any thread may call it, but start_recording() and stop_recording() belong to one thread.

#pragma once

#include <chrono>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checker/event.h"
#include "harness/spec/script/cluster_status.h"

namespace ordeal::harness {

class LeaderTracker;
struct NodeProbes;

// A node's status, as evidence for a report.
struct StatusResponse {
  std::string node;
  std::chrono::nanoseconds time{0};  // of the response, since the run began
  std::string body;                  // empty: there was no response
  std::string how;                   // how it was obtained, or why there was no response
};

class ClusterObserver final : public ClusterStatus {
 public:
  // Starts to poll the leader probes. `members` returns the nodes that are not spares at present, and `clock` the time
  // since the run began.
  ClusterObserver(const std::vector<NodeProbes>& nodes, std::function<std::vector<nemesis::Node>()> members,
                  std::function<std::chrono::nanoseconds()> clock);
  ~ClusterObserver() override;

  void set_probes(const NodeProbes& probes);  // after the variables of a node have changed
  // Ends a node's life. If only one of its programs has ended, its claim to lead remains.
  void node_ended(const nemesis::Node& node, bool all_programs = true);
  // Until this is called, a node that has ended and refuses connections is contacted only once a second.
  void node_started(const nemesis::Node& node);
  // The node gets no probe for this time or until its next start, and counts as refusing them.
  void spare(const nemesis::Node& node, std::chrono::milliseconds time);
  void forget_terms();                                    // a restored cluster counts them from the beginning
  std::int64_t life_of(const nemesis::Node& node) const;  // how often it has ended

  // The highest claim of the last second. A claim ends early if its node denies it, refuses connections or exits.
  std::optional<nemesis::Node> leader() const;
  // Stands in for the leader probe in all functions. nullptr: the target has a leader probe.
  LeaderTracker* leader_tracker() const { return tracker_.get(); }
  // Polls the leader probes every 10 ms, until it has been called with false as many times as with true.
  void observe_leader_closely(bool closely);

  // With `status`, polls the members, including those that start later, and records each response, in order
  // (checker/status/status_check.h). Otherwise records each change of a node's claim to lead. In both cases
  // find_leader() records the first leader that it sees in each term. Call it once. Throws ClusterError if the status
  // has no valid address. With `every_claim`, also records each response of a leader probe that claims to lead.
  void start_recording(std::function<void(checker::Event)> record, bool status, bool every_claim = false);
  // Records one last status of each node, so that even a very short run has one from after its election.
  void stop_recording();
  std::exception_ptr failure() const;  // what `record` threw in the background; nullptr: nothing

  std::map<std::string, NodeView> query(const nemesis::Nodes& nodes, bool status, bool metrics) override;
  std::optional<nemesis::Node> find_leader(const nemesis::Nodes& except, bool newly_elected) override;
  std::vector<nemesis::Node> unresponsive(const nemesis::Nodes& except) override;
  std::map<std::string, NodeView> latest(bool metrics) override;

  // Requests the status of all members. For a node that does not respond, `how` is the reason, and `body` and `time`
  // are those of the last response in its present life, if any.
  std::vector<StatusResponse> fetch_status(std::chrono::milliseconds timeout);

 private:
  struct State;
  std::unique_ptr<State> state_;
  std::unique_ptr<LeaderTracker> tracker_;
};

}  // namespace ordeal::harness
