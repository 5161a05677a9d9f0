// The interface through which the nemesis asks the target itself for changes, such as a new member, and prepares nodes
// for them. harness/cluster implements it with the requests that the target's YAML describes. All functions may be
// called from any thread.

#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include <map>
#include "nemesis/inject/cluster.h"
#include "nemesis/inject/membership/roster.h"
#include "nemesis/plan/fault.h"
#include "nemesis/plan/members.h"

namespace ordeal::nemesis {

struct Reply {
  bool accepted = false;  // the target said that it was done
  std::string said{};     // "409 {\"code\":\"change_pending\"}", "no answer within 1000 ms"
  bool in_doubt = false;  // there was no answer, so the target may still do it
  // Whether the target file lists this response among the request's `refusals`.
  enum class Declared : std::uint8_t { no, if_quorum_at_risk, always } declared = Declared::no;
};

struct PerformedAction {
  std::string name{};
  Node node{};
  std::string point{};            // the chosen failpoint; empty: none
  std::size_t earlier_exits = 0;  // of all nodes
  Reply reply{};
};

// The evidence of an action counts the hits of its failpoint under this prefix and the failpoint's name.
inline constexpr std::string_view failpoint_prefix = "failpoint: ";

// How the target changes its membership and its leader.
struct ChangeRules {
  bool transfers = true;  // it has a request for leadership transfers
  bool promotes = true;   // a new server is a learner until a request promotes it
  // These are the keys of `members` in the target file.
  bool starts_before_add = false;
  bool has_add_request = true;
  bool leader_removable = true;
  bool removed_rejoins = false;
  std::chrono::milliseconds joins_within{30'000};
};

class Control {
 public:
  using Within = std::chrono::milliseconds;
  virtual ~Control() = default;

  virtual ChangeRules rules() const { return {}; }
  virtual Reply transfer(const Node& leader, const Node& to, Within within) = 0;

  virtual bool tells_members() const = 0;  // whether the target has an answer to members()
  // The members, as `asked` sees them; nullopt: it gave no usable answer, or the target does not tell.
  virtual std::optional<Members> members(const Node& asked, Within within) = 0;
  // Adds `node` as a new server. Its number is never used again, even if the answer is lost. With
  // `starts_before_add`, it is the server that start_anew() started last.
  virtual Reply add(const Node& asked, const Node& node, Within within) = 0;
  virtual Reply promote(const Node& asked, const Member& member, Within within) = 0;
  virtual Reply remove(const Node& asked, const Member& member, Within within) = 0;

  // The names of the target's actions, each with the role that runs it; empty: the group under test.
  virtual std::map<std::string, std::string> actions() const { return {}; }
  virtual PerformedAction perform(const std::string& /*action*/, const Node& /*at*/, std::uint64_t /*seed*/) {
    return {};
  }
  virtual Reply effect_of(const PerformedAction& action) { return action.reply; }  // accepted: it has had one by now
  virtual Reply undo(const PerformedAction& /*action*/) { return {.accepted = true}; }
  // Restarts the nodes that an action has crashed. False: no action can do that.
  virtual bool restart_crashed() { return false; }

  // A successful backup replaces the previous one.
  virtual Reply back_up(const Node& /*at*/) { return {}; }
  virtual bool backup_has_changed() const { return false; }  // since back_up() returned
  // The next three rebuild the cluster from one survivor, or without one from the backup. The first makes all nodes
  // spares, and returns whether the survivor was running and has stopped gracefully. The second returns when the
  // members of the new cluster are ready, and the third is for a cluster that accepts writes.
  virtual bool shut_down(const Node& /*survivor*/) { return false; }
  virtual Reply rebuild(const Node& /*survivor*/) { return {}; }
  virtual Reply finish_rebuild(const Node& /*survivor*/, const Node& /*leader*/) { return {}; }
  // `moved` has the server's ID, and its new node.
  virtual Reply announce_move(const Node& /*asked*/, const Member& /*moved*/, Within /*within*/) { return {}; }
  // Stops the server, and starts it with its data at a node that is no member. `from` becomes a spare.
  virtual void move_server(const Node& /*from*/, const Node& /*to*/) {}

  // Nodes that are no members and do not run.
  virtual Nodes spares() const = 0;
  // Kills whatever runs there, empties the data folder, and starts the node as the server that add() announced last,
  // or with `starts_before_add` under a new number. `beside` are the other members. The server takes `first`, unless
  // that is empty, for the cluster's first node. Throws std::runtime_error if it cannot be started.
  virtual void start_anew(const Node& node, const Nodes& beside, const Node& first) = 0;
  // Kills the node, which is a spare from now on.
  virtual void retire(const Node& node) = 0;

  Roster roster;  // unlike the functions, not for any thread
};

// How many nodes may hold damaged files, which may keep them from running: a minority of those that vote. A change of
// the membership may have left fewer voters than there are nodes, so the leader is asked, for half a second at most.
// While nobody leads or answers, none may. `control` is nullptr if the target cannot be asked.
std::size_t most_damaged(const Cluster& cluster, Control* control);

}  // namespace ordeal::nemesis
