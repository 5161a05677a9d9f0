// UDP has no timers, so programs keep their real sockets. The supervisor takes each datagram for another host from the
// call that sends it, carries it through the simulated network, and hands it to the receiver's kernel on a raw socket.

#include <netinet/in.h>
#include <netinet/ip.h>
#include <sys/socket.h>

#include <climits>
#include <system_error>

#include <linux/sockios.h>
#include <netinet/udp.h>
#include <sys/ioctl.h>
#include "nemesis/inject/network/namespace_visit.h"
#include "simulator/supervisor/calls.h"
#include "simulator/supervisor/packets.h"

namespace ordeal::simulator {
namespace {

constexpr int marker_protocol = 253;  // reserved for experiments

int socket_option(const os::Descriptor& socket, int name) {
  int value = -1;
  socklen_t size = sizeof value;
  ::getsockopt(socket.get(), SOL_SOCKET, name, &value, &size);
  return value;
}

// nullopt: it is no UDP socket. The port is 0 until it is bound.
std::optional<std::uint16_t> udp_port(const os::Descriptor& socket) {
  if (socket_option(socket, SO_PROTOCOL) != IPPROTO_UDP) return std::nullopt;
  sockaddr_in name{};  // IPv6 has the port at the same place
  socklen_t size = sizeof name;
  ::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&name), &size);
  return ntohs(name.sin_port);
}

// The kernel would choose a random port. Returns the port, or -errno.
int bind_next_port(Machine& machine, const Thread& thread, const os::Descriptor& socket, Ip ip) {
  for (int attempts = 1000; attempts > 0; --attempts) {
    const std::uint16_t port = machine.tcp.unused_port(thread.process.host->address);
    const std::string name = socket_name({ip, port}, socket_option(socket, SO_DOMAIN));
    if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(name.data()), static_cast<socklen_t>(name.size())) == 0)
      return port;
    if (errno != EADDRINUSE) break;
  }
  return -errno;
}

// Also binds the socket. nullopt: the kernel can do the rest.
std::optional<Segment> header_for_other_host(Machine& machine, const Thread& thread, Word name) {
  const std::optional<Address> to = name == 0 ? std::nullopt : read_address(thread, name);
  if (!to) return std::nullopt;
  const os::Descriptor socket = thread.process.duplicate(thread.int_argument(0));
  const std::optional<std::uint16_t> bound = udp_port(socket);
  if (!bound) return std::nullopt;
  const int port = *bound != 0 ? *bound : bind_next_port(machine, thread, socket, INADDR_ANY);
  const Ip own = thread.process.host->address;
  if (IN_MULTICAST(to->ip) || to->ip == INADDR_BROADCAST || to->ip == (own | 0xff))
    machine.unsupported(thread, "called " + call_name(thread.number()) + " for a broadcast or multicast address");
  const std::optional<Ip> host = route(machine, own, *to);
  if (port < 0 || !host || host == own) return std::nullopt;
  return Segment{
      .from = {own, static_cast<std::uint16_t>(port)}, .to = {*host, to->port}, .dialed = to->ip, .is_datagram = true};
}

Outcome send_datagram(Machine& machine, const Thread& thread, Segment datagram, const std::vector<iovec>& buffers) {
  constexpr std::size_t max_bytes = 65507;
  std::string bytes;
  for (const auto& [base, size] : buffers) {
    if (size > max_bytes - bytes.size()) return -EMSGSIZE;
    bytes.resize(bytes.size() + size);
    thread.read(reinterpret_cast<Word>(base), &bytes[bytes.size() - size], size);
  }
  machine.record(*thread.process.host, datagram.to.port, TraceEvent::message, std::hash<std::string>()(bytes));
  datagram.payload = std::make_shared<const std::string>(bytes);
  machine.network.send(datagram);
  return std::ssize(bytes);
}

Outcome sendto_call(Machine& machine, Thread& thread) {
  const std::optional<Segment> header = header_for_other_host(machine, thread, thread.argument(4));
  if (!header) return Outcome::pass();
  return send_datagram(machine, thread, *header, {{reinterpret_cast<void*>(thread.argument(1)), thread.argument(2)}});
}

// sendmmsg() may send fewer messages than it was given.
Outcome sendmsg_call(Machine& machine, Thread& thread) {
  const bool has_many = thread.number() == SYS_sendmmsg;
  if (has_many && thread.int_argument(2) == 0) return 0;
  const auto message = thread.read<msghdr>(thread.argument(1));
  const auto header = header_for_other_host(machine, thread, reinterpret_cast<Word>(message.msg_name));
  if (!header || message.msg_iovlen > IOV_MAX) return Outcome::pass();
  const Outcome sent = send_datagram(
      machine, thread, *header, thread.read_array<iovec>(reinterpret_cast<Word>(message.msg_iov), message.msg_iovlen));
  if (!has_many || sent.result < 0) return sent;
  thread.write(thread.argument(1) + offsetof(mmsghdr, msg_len), static_cast<unsigned>(sent.result));
  return 1;
}

}  // namespace

Outcome bind_datagram_socket(Machine& machine, Thread& thread) {
  const os::Descriptor socket = thread.process.duplicate(thread.int_argument(0));
  const std::optional<Address> wanted = read_address(thread, thread.argument(1));
  if (!wanted || wanted->port != 0 || !udp_port(socket)) return Outcome::pass();
  return std::min(0, bind_next_port(machine, thread, socket, wanted->ip));
}

// Its writes would be native, and no fault would reach them. Resolvers connect only to learn a route, so the
// socket is corked, which holds back any data until reject_connected_datagrams() finds it.
Outcome connect_datagram_socket(Machine& machine, Thread& thread) {
  constexpr std::uint16_t dns_port = 53;
  const std::optional<Segment> header = header_for_other_host(machine, thread, thread.argument(1));
  if (!header || header->to.port <= dns_port) return Outcome::pass();
  const int descriptor = thread.int_argument(0), on = 1;
  const os::Descriptor& socket = thread.process.connected_datagrams[descriptor] = thread.process.duplicate(descriptor);
  ::setsockopt(socket.get(), IPPROTO_UDP, UDP_CORK, &on, sizeof on);
  return Outcome::pass();
}

void reject_connected_datagrams(Machine& machine, const Thread& thread) {
  for (const auto& [descriptor, socket] : thread.process.connected_datagrams) {
    if (int bytes = 0; ::ioctl(socket.get(), SIOCOUTQ, &bytes) == 0 && bytes > 0)
      machine.unsupported(thread, "sent data on a connected UDP socket");
  }
}

void deliver_datagram(Machine& machine, Segment datagram) {
  Host& host = *std::ranges::find(machine.hosts, datagram.to.ip, &Host::address);
  if (!host.raw_socket.is_open()) {
    const auto open = [] { return ::socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, marker_protocol); };
    const os::Descriptor space = machine.processes.at(machine.harness)->duplicate(host.handle);
    host.raw_socket =
        os::Descriptor(space.is_open() ? nemesis::in_namespace(space.get(), host_name(host.number), open) : open());
    if (const int on = 1; ::setsockopt(host.raw_socket.get(), IPPROTO_IP, IP_HDRINCL, &on, sizeof on) != 0)
      throw std::system_error(errno, std::generic_category(), "the simulator cannot deliver UDP");
  }
  if (datagram.dialed != host.address) datagram.from.ip = datagram.to.ip = datagram.dialed;  // a shared loopback
  std::vector<std::uint8_t> packet = packet_of(datagram);
  const auto send = [&, name = socket_name(datagram.to)] {
    return ::sendto(host.raw_socket.get(), packet.data(), packet.size(), 0,
                    reinterpret_cast<const sockaddr*>(name.data()), sizeof(sockaddr_in)) > 0;
  };
  send();
  // A busy kernel may defer the delivery. It is complete when a marker has come back that was sent after it.
  packet.resize(sizeof(iphdr));
  packet[offsetof(iphdr, protocol)] = marker_protocol;
  if (!send()) return;
  for (int ticks = 0; ticks < 1000 && ::recv(host.raw_socket.get(), packet.data(), packet.size(), 0) < 0;) ++ticks;
}

CallRules datagram_calls() {
  using enum CallRule::Kind;
  return {{SYS_sendto, sendto_call, silent_for_targets, {5, ~0U}},
          {SYS_sendmsg, sendmsg_call, silent_for_targets},
          {SYS_sendmmsg, sendmsg_call, silent_for_targets}};
}

}  // namespace ordeal::simulator
