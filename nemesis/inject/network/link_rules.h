// Puts rules of iptables into the network namespaces at the receiving ends of links, and takes them away again. Serves
// every fault that strikes links. One thread at a time.

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "nemesis/inject/cluster.h"
#include "nemesis/inject/network/iptables.h"
#include "nemesis/inject/network/iptables_rules.h"
#include "nemesis/plan/links.h"

namespace ordeal::nemesis {

class LinkRules {
 public:
  explicit LinkRules(Cluster& cluster) : cluster_(cluster) {}

  using RulesFor = std::function<std::string(const Node& receiver)>;

  // For each receiver whose links are struck, its namespace, with `rules` as what to do there.
  std::vector<InNode> receivers(const Grudge& links, const RulesFor& rules = {}) const;
  // Where the rules for packets to that receiver stand.
  Hook hook_of(const Node& receiver) const;
  std::vector<std::string> addresses(const Nodes& nodes) const;
  // nullopt: all ports are struck. Throws std::runtime_error if the target's file does not tell the port of the peers.
  std::optional<std::uint16_t> port_of(Scope scope) const;

  // These throw std::runtime_error, as iptables.h describes.
  void add(const std::vector<InNode>& in_nodes) { iptables_.restore(in_nodes); }
  std::vector<std::string> saved(const Grudge& links) { return iptables_.save(receivers(links)); }
  // Applies `removal` at all receivers. Throws also if rules of the fault are still in the table afterwards.
  void remove(std::uint64_t fault, const Grudge& links, const RulesFor& removal, const std::string& table);
  // To be called instead when the fault could be injected at only some receivers. Nothing of it remains there.
  void take_back(const Grudge& links, const RulesFor& removal);

 private:
  Cluster& cluster_;
  Iptables iptables_;
};

}  // namespace ordeal::nemesis
