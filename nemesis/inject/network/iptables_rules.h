// Writes the rules of firewall.h as input for `iptables-restore --noflush`, and reads the output of `iptables-save -c`.
// Pure; any thread.
//
// Each fault has its own chains. Those of a partition are at both ends of the filter table's INPUT:
//
//   INPUT -> ordeal-7-count (counts, no target) -> ... -> ordeal-7-drop (drops)
//
// Queues are in the mangle table. On a host, ordeal-in and ordeal-out take the place of INPUT and OUTPUT. They precede
// the host's own rules, which may accept packets.

#pragma once

#include "nemesis/inject/network/firewall.h"

namespace ordeal::nemesis {

std::string rules_to_add(const RuleSet& rules, bool on_host);
std::string rules_to_remove(const RuleSet& rules, bool on_host);
std::map<std::string, std::int64_t> packets_dropped(const RuleSet& rules, const std::string& saved);  // by source

// Creates ordeal-in and ordeal-out. No fault affects packets between `address` and the host's TCP port `port`.
std::string rules_for_host(const std::string& table, const std::string& address, std::uint16_t port);

// Removes all of ordeal's chains from a table. Empty: there are none.
std::string rules_to_clear(const std::string& table, const std::string& saved);

}  // namespace ordeal::nemesis
