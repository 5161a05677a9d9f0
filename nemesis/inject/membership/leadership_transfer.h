// One request for a leadership transfer, and what became of it. Transfer steps, transfer faults and the removal of a
// leader all use it. Blocks the calling thread; any one thread.
//
// Some systems respond when the successor leads, others before the old leader steps down. So the outcome depends on who
// leads afterwards, and not only on the response.

#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "nemesis/inject/control.h"

namespace ordeal::nemesis {

using FindLeader = std::function<std::optional<Node>()>;

// Returns the leader as soon as it is another node than `former`, or at the end of the wait. Does not look if
// `within` is zero.
std::optional<Node> await_successor(const FindLeader& find_leader, const Node& former,
                                    std::chrono::milliseconds within);

struct LeadershipTransfer {
  struct Timeouts {
    std::chrono::milliseconds response;
    std::chrono::milliseconds if_accepted{0}, otherwise{0};  // for a successor, after the response
  };

  Node from, to;
  Reply reply{};
  std::optional<Node> leader{};  // afterwards

  void run(Control& control, const FindLeader& find_leader, const Timeouts& timeouts);
  // The leadership has moved, either to the requested node or after the target accepted the request.
  bool took_effect() const { return leader && leader != from && (leader == to || reply.accepted); }
  std::string describe() const;
};

}  // namespace ordeal::nemesis
