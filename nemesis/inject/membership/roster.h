// What ordeal knows about the membership, and which changes it must still undo. The steps of a script and the
// membership faults share one roster. Plain values; guarded like the injector, by the lock of the fault driver.

#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "nemesis/plan/members.h"

namespace ordeal::nemesis {

struct Roster {
  using Time = std::chrono::steady_clock::time_point;

  struct Request {
    MemberChange::What what = MemberChange::What::add;
    Time expected_by{};  // a healthy cluster has made the change by then, or never will
    bool accepted = false;
  };
  struct Disturbance {
    Wanted original{};                                 // the node's role before the first fault; empty: no member
    std::map<std::uint64_t, MembershipKind> faults{};  // the active ones
    bool must_replace = false;                         // its server must leave, and a new one must join
  };

  Nodes learners{};                         // as of the last committed member list
  Nodes removed{};                          // their removal is committed, but they may still run
  std::map<Node, Time> joining{};           // when these new servers started; they do not have their role yet
  Nodes promoting{};                        // their promotion was requested, and is not committed
  std::map<Node, Request> open_requests{};  // neither rejected nor seen to be committed
  bool followers_list_members = false;      // in some systems, only the leader does
  std::uint64_t revision = 0;  // counts requests; a list that was read before the latest one may be outdated
  std::uint64_t deposals = 0;

  // Faults restore only the nodes that they have changed. A step takes its node out of this map, so its change lasts.
  std::map<Node, Disturbance> disturbed{};
  std::optional<Node> reserved{};  // a step is changing it, so no fault may

  std::string
      refusal{};  // with which the target kept rejecting the last attempt to undo them; empty: none, or declared

  std::optional<Nodes> voters;  // empty: unknown, because a change is in progress; nullopt: no change has begun
  std::function<void(const Nodes&)> on_voters_changed;
};

}  // namespace ordeal::nemesis
