// The event by which the harness records which node it takes for the leader of a target without a leader probe:
//
//   f "inferred-leader"  value {"node":"n2","from":["redirects","traffic"]}
//
// It is a guess, and so deliberately no LeaderClaim: reports show it, and no check reads it. Pure; any thread.

#pragma once

#include <optional>
#include <set>
#include <string>

#include "checker/event.h"

namespace ordeal::harness {

struct InferredLeader {
  std::string node{};            // empty: no leader is known any more
  std::set<std::string> from{};  // the kinds of evidence
};

std::string to_string(const InferredLeader& leader);  // "n2 is the leader (inferred from traffic)"
std::optional<InferredLeader> inferred_leader_of(const checker::Event& event);
checker::Event inferred_leader_event(const InferredLeader& leader);

}  // namespace ordeal::harness
