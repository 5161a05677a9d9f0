// Writes a partition as input for iptables-restore, and reads the counters from the output of iptables-save. Pure; any
// thread.
//
// If fault 7 makes a node drop what 10.77.0.2 sends, it adds two chains of its own:
//
//   INPUT -> ordeal-7-count (counts, no target) -> ... -> ordeal-7-drop (drops)
//
// Counting chains are put at the front of INPUT, dropping chains at its end. So every packet passes the counters of all
// faults before any of them drops it, and two faults that cut the same link have separate evidence. Both chains are
// added and removed in one transaction. So whatever fault 7 counts is dropped, either by fault 7 itself or by another
// one that cuts the same link.
//
// Packets are dropped by the receiver. If OUTPUT refused them, the sender could notice, as on no real network.
//
// On a host that has rules of its own (docs/guides/remote-hosts.md) all of this happens in the chain ordeal-in, in
// front of those rules, since they may accept packets. What the clients are not to receive is dropped in ordeal-out,
// where it leaves the host: the clients' machine is never changed. Programs that talk over TCP do not notice the
// difference.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::nemesis {

// The built-in chain, or the one of ours, in which faults put their rules.
struct Hook {
  std::string chain = "INPUT";
  int first = 1;           // rules before this place stay in front
  std::string receiver{};  // only packets to this address; empty: all that pass
};
Hook hook_on_host();                                   // for what the host's node receives
Hook hook_on_host(const std::string& client_address);  // for what the clients receive from it

// Conditions for one rule each: from and to that TCP port. Without a port, one that is empty.
std::vector<std::string> port_conditions(std::optional<std::uint16_t> port);

// Input for `iptables-restore --noflush`: drops whatever the addresses (IPv4) send; with `port`, only what comes from
// or goes to that TCP port.
std::string rules_to_cut(std::uint64_t fault, const std::vector<std::string>& sources,
                         std::optional<std::uint16_t> port = std::nullopt, const Hook& hook = {});

// Removes exactly the rules of that fault.
std::string rules_to_mend(std::uint64_t fault, const Hook& hook = {});

// Removes all that is ours from a table, whatever the fault, given the output of `iptables-save -c`. Empty: there is
// nothing to remove.
std::string rules_to_clear(const std::string& table, const std::string& saved);

// Makes the chains for hook_on_host(). Packets between `address` and the host's TCP port `port` leave them at once, so
// no fault touches them. To be set before any fault.
std::string rules_for_host(const std::string& table, const std::string& address, std::uint16_t port);

// Reads the output of `iptables-save -c`: by source address, how many packets that fault saw, and so were dropped.
std::map<std::string, std::int64_t> packets_dropped(std::uint64_t fault, const std::string& saved,
                                                    const Hook& hook = {});

// Whether the output of `iptables-save` contains any rule or chain of that fault.
bool mentions(std::uint64_t fault, const std::string& saved);

}  // namespace ordeal::nemesis
