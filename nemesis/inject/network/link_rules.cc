#include "nemesis/inject/network/link_rules.h"

#include <array>
#include <stdexcept>

#include "os/log.h"

namespace ordeal::nemesis {
namespace {

void log_rules(const Firewall& firewall, const Node& receiver, const char* change, const RuleSet& rules) {
  constexpr std::array actions{"watch", "impair", "drop"};
  for (const PacketMatch& match : rules.matches) {
    os::log_debug("{} of {}: {} rule of fault #{}: {} packets from {}{}{}", firewall.name(), receiver, change,
                  rules.fault, actions.at(static_cast<std::size_t>(rules.action)),
                  match.source.empty() ? "anywhere" : match.source,
                  match.from_port ? fmt::format(":{}", *match.from_port) : "",
                  match.to_port ? fmt::format(" to port {}", *match.to_port) : "");
  }
}

}  // namespace

std::optional<std::uint16_t> LinkRules::port_of(const Node& node, Scope scope) const {
  if (scope != Scope::peers) return std::nullopt;
  const std::optional<std::uint16_t> port = cluster_.peer_port(node);
  if (!port) throw std::runtime_error("the peer port is unknown; set peer-port in the target file");
  return port;
}

LinkRules::ByReceiver LinkRules::for_links(RuleSet::Action action, const Grudge& links, Scope scope) const {
  ByReceiver all;
  for (const auto& [receiver, senders] : links) {
    if (senders.empty()) continue;
    const std::optional<std::uint16_t> port = port_of(receiver, scope);
    RuleSet& rules = all[receiver] = {.action = action};
    if (cluster_.on_host() && receiver == clients_name) rules.outgoing_to = cluster_.address(receiver);
    for (const Node& sender : senders) {
      rules.matches.push_back({.source = cluster_.address(sender), .from_port = port_of(sender, scope)});
      if (port) rules.matches.push_back({.source = cluster_.address(sender), .to_port = port});
    }
  }
  return all;
}

void LinkRules::at(const Node& receiver, const std::function<void(Firewall&)>& action) {
  try {
    std::unique_ptr<Firewall>& firewall = firewalls_[receiver];
    const int network = cluster_.network_namespace(receiver);
    if (!firewall) firewall = cluster_.on_host() ? iptables_firewall(network, true) : sandbox_firewall(network);
    action(*firewall);
  } catch (const std::runtime_error& error) {
    throw std::runtime_error(receiver + ": " + error.what());
  }
}

void LinkRules::add(std::uint64_t fault, ByReceiver rules) {
  try {
    for (auto& entry : rules) {
      entry.second.fault = fault;
      at(entry.first, [&](Firewall& firewall) {
        firewall.add(entry.second);
        log_rules(firewall, entry.first, "added", entry.second);
      });
      added_[fault].insert(entry);
    }
  } catch (const std::runtime_error&) {
    remove(fault);
    throw;
  }
}

LinkRules::Dropped LinkRules::remove(std::uint64_t fault) {
  Dropped dropped;
  for (const auto& entry : added_[fault]) {
    at(entry.first, [&](Firewall& firewall) {
      if (entry.second.action == RuleSet::Action::drop) dropped[entry.first] = firewall.dropped(entry.second);
      firewall.remove(entry.second);
      log_rules(firewall, entry.first, "removed", entry.second);
    });
  }
  added_.erase(fault);
  return dropped;
}

}  // namespace ordeal::nemesis
