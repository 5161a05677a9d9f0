// The bridge is in the namespace of the harness, so that clients can reach every node. Each node has a veth pair: one
// end is called "to-n1" and is a port of the bridge, the other end is eth0 in the node's namespace.
//
// A network namespace belongs to a thread. So to create one, this thread unshares, configures the new namespace, keeps
// its file descriptor, and returns to the old one.

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include <cassert>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "harness/history/descriptor.h"
#include "harness/sandbox/init.h"
#include "harness/sandbox/netlink.h"
#include "harness/sandbox/sandbox.h"

namespace ordeal::harness {
namespace {

constexpr int loopback = 1;       // the kernel's index for lo in every namespace
constexpr int eth0 = 2;           // our index in a node's namespace
constexpr int bridge = 2;         // our index in the harness' namespace
constexpr int first_port = 1000;  // index of the bridge's ports: node 1 has 1001
constexpr int most_nodes = 250;   // a /24 network has 254 addresses
constexpr std::uint8_t prefix = 24;

// With link-local IPv6 addresses, nodes could bypass a partition of IPv4. A kernel without IPv6 has no such file.
void forbid_ipv6_on_new_links() {
  std::ofstream("/proc/sys/net/ipv6/conf/default/disable_ipv6") << "1\n";
}

int open_own_namespace() {
  const int own = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
  if (own < 0)
    throw SandboxError(fmt::format("network: cannot open the network namespace: {}", std::strerror(errno)),
                       "raise the open file limit: ulimit -n 4096");
  return own;
}

// Puts the thread into a new namespace, and always returns it to the old one.
class InNewNamespace {
 public:
  explicit InNewNamespace(int home) : home_(home) {
    if (unshare(CLONE_NEWNET) != 0)
      throw SandboxError(fmt::format("network: cannot create a network namespace: {}", std::strerror(errno)),
                         "raise the limit: sudo sysctl -w user.max_net_namespaces=15000");
  }
  ~InNewNamespace() {
    const int returned = setns(home_, CLONE_NEWNET);
    assert(returned == 0);  // in the wrong namespace, everything that follows would be wrong
  }
  InNewNamespace(const InNewNamespace&) = delete;
  InNewNamespace& operator=(const InNewNamespace&) = delete;

 private:
  int home_;
};

// Writes to the existing file, since it is mounted over /etc/hosts, and a new file would not be.
void write_names(const std::vector<SandboxNode>& nodes) {
  std::ofstream hosts("/run/hosts", std::ios::app);
  for (const SandboxNode& node : nodes) hosts << node.address << ' ' << node.name << '\n';
  if (!hosts.flush()) throw SandboxError("network: cannot write /run/hosts", "free some memory (/run is a tmpfs)");
  for (const SandboxNode& node : nodes) std::filesystem::copy_file("/run/hosts", node.hosts);
}

}  // namespace

std::string Network::harness_address() {
  return "10.77.0.254";
}

Network::Network(int node_count) {
  assert(in_own_network());  // never change the network of the machine itself
  assert(node_count >= 1 && node_count <= most_nodes);
  try {
    forbid_ipv6_on_new_links();
    Netlink here;
    here.add_bridge("ordeal", bridge);
    here.add_address(bridge, harness_address(), prefix);
    here.set_up(bridge);
    here.commit();
    const OwnedDescriptor home(open_own_namespace());
    for (int number = 1; number <= node_count; ++number) {
      add_node(number, home.get());
      here.plug_into(first_port + number, bridge);  // after its other end is up, so that it forwards packets at once
      here.commit();
    }
    write_names(nodes_);
  } catch (...) {
    close_namespaces();
    throw;
  }
}

void Network::add_node(int number, int harness_namespace) {
  SandboxNode node{.name = fmt::format("n{}", number), .address = fmt::format("10.77.0.{}", number)};
  node.hosts = "/run/hosts-" + node.name;
  const InNewNamespace inside(harness_namespace);
  node.network_namespace = open_own_namespace();
  nodes_.push_back(node);
  forbid_ipv6_on_new_links();
  Netlink in_node;
  in_node.add_veth("eth0", eth0, "to-" + node.name, first_port + number, harness_namespace);
  in_node.set_up(loopback);
  in_node.add_address(eth0, node.address, prefix);
  in_node.set_up(eth0);
  in_node.commit();
}

Network::~Network() {
  close_namespaces();
}

void Network::close_namespaces() noexcept {
  for (const SandboxNode& node : nodes_) close(node.network_namespace);
}

int enter_node(const SandboxNode& node) noexcept {
  if (setns(node.network_namespace, CLONE_NEWNET) != 0) return errno;
  if (unshare(CLONE_NEWUTS | CLONE_NEWNS) != 0) return errno;
  if (!node.hosts.empty() && mount(node.hosts.c_str(), "/etc/hosts", nullptr, MS_BIND, nullptr) != 0) return errno;
  return sethostname(node.name.c_str(), node.name.size()) == 0 ? 0 : errno;
}

}  // namespace ordeal::harness
