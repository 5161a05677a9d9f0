// Follows the roles and groups of a running cluster: their members, leaders and status. Owns a thread, which probes all
// nodes twice a second. One thread calls start() and stop(); any thread may call the rest.
//
// For a target without roles it does nothing, and has no groups.

#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>

#include "checker/groups/topology.h"
#include "harness/spec/script/condition.h"
#include "harness/spec/target/target.h"
#include "nemesis/inject/cluster.h"

namespace ordeal::harness {

class NodeProcesses;

// A listed group, as of the last poll.
struct GroupState {
  checker::Group group;
  std::vector<checker::Quorum> quorums;   // that it needs
  std::map<std::string, NodeView> views;  // the indexes of the members that responded
};

class GroupWatch {
 public:
  GroupWatch(const Target& target, NodeProcesses& cluster);  // both must outlive it
  ~GroupWatch();

  // Waits until the nodes list their groups, and chooses the group under test. Throws ClusterError.
  void start();
  // Records all groups, and from then on their changes and their status (checker/groups/).
  void record_to(std::function<void(checker::Event)> record);
  void stop();
  std::exception_ptr failure() const;  // what ended the thread

  checker::Group under_test() const;  // with its latest known members, and the keys that it had at the start
  nemesis::GroupFate fate() const;
  std::map<std::string, nemesis::GroupView> views() const;
  std::vector<GroupState> listed_groups() const;
  std::vector<checker::Quorum> quorums_of(const std::string& key) const;

 private:
  struct Poller;

  void poll();
  std::string choose_group();

  const Target& target_;
  const std::unique_ptr<Poller> poller_;  // used by start(), and then by the thread

  mutable std::mutex mutex_;  // guards everything below
  std::condition_variable stopped_;
  bool is_stopping_ = false;
  checker::Topology topology_;
  checker::Group under_test_;
  bool was_resized_ = false;
  std::map<std::string, std::map<std::string, NodeView>> indexes_;  // by group and node
  std::function<void(checker::Event)> record_;
  std::exception_ptr failure_;
  std::thread thread_;
};

}  // namespace ordeal::harness
