// The bridge is in the namespace of the harness, so that clients can reach every node. Each node has a veth pair: one
// end is called "to-n1" and is a port of the bridge, the other end is eth0 in the node's namespace.
//
// A network namespace belongs to a thread. So to create one, this thread unshares, configures the new namespace, keeps
// its file descriptor, and returns to the old one.

#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include <cassert>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

#include <arpa/inet.h>
#include <linux/rtnetlink.h>
#include <linux/veth.h>
#include <net/if.h>
#include <system_error>
#include "harness/cluster/sandbox/init.h"
#include "harness/cluster/sandbox/sandbox.h"
#include "harness/cluster/sandbox/shared_loopback.h"
#include "nemesis/inject/network/namespace_visit.h"
#include "nemesis/inject/network/relay.h"
#include "os/netlink.h"
#include "simulator/guest/guest.h"

namespace ordeal::harness {
namespace {

constexpr int loopback = 1;            // the kernel's index for lo in every namespace
constexpr int eth0 = 2;                // our index in a node's namespace
constexpr int bridge = 2;              // our index in the harness' namespace
constexpr int first_port = 1000;       // index of the bridge's ports: node 1 has 1001
constexpr int max_subnet_nodes = 250;  // a /24 network has 254 addresses
constexpr std::uint8_t prefix = 24;

// With link-local IPv6 addresses, nodes could bypass a partition of IPv4. A kernel without IPv6 has no such file.
void forbid_ipv6_on_new_links() {
  std::ofstream("/proc/sys/net/ipv6/conf/default/disable_ipv6") << "1\n";
}

os::Descriptor open_own_namespace() {
  os::Descriptor own = os::open_file("/proc/thread-self/ns/net");
  if (!own.is_open())
    throw SandboxError(fmt::format("network: cannot open the network namespace: {}", std::strerror(errno)),
                       "raise the open file limit: ulimit -n 4096");
  return own;
}

// Requests of rtnetlink. Starting `ip` instead would take ten times as long, and it would have to be installed.

ifinfomsg link_header(int index, unsigned flags = 0) {
  ifinfomsg link{};
  link.ifi_index = index;
  link.ifi_flags = link.ifi_change = flags;
  return link;
}

nlmsghdr* bring_link_up(os::Netlink& netlink, int index) {
  return netlink.add(RTM_NEWLINK, 0, link_header(index, IFF_UP));
}

// Creates a link with an address, and brings it up. `describe` adds the attributes of its kind.
void add_link(os::Netlink& netlink, const char* name, int index, const std::string& address, const auto& describe) {
  nlmsghdr* request = netlink.add(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, link_header(index));
  mnl_attr_put_strz(request, IFLA_IFNAME, name);
  // Programs derive identifiers from the MAC address, so a random one would keep a run from repeating.
  const std::uint8_t mac[] = {0x02, 0, 10, 77, 0, static_cast<std::uint8_t>(ntohl(inet_addr(address.c_str())))};
  mnl_attr_put(request, IFLA_ADDRESS, sizeof mac, mac);
  os::nest(request, IFLA_LINKINFO, [&] { describe(request); });
  request = netlink.add(RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL,
                        ifaddrmsg{AF_INET, prefix, 0, RT_SCOPE_UNIVERSE, static_cast<unsigned>(index)});
  mnl_attr_put_u32(request, IFA_LOCAL, inet_addr(address.c_str()));
  bring_link_up(netlink, index);
}

// Returns a new namespace, whose eth0 is connected to the link `port` in the namespace `home`.
os::Descriptor make_node_namespace(const SandboxNode& node, int port, int home) {
  const nemesis::NamespaceVisit returns_home(home, "the harness");
  if (unshare(CLONE_NEWNET) != 0)
    throw SandboxError(fmt::format("network: cannot create a network namespace: {}", std::strerror(errno)),
                       "raise the limit: sudo sysctl -w user.max_net_namespaces=15000");
  forbid_ipv6_on_new_links();
  os::Netlink netlink(NETLINK_ROUTE);
  bring_link_up(netlink, loopback);
  add_link(netlink, "eth0", eth0, node.address, [&](nlmsghdr* request) {
    mnl_attr_put_strz(request, IFLA_INFO_KIND, "veth");
    os::nest(request, IFLA_INFO_DATA, [&] {
      os::nest(request, VETH_INFO_PEER, [&] {
        *static_cast<ifinfomsg*>(mnl_nlmsg_put_extra_header(request, sizeof(ifinfomsg))) = link_header(port);
        mnl_attr_put_strz(request, IFLA_IFNAME, ("to-" + node.name).c_str());
        mnl_attr_put_u32(request, IFLA_NET_NS_FD, static_cast<unsigned>(home));
      });
    });
  });
  netlink.commit("cannot create the veth pair of " + node.name);
  return open_own_namespace();
}

// Writes to the existing file, since it is mounted over /etc/hosts, and a new file would not be.
void write_names(const std::vector<SandboxNode>& nodes) {
  std::ofstream hosts("/run/hosts", std::ios::app);
  for (const SandboxNode& node : nodes) hosts << node.address << ' ' << node.name << '\n';
  if (!hosts.flush()) throw SandboxError("network: cannot write /run/hosts", "free some memory (/run is a tmpfs)");
  for (const SandboxNode& node : nodes) std::filesystem::copy_file("/run/hosts", node.hosts);
}

}  // namespace

std::string Network::harness_address() {
  return loopback_subnet().empty() ? "10.77.0.254" : loopback_subnet() + "254";
}

Network::Network(int node_count) {
  assert(node_count >= 1 && node_count <= max_subnet_nodes);
  if (!loopback_subnet().empty()) {
    std::vector<std::string> addresses;
    for (int index = 0; index < node_count; ++index) {
      addresses.push_back(loopback_subnet() + std::to_string(index + 1));
      nodes_.push_back({fmt::format("n{}", index + 1), addresses.back(), nemesis::Relay::handle_of(index)});
    }
    relay_ = std::make_shared<nemesis::Relay>(addresses);
    return;
  }
  assert(in_own_network());  // never change the network of the machine itself
  try {
    forbid_ipv6_on_new_links();
    // Clients that connect for each request would otherwise run out of ports within a minute.
    std::ofstream("/proc/sys/net/ipv4/tcp_tw_reuse") << "1\n";
    os::Netlink here(NETLINK_ROUTE);
    add_link(here, "ordeal", bridge, harness_address(),
             [](nlmsghdr* request) { mnl_attr_put_strz(request, IFLA_INFO_KIND, "bridge"); });
    here.commit("cannot create the bridge");
    const os::Descriptor home = open_own_namespace();
    for (int number = 1; number <= node_count; ++number) {
      SandboxNode node{.name = fmt::format("n{}", number), .address = fmt::format("10.77.0.{}", number)};
      node.hosts = "/run/hosts-" + node.name;
      node.network_namespace =
          namespaces_.emplace_back(make_node_namespace(node, first_port + number, home.get())).get();
      nodes_.push_back(node);
      ask(simulator::guest::AddHost{node.network_namespace, ntohl(inet_addr(node.address.c_str()))});
      // The other end is up already, so the port forwards packets at once.
      mnl_attr_put_u32(bring_link_up(here, first_port + number), IFLA_MASTER, bridge);
      here.commit(fmt::format("cannot attach {} to the bridge", node.name));
    }
  } catch (const std::system_error& error) {
    const bool lacks_module = error.code().value() == EOPNOTSUPP || error.code().value() == ENODEV;
    throw SandboxError(fmt::format("network: {}", error.what()),
                       lacks_module ? "load the kernel modules: sudo modprobe -a bridge veth"
                                    : "run `ordeal doctor` to test each requirement separately");
  }
  write_names(nodes_);
}

Network::Network(int node_count, const std::map<std::string, std::map<std::string, std::uint16_t>>& loopback_ports)
    : Network(node_count) {
  if (loopback_ports.empty()) return;
  assert(in_own_network());
  std::map<std::uint16_t, std::string> owners;
  for (const SandboxNode& node : nodes_)
    for (const auto& [name, port] : loopback_ports.at(node.name)) owners[port] = node.address;
  if (simulator::guest::is_active) {
    for (const auto& [port, owner] : owners) ask(simulator::guest::SharePort{port, ntohl(inet_addr(owner.c_str()))});
    return;
  }
  const auto configure = [&](const std::string& address) {
    // Both ends size their packets for the loopback device, but the packets must fit through a veth pair.
    constexpr std::uint32_t ethernet_mtu = 1500;
    os::Netlink netlink(NETLINK_ROUTE);
    mnl_attr_put_u32(bring_link_up(netlink, loopback), IFLA_MTU, ethernet_mtu);
    netlink.commit("cannot set the MTU of the loopback device");
    share_loopback(address, owners);
  };
  configure(harness_address());
  for (const SandboxNode& node : nodes_)
    nemesis::in_namespace(node.network_namespace, node.name, [&] { configure(node.address); });
}

int enter_node(const SandboxNode& node) noexcept {
  if (setns(node.network_namespace, CLONE_NEWNET) != 0) return errno;
  if (unshare(CLONE_NEWUTS | CLONE_NEWNS) != 0) return errno;
  if (!node.hosts.empty() && mount(node.hosts.c_str(), "/etc/hosts", nullptr, MS_BIND, nullptr) != 0 && errno != ENOENT)
    return errno;
  return sethostname(node.name.c_str(), node.name.size()) == 0 ? 0 : errno;
}

}  // namespace ordeal::harness
