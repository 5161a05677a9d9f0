// Receives the intercepted system calls of a process and its descendants (disk_filter.h). The kernel allows a process
// only one listener, so faults of disks, clocks and sockets share it. Owns one thread, which calls the handlers.

#pragma once

#include <linux/seccomp.h>
#include <sys/types.h>

#include <functional>
#include <optional>
#include <thread>

#include "nemesis/inject/disk/call_paths.h"
#include "os/descriptor.h"
#include "simulator/guest/guest.h"

namespace ordeal::nemesis {

class CallListener {
 public:
  // Only the calls that have a handler are intercepted.
  struct Handlers {
    std::function<void(const seccomp_notif&)> disk_call{};  // must call respond(), now or later
    std::function<void(pid_t thread)> before_exec{};        // execve continues when this returns
    // Sees each call before `disk_call` does. Without that handler, it sees only renames and opens for writing.
    std::function<void(pid_t thread, const seccomp_data&)> observe{};
    std::function<void(const OpenedFile&)> before_open{};                          // only with `observe`
    std::function<void(const seccomp_notif&, const CallListener&)> socket_call{};  // must respond
    bool with_reads = false;                                                       // only with `disk_call`
  };

  explicit CallListener(Handlers handlers);  // throws std::runtime_error
  ~CallListener() { stop(); }

  // The socket for install_disk_filter(). The caller closes it once the child runs.
  int release_socket() { return child_socket_.release(); }
  // Any thread, also after stop(). False: errno has the reason; ENOENT if the caller was killed or interrupted.
  bool respond(std::uint64_t call, int error, bool let_through) const;
  // Responds with a copy of the descriptor. Returns the caller's number for it; -1: errno has the reason.
  int return_descriptor(std::uint64_t call, const os::Descriptor& descriptor, bool closes_on_exec) const;
  void stop();

 private:
  bool await_input(int descriptor) const;
  void receive();
  void receive_simulated();
  void handle(const seccomp_notif& call) const;

  const Handlers handlers_;
  os::Descriptor socket_, child_socket_, listener_;
  std::optional<simulator::guest::Channel> channel_;  // replaces listener_ in a simulation
  os::Wakeup stop_;
  std::thread thread_;
};

}  // namespace ordeal::nemesis
