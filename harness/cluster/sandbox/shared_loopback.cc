#include "harness/cluster/sandbox/shared_loopback.h"

#include <fmt/format.h>

#include <fstream>
#include <stdexcept>

#include "harness/cluster/sandbox/sandbox.h"
#include "nemesis/inject/network/iptables.h"

namespace ordeal::harness {
namespace {

bool set_network_sysctl(const std::string& name, const std::string& value) {
  return (std::ofstream("/proc/sys/net/" + name) << value).flush().good();
}

std::string nat_rules(const std::string& own_address, const std::map<std::uint16_t, std::string>& owners) {
  std::string rules = fmt::format(
      "*nat\n"
      "-A POSTROUTING -s 127.0.0.0/8 ! -d 127.0.0.0/8 -j SNAT --to-source {}\n"
      "-A POSTROUTING ! -s 127.0.0.0/8 -d 127.0.0.1 -j SNAT --to-source 127.0.0.1\n"
      "-A INPUT ! -s 127.0.0.0/8 -d 127.0.0.1 -j SNAT --to-source 127.0.0.1\n",
      own_address);
  const auto redirect = [&](const char* chain, std::uint16_t port, const std::string& from, const std::string& to) {
    for (const char* protocol : {"tcp", "udp"})
      rules +=
          fmt::format("-A {} -d {} -p {} --dport {} -j DNAT --to-destination {}\n", chain, from, protocol, port, to);
  };
  for (const auto& [port, owner] : owners) {
    if (owner == own_address) {
      for (const char* chain : {"PREROUTING", "OUTPUT"}) redirect(chain, port, owner, "127.0.0.1");
    } else {
      redirect("OUTPUT", port, "127.0.0.1", owner);
    }
  }
  return rules + "COMMIT\n";
}

// NAT works without these settings, and not every kernel has all of them.
void tune_connection_tracking() {
  // After a packet fault, a segment may lie outside the tracked window. It must still be translated.
  set_network_sysctl("netfilter/nf_conntrack_tcp_be_liberal", "1");
  // A server that opens a connection per request must not fill the table.
  set_network_sysctl("netfilter/nf_conntrack_tcp_timeout_time_wait", "5");
  set_network_sysctl("bridge/bridge-nf-call-iptables", "0");
  // All peers appear as 127.0.0.1, so the TIME_WAIT socket of one could reject the next connection of another.
  set_network_sysctl("ipv4/tcp_max_tw_buckets", "0");
  // Duplicated packets arrive through the loopback device (packet_queue.h).
  set_network_sysctl("ipv4/conf/all/rp_filter", "0");
  set_network_sysctl("ipv4/conf/lo/rp_filter", "0");
}

}  // namespace

void share_loopback(const std::string& own_address, const std::map<std::uint16_t, std::string>& owners) {
  try {
    nemesis::iptables_restore(nat_rules(own_address, owners));
  } catch (const std::runtime_error& error) {
    throw SandboxError(fmt::format("loopback: cannot set up NAT: {}", error.what()),
                       "NAT also needs: sudo modprobe -a nft_chain_nat xt_nat xt_tcpudp");
  }
  std::string ports;  // an outgoing connection must not occupy the port of a server, such as 50051
  for (const auto& [port, owner] : owners) ports += fmt::format("{}{}", ports.empty() ? "" : ",", port);
  if (!set_network_sysctl("ipv4/conf/all/route_localnet", "1") ||
      !set_network_sysctl("ipv4/ip_local_reserved_ports", ports)) {
    throw SandboxError("loopback: cannot write to /proc/sys/net/ipv4",
                       "if this is a container, run it with --privileged");
  }
  tune_connection_tracking();
}

}  // namespace ordeal::harness
