#include "nemesis/plan/links.h"

namespace ordeal::nemesis {

std::size_t count_links(const Grudge& links) {
  std::size_t count = 0;
  for (const auto& [receiver, senders] : links) count += senders.size();
  return count;
}

const Words<Scope>& words(Scope) {
  static const Words<Scope> table{
      {Scope::nodes, "nodes", "All traffic between nodes"},
      {Scope::peers, "peers", "Only traffic between nodes that is to or from the target's peer port"},
      {Scope::clients, "clients", "Only traffic between clients and nodes"},
      {Scope::all, "all", "Traffic between nodes, and between clients and nodes"},
  };
  return table;
}

std::vector<Demand> demands_of(Scope scope) {
  if (scope != Scope::peers) return {};
  return {{Ability::peer_port, "scope: peers"}};
}

}  // namespace ordeal::nemesis
