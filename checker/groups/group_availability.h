// The availability check for a cluster with roles or groups. Pure; one thread at a time.
//
// The idea: a group needs attention only while its writes fail. So follow each group's streak of failed writes, and
// compute its health only at a failure. The cost of an operation or a fault does not depend on the number of groups.
//
//   S0 on n1 n2 n3, S1 on n3 n4 n5; n4 and n5 are down     writes to S1 fail     excused: S1 has no majority
//                                                          writes to S0 fail     an outage, once it exceeds the bound
//
// A failure counts only at a node among the healthy quorums of its key (Topology::quorums_of). A streak ends at a
// success, when those nodes change, and when no write is tried for the whole bound. While no fault is active, the bound
// also applies to each key.

#pragma once

#include "checker/availability/adapter_backlog.h"
#include "checker/availability/cluster_health.h"
#include "checker/availability/key_outages.h"
#include "checker/availability/tcp_backoff.h"
#include "checker/groups/topology.h"
#include "checker/verdict.h"

namespace ordeal::checker {

class GroupAvailability {
 public:
  explicit GroupAvailability(std::chrono::nanoseconds within) : within_(within), keys_(within / 3) {}

  void begin(std::chrono::nanoseconds /*load_began*/) { is_under_load_ = true; }
  void end(std::chrono::nanoseconds /*load_ended*/) { is_under_load_ = false; }
  void observe(const Event& event);
  Finding finding() const;

 private:
  struct Streak {
    KeyOutage outage;  // its key is the name of the group; empty: the keys without a known group
    std::vector<std::string> healthy;
    Epoch since = 0;
    std::uint64_t revision = 0;  // at which `healthy` was computed
  };

  const Group* holder_of(const std::string& key);
  void count_failure(const Group* group, const Event& completion);
  std::optional<LastingMajority> healthy_nodes(const std::vector<Quorum>& quorums);

  const std::chrono::nanoseconds within_;
  bool is_under_load_ = false;
  Topology topology_;
  std::unordered_map<std::string, const Group*> recent_holders_;  // by key; saves the search among ranges
  ClusterHealth health_{{}};
  std::uint64_t revision_ = 1;  // of both
  KeyOutages keys_;
  std::unordered_map<std::string, Streak> streaks_;
  Streak longest_;
  AdapterBacklog backlog_;
  TcpBackoff backoff_{within_};
  std::map<std::string, Streak> doubtful_;  // outages that TCP explains if their group serves again
  std::uint64_t served_ = 0, failed_ = 0, excused_ = 0;
};

}  // namespace ordeal::checker
