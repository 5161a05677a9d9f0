#include "nemesis/inject/membership/leadership_transfer.h"

#include <fmt/format.h>

#include <thread>

namespace ordeal::nemesis {

std::optional<Node> await_successor(const FindLeader& find_leader, const Node& former,
                                    std::chrono::milliseconds within) {
  const auto deadline = std::chrono::steady_clock::now() + within;
  std::optional<Node> leader;
  for (; std::chrono::steady_clock::now() < deadline; std::this_thread::sleep_for(std::chrono::milliseconds(10))) {
    leader = find_leader();
    if (leader && leader != former) break;
  }
  return leader;
}

void LeadershipTransfer::run(Control& control, const FindLeader& find_leader, const Timeouts& timeouts) {
  reply = control.transfer(from, to, timeouts.response);
  leader = await_successor(find_leader, from, reply.accepted ? timeouts.if_accepted : timeouts.otherwise);
}

std::string LeadershipTransfer::describe() const {
  return fmt::format("requested a leadership transfer from {} to {} (response: {}); {}", from, to, reply.said,
                     leader ? *leader + " is the leader" : "no leader is known");
}

}  // namespace ordeal::nemesis
