// Gives a node without a network namespace its own address, and leads its connections to other nodes through the Relay.
// One object serves one life of a node, on the thread of its CallListener.
//
//   socket(AF_INET, SOCK_STREAM)   is created here, and passed to the node
//   bind(0.0.0.0:8100)             binds the node's own address instead, as does 127.0.0.1
//   connect(n2:7100)               connects to the relay instead
//
// Creating the socket is how this process gets a copy of it, because Docker's default profile denies pidfd_getfd. The
// copy is closed once the socket listens or connects, or when the node has closed its own.

#pragma once

#include <map>
#include <string>

#include "nemesis/inject/disk/call_listener.h"
#include "nemesis/inject/network/relay.h"

namespace ordeal::nemesis {

class NodeSockets {
 public:
  NodeSockets(Relay& relay, const std::string& address);

  void handle(const seccomp_notif& call, const CallListener& listener);  // responds to the call

 private:
  struct Copy {
    os::Descriptor socket;
    pid_t process = 0;
    int descriptor = -1;  // in that process
  };
  void close_unused_copies();
  void create(const seccomp_notif& call, const CallListener& listener);
  std::optional<int> bind_or_connect(const seccomp_notif& call, int socket);  // an errno; nullopt: the kernel does it

  Relay& relay_;
  const std::uint32_t address_;
  std::map<std::string, Copy> copies_;  // by name, such as "socket:[4711]"
};

}  // namespace ordeal::nemesis
