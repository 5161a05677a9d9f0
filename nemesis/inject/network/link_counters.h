// Counts in the kernel how many packets of each sender arrive at a node, and how many of them pass the rules of all
// faults (firewall.h). No packet is copied. Of TCP only segments with PSH or SYN count, and ICMP does not, because the
// kernel also sends acknowledgments, resets and errors for a process that is paused or dead. One thread at a time.

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace ordeal::nemesis {

struct LinkCount {
  std::uint64_t sent = 0, delivered = 0;  // the difference was dropped, or is still being delayed
};

// The result returns the totals, one for each of the IPv4 `sources`. Both throw std::system_error, for example if the
// kernel lacks nf_tables. Call it once per namespace.
using LinkCounters = std::function<std::vector<LinkCount>()>;
LinkCounters count_packets(int network_namespace, const std::vector<std::string>& sources);

}  // namespace ordeal::nemesis
