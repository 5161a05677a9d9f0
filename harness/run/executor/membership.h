// Which nodes vote, and of which nodes service can be demanded. It adds what only the steps know to the roster that
// they share with the faults, and is the only part of the executor that edits that roster. One thread.

#pragma once

#include <string>
#include <vector>

#include "harness/run/executor/run_context.h"

namespace ordeal::harness {

class Membership {
 public:
  explicit Membership(const RunContext& run) : run_(run) {}

  nemesis::Nodes voters() const;
  nemesis::Nodes possible_voters() const;  // however the indeterminate changes end
  nemesis::Nodes undecided() const;        // their addition or removal may still commit
  nemesis::Nodes impaired_nodes() const;
  nemesis::Nodes failed_nodes() const;
  nemesis::Nodes healthy_voters() const;
  bool are_healthy(const std::vector<checker::Quorum>& quorums) const;
  bool is_quorum_at_risk() const;
  bool has_rejected_changes() const { return !attempted_.empty(); }

  // Both have the form "n1, n2, n3 (learner)".
  std::string settled_members() const;
  std::string members_listed_by(const nemesis::Node& node) const;

  // How a step's change of this node has ended.
  void note_committed(const nemesis::Node& node);
  void note_rejected(const nemesis::Node& node) { attempted_.insert(node); }
  void note_indeterminate(const nemesis::Node& node) { doubtful_.insert(node); }
  void note_moved(const nemesis::Node& from, const nemesis::Node& to);

  void set_voters(const nemesis::Nodes& nodes);  // empty: unknown
  void forget();                                 // a new cluster replaces this one
  // Returns the nodes that may or may not be members at the end of the steps.
  nemesis::Nodes give_up_on(bool includes_learners, const nemesis::Nodes& still_voters);

 private:
  const RunContext& run_;
  nemesis::Nodes learners_;   // a step has added them, and no step has promoted them
  nemesis::Nodes doubtful_;   // their addition or removal is indeterminate
  nemesis::Nodes attempted_;  // a step expected their addition or removal to fail for the time being
};

}  // namespace ordeal::harness
