// Links between nodes, and between clients and nodes. Plain values; any thread.
//
// A link is directed: n1 to n2 is different from n2 to n1. The clients, and the harness, which asks the nodes who
// leads, are represented as a node named `clients`.

#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "nemesis/plan/description.h"
#include "nemesis/plan/selector.h"

namespace ordeal::nemesis {

inline constexpr std::string_view clients_name = "clients";

// Who drops whose packets: grudge["n1"] = {"n2"} means that n1 does not receive what n2 sends. The term is Jepsen's.
using Grudge = std::map<Node, Nodes>;
std::size_t count_links(const Grudge& links);

// Whose packets a fault of links affects.
enum class Scope : std::uint8_t {
  nodes,    // all that nodes send to nodes
  peers,    // only packets from or to the port on which the target's nodes talk to each other
  clients,  // packets between clients and nodes; the nodes hear each other
  all,      // packets of nodes and of clients
};
const Words<Scope>& words(Scope);
std::vector<Demand> demands_of(Scope scope);

}  // namespace ordeal::nemesis
