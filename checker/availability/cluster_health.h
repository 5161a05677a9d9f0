// Which nodes are healthy, as the history shows it: since when has some majority run and been connected? Pure; one
// thread at a time.
//
// Whatever is not known to be harmless counts as harm, so that a correct system is never blamed:
//   - a node or link that was struck is whole again only from the moment at which that fault ended;
//   - the end of a node's process starts its time anew, whoever caused it: an upgrade restarts nodes before it is
//     recorded;
//   - a node that ended by itself, or may refuse to run, is healthy again once it has answered;
//   - nobody is healthy during a fault whose victims are unknown or that cuts clients off, nor while the voters are
//     unknown.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checker/availability/lasting_majority.h"
#include "checker/event.h"
#include "checker/status/affected.h"

namespace ordeal::checker {

// A reason why nodes may not be healthy.
struct HealthProblem {
  std::string what;                 // "kill leader"
  std::vector<std::string> whom{};  // the nodes that it harms; empty: links, or unknown
  auto operator<=>(const HealthProblem&) const = default;
};
std::string words_of(const HealthProblem& problem);  // "kill leader (n2)"

class ClusterHealth {
 public:
  explicit ClusterHealth(const std::vector<std::string>& voters);

  // Takes the events of the nemesis. True: it changed which nodes are healthy, and so began a new epoch.
  bool observe(const Event& event);

  bool is_up(const std::string& node) const;  // no fault holds it
  void renew(const std::string& node);        // begins an epoch, before which the node was not healthy

  const std::optional<LastingMajority>& majority() const { return majority_; }
  std::vector<std::string> names_of(const LastingMajority& majority) const;
  // The other voters that are connected to all of it now, and since when. Without `voters`, those of the cluster.
  std::map<std::string, Epoch> rejoined(const LastingMajority& majority, const std::vector<std::string>& voters = {});
  // Since when has the node run and been connected, in both directions, with enough running nodes for a majority?
  // nullopt: it is not now, or nobody knows.
  std::optional<Epoch> heard_by_majority_since(const std::string& node) const;
  std::optional<LastingMajority> majority_of(const std::vector<std::string>& voters);  // of another group

  // The sets of healthy nodes that are fully connected within, and have no link to any other healthy one of `nodes`.
  std::vector<LastingMajority> islands(const std::vector<std::string>& nodes);

  const std::vector<HealthProblem>& problems() const { return problems_; }
  bool knows_voters() const { return voters_known_; }

 private:
  std::size_t number_of(const std::string& node);
  bool node_ended(const Event& event);
  bool node_answered(const Event& event);
  void set_voters(const Affected::Voters& voters);
  void look_again();
  bool in_the_dark() const;
  std::vector<HealthProblem> present_problems() const;

  std::vector<std::string> names_;
  std::map<std::string, std::size_t> numbers_;
  std::vector<std::size_t> voters_;
  bool voters_known_ = true;

  std::map<std::int64_t, Affected> active_;      // by the id of the fault
  std::map<std::string, std::string> doubtful_;  // node, and the reason
  Epoch epoch_ = 0;
  Epoch floor_ = 0;  // nothing counts as whole from before this epoch
  bool was_dark_ = false;
  Wholeness whole_;
  std::optional<LastingMajority> majority_;
  std::vector<HealthProblem> problems_;
};

}  // namespace ordeal::checker
