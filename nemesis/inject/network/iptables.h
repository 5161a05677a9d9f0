// Runs iptables-restore and iptables-save in the network namespace of the calling thread. Any thread.
//
// Works with iptables over nf_tables and with the older iptables-legacy; the first call tries which of them this
// machine supports. Both functions throw std::runtime_error with the message of iptables and a hint.

#pragma once

#include <string>

namespace ordeal::nemesis {

void iptables_restore(const std::string& rules);      // one transaction, which keeps all other rules
std::string iptables_save(const std::string& table);  // with counters

}  // namespace ordeal::nemesis
