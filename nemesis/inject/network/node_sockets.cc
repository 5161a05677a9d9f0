#include "nemesis/inject/network/node_sockets.h"

#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <tuple>

#include "nemesis/inject/disk/call_memory.h"
#include "nemesis/inject/disk/node_call.h"
#include "nemesis/inject/network/ipv4_packet.h"
#include "nemesis/inject/network/socket_name.h"
#include "os/procfs.h"

namespace ordeal::nemesis {
namespace {

// The argument of bind() or connect(); empty if it cannot be read.
SocketName name_in(const seccomp_notif& call) {
  SocketName given;
  const std::size_t size = std::min<std::size_t>(static_cast<socklen_t>(call.data.args[2]), sizeof(sockaddr_in6));
  return read_memory(static_cast<pid_t>(call.pid), call.data.args[1], given.storage(), size) ? given : SocketName();
}

}  // namespace

NodeSockets::NodeSockets(Relay& relay, const std::string& address)
    : relay_(relay), address_(ipv4_number(address.c_str())) {}

// A copy must not keep the port of a closed socket. The node may have moved the socket to another descriptor.
void NodeSockets::close_unused_copies() {
  std::erase_if(copies_, [](const auto& entry) {
    const Copy& copy = entry.second;
    const auto is_same = [&](int descriptor) {
      return link_target(proc_descriptor(copy.process, descriptor)) == entry.first;
    };
    return !is_same(copy.descriptor) &&
           std::ranges::none_of(os::ids_in("/proc/" + std::to_string(copy.process) + "/fd"), is_same);
  });
}

void NodeSockets::handle(const seccomp_notif& call, const CallListener& listener) {
  close_unused_copies();
  if (call.data.nr == SYS_socket) return create(call, listener);
  const std::string link = proc_descriptor(static_cast<pid_t>(call.pid), low_word(call.data.args[0]));
  const auto copy = copies_.find(link_target(link).value_or(""));
  std::optional<int> error;
  if (copy != copies_.end()) {
    if (call.data.nr != SYS_listen) error = bind_or_connect(call, copy->second.socket.get());
    const bool may_retry = error == ECONNREFUSED || error == ETIMEDOUT;
    if (call.data.nr != SYS_bind && !may_retry) copies_.erase(copy);
  } else if (call.data.nr == SYS_bind && name_in(call).address().value_or(SocketAddress()).port != 0) {
    relay_.may_be_bypassed = true;  // it is no TCP socket
  }
  listener.respond(call.id, error.value_or(0), /*let_through=*/!error);
}

void NodeSockets::create(const seccomp_notif& call, const CallListener& listener) {
  const int family = low_word(call.data.args[0]), type = low_word(call.data.args[1]);
  const bool is_tcp =
      (family == AF_INET || family == AF_INET6) && (type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) == SOCK_STREAM;
  os::Descriptor socket(is_tcp ? ::socket(family, type | SOCK_CLOEXEC, low_word(call.data.args[2])) : -1);
  const pid_t process = is_tcp ? process_of(static_cast<pid_t>(call.pid)) : 0;  // the thread may end first
  const int theirs = socket.is_open() ? listener.return_descriptor(call.id, socket, (type & SOCK_CLOEXEC) != 0) : -1;
  if (theirs < 0) {
    listener.respond(call.id, is_tcp ? errno : 0, /*let_through=*/!is_tcp);
    return;
  }
  const std::string name = link_target(proc_descriptor(::getpid(), socket.get())).value_or("");
  copies_[name] = {std::move(socket), process, theirs};
}

std::optional<int> NodeSockets::bind_or_connect(const seccomp_notif& call, int socket) {
  const SocketName given = name_in(call);
  const std::optional<SocketAddress> address = given.address();
  if (!address) return std::nullopt;
  const bool binds = call.data.nr == SYS_bind;
  const bool is_local = address->ip == INADDR_ANY || address->ip == INADDR_LOOPBACK;
  if (!binds && (is_local || relay_.serves(address->ip))) {  // the kernel would choose the source 127.0.0.1
    const SocketName source({address_, 0}, given.family());
    const int on = 1;
    ::setsockopt(socket, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &on, sizeof on);
    std::ignore = ::bind(socket, source.get(), source.size());  // it may be bound already
  }
  if (!binds && address->ip != address_ && relay_.serves(address->ip))
    return relay_.connect(socket, address_, address->ip, address->port);
  if (!is_local) return std::nullopt;
  const SocketName own({address_, address->port}, given.family());
  if ((binds ? ::bind : ::connect)(socket, own.get(), own.size()) == 0) return 0;
  return errno == EINVAL ? std::nullopt : std::optional(errno);  // such as a socket that is only for IPv6
}

}  // namespace ordeal::nemesis
