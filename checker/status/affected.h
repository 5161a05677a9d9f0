// Which nodes and links a fault affects, as the nemesis' event states it. So no check needs to know faults by name.
// Pure; any thread.
//
//   {"id":4,"phase":"injected","fault":"partition one-way",
//    "affects":{"links":{"n1":["n2","n3"]}}}               from now on n1 may not hear n2 and n3
//   {"id":4,"phase":"healed", ..., "affects":{}}           it has ended, and left nothing behind
//   {"id":5,"phase":"healed", ..., "affects":{"doubtful":["n2"]}}
//                                                          n2 may refuse to run, until it answers again
//   {"id":6, ..., "affects":{}, "voters":["n1","n3"]}      these nodes vote from now on; null: unknown
//
//   {"id":0, ..., "affects":{"everything":true}}           the effect is unknown: demand nothing of any node
//
// `affects` is complete: it replaces what earlier events of the same fault said. A node in it may be stopped, starved,
// without a disk or have a wrong clock, so nothing is demanded of it. Either end of a link may be `clients`. A new
// fault with an empty `affects` struck nobody.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checker/event.h"

namespace ordeal::checker {

inline constexpr const char* clients_end = "clients";  // stands for all clients at an end of a link
inline bool is_link_to_clients(const std::pair<std::string, std::string>& link) {
  return link.first == clients_end || link.second == clients_end;
}

struct Affected {
  std::int64_t fault = 0;  // its id
  std::string words{};     // "kill leader"
  std::vector<std::string> nodes{}, doubtful{};
  std::vector<std::pair<std::string, std::string>> links{};  // each: receiver and sender
  bool unknown = false;                                      // nobody knows which nodes and links are affected
  bool aimed = false;  // it was injected, harmful or not; false: it was skipped, and never heals
  bool nobody() const { return nodes.empty() && doubtful.empty() && links.empty() && !unknown; }

  struct Voters {
    bool known = true;
    std::vector<std::string> nodes{};
  };
  std::optional<Voters> voters{};  // nullopt: unchanged
};

// nullopt: the event does not belong to a fault. Also reads histories that were written before `affects` existed.
std::optional<Affected> affected_by(const Event& event);

}  // namespace ordeal::checker
