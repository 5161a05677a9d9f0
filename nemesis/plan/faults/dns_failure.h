// Names of nodes that cannot be resolved, or that lead to the wrong node. Plain values; any thread.

#pragma once

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

enum class DnsFailureKind : std::uint8_t { unresolved, wrong_node };
inline const Words<DnsFailureKind>& words(DnsFailureKind) {
  static const Words<DnsFailureKind> table{
      {DnsFailureKind::unresolved, "unresolved", "The host names of the other nodes do not resolve"},
      {DnsFailureKind::wrong_node, "wrong-node", "The host name of each other node resolves to the wrong node"},
  };
  return table;
}

// The struck nodes cannot resolve the names of the others. Existing connections remain.
struct DnsFailure {
  using Spec = struct DnsFailureSpec;
  static constexpr std::string_view name = "dns-failure";
  static constexpr std::string_view description = "Break name resolution on a node (for targets that use ${host})";
  static constexpr std::string_view colour = "blue";
  static constexpr Effect effect = Effect::degraded;
  static constexpr std::string_view area = "links";

  Selector selector;
  DnsFailureKind kind = DnsFailureKind::unresolved;
  bool operator==(const DnsFailure&) const = default;
};

struct DnsFailureSpec {
  using Fault = DnsFailure;

  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::leader}, {NodeChoice::all}};
  std::vector<DnsFailureKind> kinds{DnsFailureKind::unresolved, DnsFailureKind::wrong_node};
  bool operator==(const DnsFailureSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice(struck_nodes, &DnsFailureSpec::targets, &DnsFailure::selector);
    settings.choice({.name = "kinds",
                     .in_schedule = "kind",
                     .noun = "kind of DNS failure",
                     .example = "[wrong-node]",
                     .help = "Kinds of DNS failure to choose from"},
                    &DnsFailureSpec::kinds, &DnsFailure::kind);
  }
  std::vector<Demand> demands() const { return {{Ability::names, "dns-failure"}}; }
};

}  // namespace ordeal::nemesis
