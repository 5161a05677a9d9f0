#include "nemesis/plan/links.h"

namespace ordeal::nemesis {

std::size_t count_links(const Grudge& links) {
  std::size_t count = 0;
  for (const auto& [receiver, senders] : links) count += senders.size();
  return count;
}

const Words<Scope>& words(Scope) {
  static const Words<Scope> table{
      {Scope::nodes, "nodes", "all that nodes send to nodes"},
      {Scope::peers, "peers", "between nodes, from or to the target's peer port only"},
      {Scope::clients, "clients", "between clients and nodes; nodes hear each other"},
      {Scope::all, "all", "nodes and clients"},
  };
  return table;
}

std::vector<Demand> demands_of(Scope scope) {
  if (scope != Scope::peers) return {};
  return {{Ability::peer_port, "scope: peers"}};
}

}  // namespace ordeal::nemesis
