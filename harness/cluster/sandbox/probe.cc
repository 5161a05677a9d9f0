// The tests of `ordeal doctor`. Version numbers and lists of modules prove nothing; everything is tried, in a child.

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netdb.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <functional>
#include <optional>
#include <system_error>
#include <thread>

#include "harness/cluster/sandbox/init.h"
#include "harness/cluster/sandbox/refusal.h"
#include "harness/cluster/sandbox/sandbox.h"
#include "nemesis/inject/clock/clock_patch.h"
#include "nemesis/inject/disk/disk_filter.h"
#include "nemesis/inject/network/firewall.h"
#include "nemesis/inject/network/node_sockets.h"
#include "nemesis/inject/network/packet_delays.h"
#include "nemesis/inject/process/process_state.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

constexpr std::chrono::seconds probe_timeout{3};  // for a packet between two namespaces of this machine

using ProbeAttempt = std::function<std::string()>;  // returns how it works, or throws

// "+how it works", or "-why it does not" with the hint on a second line.
std::string result_of(const ProbeAttempt& attempt) {
  try {
    return fmt::format("+{}\n", attempt());
  } catch (const SandboxError& error) {
    return fmt::format("-{}\n{}", error.why(), error.cure());
  } catch (const std::exception& error) {  // the messages of the nemesis end with "; " and the hint
    std::string text = fmt::format("-{}", error.what());
    const std::size_t hint = text.rfind("; ");
    return hint == std::string::npos ? text + "\ncheck the kernel log: dmesg" : text.replace(hint, 2, "\n");
  }
}

// Runs the attempt in a child process, which may change its namespaces.
Probe in_child(const std::string& what, const ProbeAttempt& attempt, std::optional<SandboxNetwork> sandbox = {}) {
  try {
    const os::Descriptor result = os::memory_file();
    const auto report = [&](const ProbeAttempt& action) { return result.write_all(result_of(action)) ? 0 : 1; };
    os::Process child = os::Process::fork([&] {
      try {
        return sandbox ? run_in_sandbox([&] { return report(attempt); }, *sandbox) : report(attempt);
      } catch (const SandboxError& error) {
        return report([&]() -> std::string { throw error; });
      }
    });
    const int code = exit_code_of(child.wait());
    const std::string text = result.read_at(0, result.size());
    const std::size_t end = text.rfind('\n');
    if (!text.empty()) return {what, text.front() == '+', text.substr(1, end - 1), text.substr(end + 1)};
    return {what, false, fmt::format("the probe exited with code {} and no result", code),
            "check the kernel log (dmesg); if it shows no cause, report this as a bug in ordeal", /*crashed=*/true};
  } catch (const std::system_error& error) {
    return {what, false, error.what(), "raise `ulimit -u` and `ulimit -n`"};
  }
}

Probe in_sandbox(const std::string& what, const ProbeAttempt& attempt) {
  return in_child(what, attempt, SandboxNetwork::own);
}

bool may_create_namespaces_itself() {
  return os::Process::fork([] { return unshare(CLONE_NEWUTS); }).wait() == 0;
}

// Uses clone, like run_in_sandbox. unshare would refuse a user namespace to a process with threads.
std::string try_namespaces(int kinds, bool user_namespace) {
  const long child = syscall(SYS_clone, SIGCHLD | kinds | (user_namespace ? CLONE_NEWUSER : 0), 0, 0, 0, 0);
  if (child == 0) _exit(0);
  if (child < 0) throw explain({.error = errno, .user_namespace = user_namespace}, read_sysctl);
  waitpid(static_cast<pid_t>(child), nullptr, 0);
  return "can be created";
}

sockaddr_in address_of(const SandboxNode& node) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(7777);
  inet_pton(AF_INET, node.address.c_str(), &address.sin_addr);
  return address;
}

// A UDP socket in the node's namespace. The thread stays there as well, but it belongs to a child that ends soon.
int socket_in(const SandboxNode& node) {
  const int made = enter_node(node) == 0 ? socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0) : -1;
  sockaddr_in address = address_of(node);
  if (made < 0 || bind(made, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0)
    throw SandboxError(fmt::format("cannot open a socket in {}: {}", node.name, std::strerror(errno)),
                       "check the kernel log: dmesg");
  return made;
}

// Two nodes with a working link from n1 to n2.
struct TestLink {
  TestLink() { require_delivery(); }
  void send() const {
    sockaddr_in address = address_of(n2);
    sendto(at_n1, "x", 1, 0, reinterpret_cast<sockaddr*>(&address), sizeof address);
  }
  bool arrives(std::chrono::milliseconds timeout) const {
    char byte = 0;
    return os::await_ready(at_n2, POLLIN, std::chrono::steady_clock::now() + timeout) && recv(at_n2, &byte, 1, 0) == 1;
  }
  void require_delivery() const {
    send();
    if (arrives(probe_timeout)) return;
    throw SandboxError(
        "a test packet between two nodes did not arrive",
        "a firewall may be filtering bridged traffic: sudo sysctl -w net.bridge.bridge-nf-call-iptables=0");
  }

  const Network network{2};
  const SandboxNode &n1 = network.nodes()[0], &n2 = network.nodes()[1];
  const int at_n1 = socket_in(n1), at_n2 = socket_in(n2);
};

std::string try_network() {
  const TestLink link;
  addrinfo *found = nullptr, hints{};
  hints.ai_family = AF_INET;
  if (access("/etc/hosts", F_OK) != 0) return "sent a packet from n1 to n2; without /etc/hosts, they have no names";
  if (getaddrinfo("n2", nullptr, &hints, &found) != 0)
    throw SandboxError("the name n2 does not resolve", "/etc/nsswitch.conf needs a line `hosts: files dns`");
  freeaddrinfo(found);
  return "sent a packet from n1 to n2 over a bridge and two veth pairs";
}

std::string try_firewall() {
  const TestLink link;
  const auto firewall = nemesis::sandbox_firewall(link.n2.network_namespace);
  const nemesis::RuleSet partition{.matches = {{link.n1.address}}};
  firewall->add(partition);
  link.send();
  const auto deadline = std::chrono::steady_clock::now() + probe_timeout;
  while (firewall->dropped(partition)[link.n1.address] == 0)
    if (std::chrono::steady_clock::now() > deadline)
      throw SandboxError("the firewall did not count the dropped test packet",
                         "load the kernel module: sudo modprobe nft_counter");
  if (link.arrives({}))
    throw SandboxError("a test packet got past a firewall rule that drops it", "check the kernel log: dmesg");
  return fmt::format("{} dropped and counted a packet", firewall->name());
}

std::string try_clocks() {
  if (const std::string why = nemesis::why_no_clock_control(); !why.empty()) throw std::runtime_error(why);
  return "skewed the clock of `date` by a week without changing the system clock";
}

std::string try_disk_filter() {
  if (const std::string why = nemesis::why_no_disk_filter(); !why.empty()) throw std::runtime_error(why);
  return "system calls can be intercepted and made to fail (seccomp user notification)";
}

// Stops and resumes a child process, and reads how much processor time it used.
std::string try_starvation() {
  const os::Process child = os::Process::fork(pause);
  const pid_t process = child.pid();
  kill(process, SIGSTOP);
  const auto deadline = std::chrono::steady_clock::now() + probe_timeout;
  while (nemesis::state_of(process) != nemesis::ProcessState::stopped && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  const bool stopped = nemesis::state_of(process) == nemesis::ProcessState::stopped;
  kill(process, SIGCONT);
  const bool resumed = nemesis::state_of(process) == nemesis::ProcessState::running;
  const bool reported = nemesis::cpu_time_of(process).has_value() && nemesis::age_of(process).has_value();
  if (!stopped || !resumed || !reported)
    throw SandboxError("cannot pause and resume a process and read its CPU time", "mount /proc");
  return "paused and resumed a process with SIGSTOP and SIGCONT (needs neither root nor cgroups)";
}

// Delays every packet from n1 to n2. That tests the queue, its rule and the verdict.
std::string try_queue() {
  const TestLink link;
  nemesis::PacketDelays delays;
  const std::uint16_t queue = delays.listen(link.n2.name, link.n2.address, link.n2.network_namespace);
  delays.strike(1, {link.n1.name, link.n2.name, link.n1.address}, {.kind = nemesis::PacketKind::delay});
  nemesis::sandbox_firewall(link.n2.network_namespace)
      ->add({.action = nemesis::RuleSet::Action::impair, .matches = {{link.n1.address}}, .queue = queue});
  link.require_delivery();
  const auto counts = delays.counts(1);
  if (counts.at({link.n1.name, link.n2.name}).delayed != 1)
    throw SandboxError("a test packet bypassed NFQUEUE", "load the kernel module: sudo modprobe xt_NFQUEUE");
  return "NFQUEUE held and released a packet, so packet faults work (netem is not needed)";
}

// A child connects to a port of n2. Only through the relay does that connection come from the address of n1.
std::string try_relay() {
  try_disk_filter();
  const Network network(2);
  const SandboxNode &n1 = network.nodes()[0], &n2 = network.nodes()[1];
  sockaddr_in address = address_of(n2), peer{};
  address.sin_port = 0;
  socklen_t size = sizeof address;
  const os::Descriptor server(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (bind(server.get(), reinterpret_cast<sockaddr*>(&address), size) == 0) listen(server.get(), 1);
  getsockname(server.get(), reinterpret_cast<sockaddr*>(&address), &size);
  nemesis::NodeSockets sockets(*nemesis::Relay::active(), n1.address);
  nemesis::CallListener listener({.socket_call = std::bind_front(&nemesis::NodeSockets::handle, &sockets)});
  const os::Descriptor filter(listener.release_socket());
  const pid_t child = fork();
  if (child == 0) {
    nemesis::install_disk_filter(filter.get());
    _exit(connect(socket(AF_INET, SOCK_STREAM, 0), reinterpret_cast<sockaddr*>(&address), size));
  }
  waitpid(child, nullptr, 0);
  const os::Descriptor accepted(accept4(server.get(), reinterpret_cast<sockaddr*>(&peer), &size, SOCK_CLOEXEC));
  if (peer.sin_addr.s_addr != address_of(n1).sin_addr.s_addr)
    throw SandboxError("a test connection did not pass through the relay",
                       "it needs Linux 5.9 or later, and the system call process_vm_readv");
  return "relayed a TCP connection from n1 to n2";
}

}  // namespace

Probe probe_sandbox() {
  return in_sandbox("sandbox", [] { return std::string("starts and exits cleanly"); });
}

Probe probe_relay() {
  return in_child("relay without namespaces", try_relay, SandboxNetwork::loopback);
}

Probe probe_packets() {
  return in_sandbox("queue of packets in a node", try_queue);
}

std::vector<Probe> probe_machine() {
  const bool user_namespace = !may_create_namespaces_itself();
  std::vector<Probe> probes;
  if (user_namespace)
    probes.push_back(in_child("user namespace", [] { return try_namespaces(0, true); }));
  else
    probes.push_back({"user namespace", true, "not needed: this user can create the other namespaces directly", ""});
  struct Kind {
    const char* what;
    int flag;
  };
  for (const Kind kind : {Kind{"mount namespace", CLONE_NEWNS}, Kind{"PID namespace", CLONE_NEWPID},
                          Kind{"network namespace", CLONE_NEWNET}, Kind{"UTS namespace", CLONE_NEWUTS},
                          Kind{"IPC namespace", CLONE_NEWIPC}})
    probes.push_back(in_child(kind.what, [&] { return try_namespaces(kind.flag, user_namespace); }));
  const bool has_sandbox = probes.emplace_back(probe_sandbox()).works;
  probes.push_back(in_sandbox("network of nodes", try_network));
  probes.push_back(in_sandbox("iptables in a node", try_firewall));
  probes.push_back(in_child("starvation of a node", try_starvation));
  probes.push_back(in_child("faults of clocks", try_clocks));
  probes.push_back(in_child("faults of disks", try_disk_filter));
  probes.push_back(probe_packets());
  if (!has_sandbox) probes.push_back(probe_relay());
  return probes;
}

}  // namespace ordeal::harness
