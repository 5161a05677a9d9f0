// Writes the rules that lead packets of some links into a queue for user space. Pure; any thread.
//
// Each fault has a chain of its own in the mangle table. So a packet that leaves the queue still has to pass the
// partitions, which are in the filter table. With --queue-bypass packets pass, as if there were no rule, while nobody
// listens.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::nemesis {

inline constexpr std::uint16_t queue_number = 7;  // the same in every namespace

// Input for `iptables-restore --noflush`: queues what the addresses (IPv4) send; with `port`, only what comes from or
// goes to that TCP port. Leaves out the loopback device, which duplicates use, since these must not be queued again.
// `hook`: the chain that leads there (iptables_rules.h).
std::string rules_to_queue(std::uint64_t fault, const std::vector<std::string>& sources,
                           std::optional<std::uint16_t> port, const std::string& hook = "INPUT");

// The same for packet_watch.h, which only looks: TCP to that port, before any of our other rules.
inline constexpr std::uint16_t watch_queue_number = 8;
std::string rules_to_watch(std::uint16_t port);
std::string rules_to_unwatch();

// Removes exactly the rules of that fault.
std::string rules_to_unqueue(std::uint64_t fault, const std::string& hook = "INPUT");

}  // namespace ordeal::nemesis
