// Reads the response to `groups.list`, and combines the lists of several nodes. Pure; any thread.
//
// Nodes disagree while a replica moves or a range splits. The combined group then demands no more than any list does:
//
//   n1: S0 on n1 n2 n3     n2: S0 on n2 n3 n4     ->   S0 on n1 n2 n3 n4, and it needs all four
//   n1: R1 from a to z     n2: R1 from a to m     ->   the keys of R1 are unknown

#pragma once

#include <boost/json/object.hpp>
#include <variant>

#include "checker/groups/topology.h"
#include "harness/spec/target/target.h"
#include "harness/spec/target/target_variables.h"

namespace ordeal::harness {

// What one node reports about one group.
struct GroupReport {
  checker::Group group;                     // without members if the node does not know them
  boost::json::object status;               // `role`, and the status fields that the target declares
  std::optional<std::uint64_t> leads_in{};  // the term, or 0, if the node reports itself as the leader
};

// The text says why the response is invalid.
std::variant<std::vector<GroupReport>, std::string> parse_group_list(const std::string& body, const GroupsSpec& spec,
                                                                     const NodeVariables& node);

// The list's entry for this group; empty: it has none.
std::string entry_of_group(const std::string& body, const std::string& name);

// The target's roles and the reported groups, by name.
std::map<std::string, checker::Group> combine_groups(const Target& target,
                                                     const std::map<std::string, std::vector<GroupReport>>& by_node);

}  // namespace ordeal::harness
