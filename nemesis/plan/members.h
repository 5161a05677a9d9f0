// Decides which servers a change of the membership adds, removes and promotes, and in which order. Pure; any thread.
//
// The nemesis knows who shall be a member (`Wanted`), and the target tells who is one (`Members`). next_change()
// returns the next step from the second to the first, one server at a time. So nothing has to be remembered if the
// answer to a request is lost, or if a new leader rolls a change back: the next list of members shows what remains to
// be done.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "nemesis/plan/fault.h"

namespace ordeal::nemesis {

struct Member {
  Node node;
  std::string server;  // its number or name, as the target tells it; it changes each time the node joins
  bool voter = true;
  bool operator==(const Member&) const = default;
};
using Members = std::vector<Member>;

// Which nodes the nemesis wants to be members, and whether they shall vote.
using Wanted = std::map<Node, bool>;

struct MembershipView {
  Members members;
  Nodes running{};                            // the running ones, of all nodes
  std::optional<Node> leader = std::nullopt;  // nullopt: it is unknown, or there is none
  Nodes spares{};
  int least_voters = 3;
};

const Member* find_member(const Members& members, const Node& node);  // nullptr: it is not listed
std::string describe_members(const Members& members);                 // "voters n1=1, n2=2; learners n3=4"

// Whether `least_voters` would remain without `node`, and a majority of them runs.
bool may_remove(const Node& node, const MembershipView& view);

// Whether that learner runs. A voter that does not run would only make the majority larger.
bool may_promote(const Node& node, const MembershipView& view);

// Chooses whom `kind` strikes now: one node, or two for remove_two. Empty, with the reason, if it must not be done now.
struct Struck {
  std::vector<Node> nodes{};
  std::string why_none{};
};
Struck choose(MembershipKind kind, const MembershipView& view, std::uint64_t draw);

// The wanted members after the change `kind`.
Wanted after(MembershipKind kind, const std::vector<Node>& struck, Wanted wanted);

struct MemberChange {
  enum class What : std::uint8_t { add, promote, remove } what = What::add;
  Member member;  // for an addition only its node is set
  bool operator==(const MemberChange&) const = default;
};

// `servers`: the server number under which each node is known to have joined. A member with another number is a
// leftover of an addition whose answer was lost, or a server that shall be replaced. It is removed before its node
// joins again. Promotions come before additions, since a target may allow only one learner at a time, and both come
// before removals of voters, so that there are as many voters as possible at any time. nullopt: everything is as
// wanted.
std::optional<MemberChange> next_change(const Wanted& wanted, const std::map<Node, std::string>& servers,
                                        const Members& members);

}  // namespace ordeal::nemesis
