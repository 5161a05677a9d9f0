// The packet filter of one network namespace, as far as faults need it. One thread at a time.
//
// A packet that arrives passes the rules of all faults in this order:
//
//   watch (a queue) -> impair (a queue) -> the counters of all partitions -> drop
//
// So two partitions of the same link have separate evidence, and a delayed packet still has to pass the partitions.
// Rules act at the receiver, since a sender could notice if its own kernel dropped a packet. While nobody listens to a
// queue, its packets pass.

#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::nemesis {

// The packets that one rule applies to.
struct PacketMatch {
  std::string source{};                                 // IPv4; empty: any
  std::optional<std::uint16_t> from_port{}, to_port{};  // TCP; at most one of them
};

// What one fault does in one namespace.
struct RuleSet {
  enum class Action : std::uint8_t { watch, impair, drop };
  Action action = Action::drop;
  std::uint64_t fault = 0;
  std::vector<PacketMatch> matches{};
  std::uint16_t queue = 0;  // for watch and impair, which ignore the loopback device
  // Only on a host: applies to the packets that leave for this address, since the clients' machine is never changed.
  std::string outgoing_to{};
};

// All functions throw std::runtime_error.
class Firewall {
 public:
  virtual ~Firewall() = default;
  virtual std::string name() const = 0;  // "nftables", "iptables", "simulator" or "relay"
  // Both are atomic.
  virtual void add(const RuleSet& rules) = 0;
  virtual void remove(const RuleSet& rules) = 0;
  virtual std::map<std::string, std::int64_t> dropped(const RuleSet& rules) = 0;  // packets, by source address
};

// `automatic` uses nf_tables if the kernel supports it, which saves a child process per call, and iptables otherwise.
enum class FirewallChoice : std::uint8_t { automatic, nftables, iptables };
inline constexpr std::array firewall_names{"auto", "nftables", "iptables"};
inline FirewallChoice chosen_firewall = FirewallChoice::automatic;  // set it before other threads start

// The descriptor of the namespace must outlive the firewall.

// Follows `chosen_firewall`, except in a simulation and with a Relay.
std::unique_ptr<Firewall> sandbox_firewall(int network_namespace);
// On a host, rules go into the chains of rules_for_host(), where its administrator can see them.
std::unique_ptr<Firewall> iptables_firewall(int network_namespace, bool on_host);

}  // namespace ordeal::nemesis
