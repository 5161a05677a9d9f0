// The requests that list and change the members of a group. Plain values; any thread.

#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "harness/spec/target/probe_spec.h"

namespace ordeal::harness {

// How to find out who belongs to the cluster.
struct MemberList {
  ProbeSpec question;
  // First way: the answer contains a list of JSON objects, one for each member.
  std::string items;           // the field with the list; here and below /a/0/b is a JSON pointer; empty: all of it
  std::string id;              // the field with a member's number or name
  std::string field;           // the field that tells which node a member is ...
  std::string equals;          // ... and its value for that node: "${member.ip}:7100"
  std::string learner_field;   // the field that marks learners; empty: all members vote
  std::string learner_equals;  // its value for a learner
  // Second way: this regular expression fits each member in the answer. Its groups are named id, node, whose text is
  // compared with `equals`, and learner, which is empty for those who vote; the last may be missing.
  std::string matches;
  bool operator==(const MemberList&) const = default;
};

// How servers are added, removed and promoted, one at a time, by requests to the leader.
struct MemberRequests {
  MemberList list;
  std::optional<ChangeRequest> add;      // nullopt: a new server joins by its command line or configuration
  std::optional<ChangeRequest> promote;  // nullopt: a new server becomes a voter without a request
  ChangeRequest remove;
  std::vector<std::string> join;   // added to the command of a server that joins
  bool removed_ends = false;       // a server that was removed ends by itself
  bool removed_rejoins = false;    // a server that was removed joins again unless it is stopped
  bool starts_before_add = false;  // a new server must run before it can become a member
  bool leader_removable = true;
  std::chrono::nanoseconds joins_within = std::chrono::seconds(30);  // from a new server's start until it votes
  bool operator==(const MemberRequests&) const = default;
};

}  // namespace ordeal::harness
