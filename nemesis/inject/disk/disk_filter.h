// Lets another process see every system call by which this process, or any that it starts, would change a disk. Uses
// seccomp's user notification: no root, no mount, any program. Other system calls cost nothing.
//
// watched_calls.h lists these calls, and others that such a process is refused, so that it uses alternatives.

#pragma once

#include <cstdint>
#include <string>

namespace ordeal::nemesis {

struct FilterScope {
  bool disk = true;
  bool exec = false;   // without `disk`, a failure to install the filter is ignored: clock faults report what they miss
  bool reads = false;  // only with `disk`
  bool opens = false;  // all opens, executions and renames; alone, it is ignored before Linux 5.19
  bool sockets = false;      // the calls that create, bind and connect sockets (network/node_sockets.h)
  std::int64_t channel = 0;  // in a simulation, where the calls go
};

// Must be called in a child between fork and exec; async-signal-safe. Sends the listener's descriptor through `socket`.
// A FilterScope that waits in the socket overrides the default. Returns 0, or the errno of what failed.
int install_disk_filter(int socket) noexcept;

// Receives the descriptor; -1: the other end was closed without sending one. Blocks.
int receive_listener(int socket) noexcept;

// Tries it out in a child process. Empty: it works; otherwise the reason, followed by "; " and the cure.
std::string why_no_disk_filter();

}  // namespace ordeal::nemesis
