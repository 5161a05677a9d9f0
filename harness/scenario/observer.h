// Asks nodes for what a scenario wants to know. Blocks the calling thread until the answers are there. One thread.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster/node_processes.h"
#include "harness/config/condition.h"
#include "harness/config/target.h"
#include "harness/run/record/recorder.h"

namespace ordeal::harness {

class Observer {
 public:
  // All must outlive it.
  Observer(const Target& target, const NodeProcesses& cluster, Recorder& recorder)
      : target_(target), cluster_(cluster), recorder_(recorder) {}

  // Asks all these nodes at once. A silent node delays the answer by half a second. Of a target without a status it
  // asks who leads: that shows each node's role, and the term of a leader.
  std::map<std::string, NodeView> look(const std::set<std::string>& nodes, bool status, bool metrics) const;

  // Among the nodes, without `except`, the one that claims to lead with the largest term; nullopt: none does.
  // Records the first leader that it sees in each term: steps act on it sooner than the regular questions show it.
  std::optional<std::string> leader(const std::set<std::string>& except);
  // The same, but only if no leader of that term or a later one was seen before. Where terms are not told: any leader.
  std::optional<std::string> new_leader(const std::set<std::string>& except);
  // Those of the nodes, without `except`, that do not answer the question who leads.
  std::vector<std::string> silent(const std::set<std::string>& except) const;

 private:
  // What the nodes answer to the question who leads: the term of a leader, or the reason why there is no answer.
  struct Claim {
    std::optional<std::uint64_t> term{};  // nullopt: it does not claim to lead
    std::string silent{};
  };
  std::map<std::string, Claim> claims_of(const std::set<std::string>& nodes) const;
  std::set<std::string> all_but(const std::set<std::string>& except) const;

  const Target& target_;
  const NodeProcesses& cluster_;
  Recorder& recorder_;
  std::uint64_t recorded_term_ = 0;
};

// The fields of a status that are numbers, texts, true, false or null; others are left out. nullopt: the text is no
// status. Pure.
std::optional<std::map<std::string, Quantity>> status_fields(std::string_view body);
// Metrics in Prometheus' text format, summed over their labels and rounded down. Pure.
std::map<std::string, std::int64_t> metric_sums(std::string_view body);

}  // namespace ordeal::harness
