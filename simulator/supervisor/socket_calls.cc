// The calls that set up TCP sockets (socket.h). Unix and netlink sockets are left to the kernel. As in real time,
// IPv6 sockets reach only ::1 and mapped IPv4 addresses.

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {
namespace {

constexpr Word socket_flags = SOCK_NONBLOCK | SOCK_CLOEXEC;

struct SocketCall {
  Machine& machine;
  Thread& thread;
  os::Descriptor file = thread.process.duplicate(thread.int_argument(0));
  std::shared_ptr<Socket> socket = machine.sockets.find(file);

  bool is_blocking() const { return (::fcntl(file.get(), F_GETFL) & O_NONBLOCK) == 0; }

  std::optional<Address> address() const { return read_address(thread, thread.argument(1)); }

  void report_address(Address address) const {
    if (thread.argument(1) == 0) return;
    const std::string name = socket_name(address, socket->family);
    thread.write_bytes(thread.argument(1), name.substr(0, thread.read<socklen_t>(thread.argument(2))));
    thread.write(thread.argument(2), static_cast<socklen_t>(name.size()));
  }

  Outcome wait_for(std::uint32_t events, int error_at_timeout) {
    OpenCall& call = *thread.call;
    if (!is_blocking() || has_timed_out(machine, thread)) return -error_at_timeout;
    if (!call.has_waited) {
      call.deadline = machine.sockets.deadline(file, events == EPOLLIN ? SO_RCVTIMEO : SO_SNDTIMEO, machine.now());
      call.watches.emplace_back(machine.poller, std::move(file), events,
                                [&all = machine, &waiter = thread](std::uint32_t) { all.wake(waiter); });
    }
    return Outcome::wait(call.deadline, Outcome::OnSignal::restart);
  }
};

template <Outcome (*Handler)(SocketCall&, Socket&), CallHandler Otherwise = always_pass>
Outcome on_tcp_socket(Machine& machine, Thread& thread) {
  SocketCall call{machine, thread};
  return call.socket ? Handler(call, *call.socket) : Otherwise(machine, thread);
}

bool is_loopback(Ip ip) {
  return ip >> 24 == IN_LOOPBACKNET;
}

Ip source_address(Ip dialed, Ip host) {
  return dialed == ipv6_loopback ? dialed : is_loopback(dialed) ? INADDR_LOOPBACK : host;
}

Outcome socket_call(Machine& machine, Thread& thread) {
  const int domain = thread.int_argument(0), protocol = thread.int_argument(2);
  if ((domain != AF_INET && domain != AF_INET6) ||
      (static_cast<unsigned>(thread.argument(1)) & ~socket_flags) != SOCK_STREAM)
    return Outcome::pass();
  if (protocol != 0 && protocol != IPPROTO_TCP) return -EPROTONOSUPPORT;
  const auto [descriptor, socket] = machine.sockets.create(machine, thread, thread.argument(1) & socket_flags);
  if (socket) socket->family = domain;
  return descriptor;
}

Outcome bind_call(Machine& machine, Thread& thread) {
  machine.poller.dispatch();  // the thread may just have closed a socket on the same port
  const SocketCall call{machine, thread};
  std::optional<Address> address = call.address();
  if (!call.socket) return bind_datagram_socket(machine, thread);
  const Ip host = call.socket->host.address;
  if (!address) return -EAFNOSUPPORT;
  if (call.socket->local.port != 0) return -EINVAL;
  if (address->ip != INADDR_ANY && address->ip != host && !is_loopback(address->ip)) return -EADDRNOTAVAIL;
  if (address->ip == INADDR_ANY && call.socket->has_option(IPPROTO_IPV6, IPV6_V6ONLY)) address->ip = ipv6_loopback;
  if (machine.sockets.is_in_use(*call.socket, *address)) return -EADDRINUSE;
  call.socket->local = {address->ip, address->port != 0 ? address->port : machine.tcp.unused_port(host)};
  return 0;
}

Outcome listen_call(SocketCall& call, Socket& socket) {
  if (socket.is_listening()) return 0;
  if (socket.connection() != nullptr) return -EINVAL;
  if (socket.local.port == 0) socket.local.port = call.machine.tcp.unused_port(socket.host.address);
  call.machine.poller.dispatch();  // as for bind()
  if (call.machine.sockets.is_in_use(socket, socket.local)) return -EADDRINUSE;
  socket.listen(call.file);
  return 0;
}

Outcome accept_call(SocketCall& call, Socket& listener) {
  if (!listener.is_listening()) return -EINVAL;
  const std::shared_ptr<Connection> connection = listener.next_accepted();
  if (!connection) return call.wait_for(EPOLLIN, EAGAIN);
  const Word flags = call.thread.number() == SYS_accept4 ? call.thread.argument(3) & socket_flags : 0;
  const auto [descriptor, socket] = call.machine.sockets.create(call.machine, call.thread, flags);
  if (!socket) return descriptor;
  listener.pop_accepted(call.file);
  socket->local = {connection->dialed, connection->local.port};
  socket->peer = {source_address(connection->dialed, connection->remote.ip), connection->remote.port};
  socket->inherit_options(listener);
  socket->has_reported_connect = true;
  socket->attach(connection);
  call.report_address(socket->peer);
  return descriptor;
}

// Returns 0 or an errno.
int start_connecting(SocketCall& call, Socket& socket) {
  Machine& machine = call.machine;
  const std::optional<Address> given = call.address();
  if (!given) return EAFNOSUPPORT;
  const Ip dialed = given->ip == INADDR_ANY ? INADDR_LOOPBACK : given->ip, own = socket.host.address;
  const std::optional<Ip> target = route(machine, own, {dialed, given->port});
  if (!target) return ENETUNREACH;
  const std::uint16_t port = socket.local.port != 0 ? socket.local.port : machine.tcp.unused_port(own);
  const auto connection = port == 0 ? nullptr : machine.tcp.connect({own, port}, {*target, given->port}, dialed);
  if (!connection) return EADDRNOTAVAIL;
  socket.local = {source_address(dialed, own), port};
  socket.peer = {dialed, given->port};
  socket.connect(connection, call.file, call.is_blocking());
  return 0;
}

Outcome connect_call(SocketCall& call, Socket& socket) {
  if (socket.is_listening()) return -EISCONN;
  const bool is_first = socket.connection() == nullptr;
  if (const int error = is_first ? start_connecting(call, socket) : 0) return -error;
  if (socket.connection()->state() == Connection::State::connecting)
    return call.wait_for(EPOLLOUT, is_first || call.is_blocking() ? EINPROGRESS : EALREADY);
  if (socket.connection()->error() != ECONNREFUSED)
    return std::exchange(socket.has_reported_connect, true) ? -EISCONN : 0;
  if (call.thread.call->has_waited) socket.detach();
  return -ECONNREFUSED;
}

Outcome shutdown_call(SocketCall& call, Socket& socket) {
  if (socket.connection() == nullptr && !socket.is_listening()) return -ENOTCONN;
  if (static_cast<unsigned>(call.thread.argument(1)) > SHUT_RDWR) return -EINVAL;
  return socket.shut_down(call.thread.int_argument(1)) ? Outcome::pass() : 0;
}

Outcome getsockname_call(SocketCall& call, Socket& socket) {
  call.report_address(socket.local);
  return 0;
}

Outcome getpeername_call(SocketCall& call, Socket& socket) {
  const Connection* const connection = socket.connection();
  if (connection == nullptr || connection->state() == Connection::State::connecting || connection->error() != 0)
    return -ENOTCONN;
  call.report_address(socket.peer);
  return 0;
}

// Apart from timeouts and SO_LINGER, options are only remembered.
Outcome setsockopt_call(Machine& machine, Thread& thread) {
  const SocketCall call{machine, thread};
  const int level = thread.int_argument(1), name = thread.int_argument(2);
  const bool is_timeout = level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO);
  if (is_timeout) machine.sockets.set_timeout(call.file, name, to_time(thread.read<timeval>(thread.argument(3))));
  if (!call.socket) return is_timeout ? 0 : Outcome::pass();
  if (level == IPPROTO_IPV6 && call.socket->family != AF_INET6) return -ENOPROTOOPT;
  if (level == SOL_SOCKET && name == SO_LINGER) {
    const auto [is_on, seconds] = thread.read<linger>(thread.argument(3));
    call.socket->resets_on_close = is_on != 0 && seconds == 0;
  }
  const auto value =
      thread.read_array<char>(thread.argument(3), std::min(static_cast<unsigned>(thread.argument(4)), 256U));
  call.socket->options[{level, name}].assign(value.begin(), value.end());
  return 0;
}

// nullopt: the Unix socket has the right value.
std::optional<int> default_option(const Socket& socket, int level, int name) {
  if (level != SOL_SOCKET) return level == IPPROTO_TCP && name == TCP_MAXSEG ? 1448 : 0;
  if (name == SO_DOMAIN) return socket.family;
  if (name == SO_PROTOCOL) return IPPROTO_TCP;
  if (name == SO_ACCEPTCONN) return socket.is_listening();
  if (name == SO_ERROR && socket.connection() != nullptr && socket.connection()->error() == ECONNREFUSED)
    return ECONNREFUSED;
  return std::nullopt;
}

Outcome getsockopt_call(SocketCall& call, Socket& socket) {
  const Thread& thread = call.thread;
  const int level = thread.int_argument(1), name = thread.int_argument(2);
  std::string value;
  if (socket.options.contains({level, name})) {
    value = socket.options.at({level, name});
  } else if (level == IPPROTO_TCP && name == TCP_INFO) {
    value.resize(sizeof(tcp_info));
    value[0] = socket.connection() != nullptr && socket.connection()->state() == Connection::State::open
                   ? TCP_ESTABLISHED
                   : TCP_CLOSE;
  } else if (const std::optional<int> number = default_option(socket, level, name)) {
    value.assign(reinterpret_cast<const char*>(&*number), sizeof *number);
  } else {
    return Outcome::pass();
  }
  value.resize(std::min<std::size_t>(value.size(), thread.read<socklen_t>(thread.argument(4))));
  thread.write_bytes(thread.argument(3), value);
  thread.write(thread.argument(4), static_cast<socklen_t>(value.size()));
  return 0;
}

}  // namespace

std::optional<Address> read_address(const Thread& thread, Word name) {
  const auto family = thread.read<sa_family_t>(name);
  if (family == AF_INET6) {
    constexpr Ip unreachable = 0xf000'0001;
    const auto given = thread.read<sockaddr_in6>(name);
    const in6_addr& ip = given.sin6_addr;
    if (IN6_IS_ADDR_V4MAPPED(&ip) || IN6_IS_ADDR_UNSPECIFIED(&ip))
      return Address{ntohl(ip.s6_addr32[3]), ntohs(given.sin6_port)};
    return Address{IN6_IS_ADDR_LOOPBACK(&ip) ? ipv6_loopback : unreachable, ntohs(given.sin6_port)};
  }
  if (family != AF_INET) return std::nullopt;
  const auto given = thread.read<sockaddr_in>(name);
  return Address{ntohl(given.sin_addr.s_addr), ntohs(given.sin_port)};
}

std::string socket_name(Address address, int family) {
  const auto bytes = [](const auto& name) { return std::string(reinterpret_cast<const char*>(&name), sizeof name); };
  if (family == AF_INET) return bytes(sockaddr_in{AF_INET, htons(address.port), {htonl(address.ip)}, {}});
  in6_addr ip = address.ip == ipv6_loopback ? in6addr_loopback : in6addr_any;
  if (address.ip != INADDR_ANY && address.ip != ipv6_loopback) {
    ip.s6_addr16[5] = 0xffff;
    ip.s6_addr32[3] = htonl(address.ip);
  }
  return bytes(sockaddr_in6{AF_INET6, htons(address.port), 0, ip, 0});
}

std::optional<Ip> route(const Machine& machine, Ip from, Address to) {
  const auto& owners = machine.sockets.loopback_owners;
  if (is_loopback(to.ip)) return owners.contains(to.port) ? owners.at(to.port) : from;
  return std::ranges::count(machine.hosts, to.ip, &Host::address) > 0 ? std::optional(to.ip) : std::nullopt;
}

CallRules socket_calls() {
  return {{SYS_socket, socket_call},
          {SYS_bind, bind_call},
          {SYS_listen, on_tcp_socket<listen_call>},
          {SYS_accept, on_tcp_socket<accept_call>},
          {SYS_accept4, on_tcp_socket<accept_call>},
          {SYS_connect, on_tcp_socket<connect_call, connect_datagram_socket>},
          {SYS_shutdown, on_tcp_socket<shutdown_call>},
          {SYS_getsockname, on_tcp_socket<getsockname_call>},
          {SYS_getpeername, on_tcp_socket<getpeername_call>},
          {SYS_setsockopt, setsockopt_call},
          {SYS_getsockopt, on_tcp_socket<getsockopt_call>}};
}

}  // namespace ordeal::simulator
