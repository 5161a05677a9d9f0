// Lists what the record of a run excuses (violation.h). Pure; one thread at a time.

#pragma once

#include <chrono>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checker/availability/cluster_health.h"
#include "harness/verdict/stage_findings.h"

namespace ordeal::harness {

// For an overloaded machine, permitted data loss, a signal that ended the nodes, damaged files, and UDP that passed the
// network faults. No excuse covers a sanitizer's report.
std::vector<Excuse> excuses_of(const Plan& plan, const Target& target, const RunStages& stages);

// The times in which a node meets the condition of an entry of the target's `exit-messages`.
class DeclaredExits {
 public:
  // A node may act on a condition for `grace` after its end, and for as long as TCP may delay the node's peers.
  DeclaredExits(const Target& target, const Plan& plan, std::chrono::nanoseconds grace);

  void observe(const checker::Event& event);  // of the nemesis
  const std::vector<Excuse>& excuses() const { return excuses_; }

 private:
  void update(std::chrono::nanoseconds now);

  const Target& target_;
  const std::chrono::nanoseconds grace_;
  const std::vector<std::string> nodes_;
  checker::ClusterHealth health_, of_peers_;  // the latter without faults that affect only clients
  std::vector<Excuse> excuses_;
  std::map<std::pair<const ExitMessage*, std::string>, std::size_t> open_;  // positions in excuses_
};

}  // namespace ordeal::harness
