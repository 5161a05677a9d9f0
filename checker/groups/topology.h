// The roles and replication groups of a cluster, as the `group` events of its history describe them so far. Pure; one
// thread at a time. Finding the group of a key takes constant time for slots, and logarithmic time for ranges.
//
//   {"name":"meta","is_role":true,"members":["n1","n2","n3"],"quorum":2}
//   {"name":"S1","members":["n2","n4","n5"],"quorum":2,"needs":["meta"],"slot":1,"slots":4,"leader":"n4"}
//
// An event replaces what earlier events said about its group. A group without members no longer exists.

#pragma once

#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "checker/event.h"

namespace ordeal::checker {

inline constexpr const char* group_observation = "group";

// Those with crc32(key) % slots == slot, or else those from `from` up to but excluding `to`.
struct GroupKeys {
  std::int64_t slot = 0, slots = 0;
  std::optional<std::string> from{};
  std::string to{};  // empty: no limit

  bool contains(const std::string& key) const;
  // The key, with a prefix if it needs one to belong here. Unchanged if no prefix achieves that.
  std::string place(const std::string& key) const;
  bool operator==(const GroupKeys&) const = default;
};

struct Group {
  std::string name{};
  std::vector<std::string> members{};
  std::size_t quorum = 0;            // how many members it needs to work
  std::vector<std::string> needs{};  // the groups and roles without which it cannot work
  GroupKeys keys{};
  std::string leader{};  // empty: unknown
  bool is_role = false;
  bool serves_clients = false;  // only for a role
  bool is_under_test = false;

  bool operator==(const Group&) const = default;
};

Event group_event(const Group& group);
Group group_in(const Value& fields);

struct Quorum {
  std::vector<std::string> nodes;
  std::size_t size;

  bool is_met_by(const std::vector<std::string>& healthy) const;
  bool operator==(const Quorum&) const = default;
};

class Topology {
 public:
  Topology() = default;
  Topology(const Topology&) = delete;
  Topology& operator=(const Topology&) = delete;

  void update(const Group& group);

  const std::map<std::string, Group>& groups() const { return groups_; }
  bool has_data_groups() const { return has_data_groups_; }  // besides roles
  const Group* find(const std::string& name) const;
  const Group* holder_of(const std::string& key) const;  // nullptr: unknown

  // What must be healthy and connected before the group's keys must be served. For nullptr that is every role, or every
  // node if the cluster has other groups.
  std::vector<Quorum> quorums_of(const Group* group) const;

 private:
  void index(const Group& group, bool is_present);

  std::map<std::string, Group> groups_;
  std::set<std::string> roles_, nodes_, entry_nodes_;
  bool has_data_groups_ = false;
  std::map<std::int64_t, std::unordered_multimap<std::int64_t, const Group*>> by_slot_;  // first by the number of slots
  std::multimap<std::string, const Group*> by_first_key_;
};

}  // namespace ordeal::checker
