#include "nemesis/inject/network/link_rules.h"

#include <stdexcept>

namespace ordeal::nemesis {

std::vector<InNode> LinkRules::receivers(const Grudge& links, const RulesFor& rules) const {
  std::vector<InNode> in_nodes;
  for (const auto& [receiver, senders] : links) {
    if (senders.empty()) continue;
    in_nodes.push_back({receiver, cluster_.network_namespace(receiver), rules ? rules(receiver) : ""});
  }
  return in_nodes;
}

Hook LinkRules::hook_of(const Node& receiver) const {
  if (!cluster_.on_host()) return {};
  return receiver == clients_name ? hook_on_host(cluster_.address(receiver)) : hook_on_host();
}

std::vector<std::string> LinkRules::addresses(const Nodes& nodes) const {
  std::vector<std::string> addresses;
  for (const Node& node : nodes) addresses.push_back(cluster_.address(node));
  return addresses;
}

std::optional<std::uint16_t> LinkRules::port_of(Scope scope) const {
  if (scope != Scope::peers) return std::nullopt;
  const std::optional<std::uint16_t> port = cluster_.peer_port();
  if (!port) throw std::runtime_error("the peer port is unknown; set peer-port in the target file");
  return port;
}

void LinkRules::remove(std::uint64_t fault, const Grudge& links, const RulesFor& removal, const std::string& table) {
  const std::vector<InNode> in_nodes = receivers(links, removal);
  iptables_.restore(in_nodes);
  for (const std::string& text : iptables_.save(in_nodes, table)) {
    if (mentions(fault, text))
      throw std::runtime_error("iptables-restore succeeded but did not remove the fault's rules");
  }
}

void LinkRules::take_back(const Grudge& links, const RulesFor& removal) {
  for (const InNode& in_node : receivers(links, removal)) {
    try {
      iptables_.restore({in_node});
    } catch (const std::runtime_error&) {  // nothing was changed where the injection had failed
    }
  }
}

}  // namespace ordeal::nemesis
