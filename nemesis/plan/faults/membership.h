// Servers that join and leave the cluster. Plain values; any thread.

#pragma once

#include <vector>

#include "nemesis/plan/description.h"
#include "nemesis/plan/words.h"

namespace ordeal::nemesis {

enum class MembershipKind : std::uint8_t {
  add,              // a spare node joins as a new server and votes; removed when it heals
  remove_follower,  // a voter that does not lead is removed but goes on running; it comes back when the fault heals
  remove_leader,    // the same with the leader
  remove_two,       // two followers are removed at the same moment; a correct target does it one after the other
  replace,          // a follower is removed, loses its data, and joins as a new server, all at once
  promote,          // a learner becomes a voter; if there is none, a spare joins as one first
};
const Words<MembershipKind>& words(MembershipKind);

// Changes who belongs to the cluster. A node that comes back does so as a new server, with an empty data folder.
struct Membership {
  using Spec = struct MembershipSpec;
  static constexpr std::string_view name = "membership";
  static constexpr std::string_view description =
      "Add, remove, replace or promote a member, then restore the membership";
  static constexpr std::string_view colour = "green";
  static constexpr Effect effect = Effect::request;
  static constexpr std::string_view area = name;
  static constexpr Hurts hurts = Hurts::nobody;  // its evidence says who votes
  static constexpr bool heals_last = true;       // while other faults last, the target may be unable to undo the change

  MembershipKind kind = MembershipKind::replace;
  int least_voters = 3;  // the change must leave at least this many
  bool operator==(const Membership&) const = default;
};

struct MembershipSpec {
  using Fault = Membership;

  std::vector<MembershipKind> kinds{MembershipKind::remove_follower, MembershipKind::remove_leader,
                                    MembershipKind::replace};
  int least_voters = 3;  // a change must leave at least this many
  bool operator==(const MembershipSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice({.name = "kinds",
                     .in_schedule = "kind",
                     .noun = "kind of membership change",
                     .example = "[replace, remove-leader]",
                     .help = "Kinds of membership change to choose from"},
                    &MembershipSpec::kinds, &Membership::kind);
    settings.same({.name = "min-voters",
                   .in_schedule = "least-voters",
                   .help = "Minimum number of voters that a change must leave",
                   .most = 250},
                  &MembershipSpec::least_voters, &Membership::least_voters);
  }
  std::optional<Mistake> mistake(const RunSize& size) const;
  std::vector<Demand> demands() const;
  static MembershipSpec widest(const RunSize& size);
};

}  // namespace ordeal::nemesis
