// The first process of a sandbox. Sets up the namespaces, starts the harness in them, and collects orphaned processes.

#pragma once

#include <signal.h>
#include <sys/types.h>

#include <functional>
#include <string>

#include "harness/cluster/sandbox/sandbox.h"

namespace ordeal::harness {

// What the supervisor passes to init.
struct InitStart {
  int supervisor_lives = -1;  // read end of a pipe whose write end only the supervisor has; EOF: the supervisor is gone
  int report = -1;  // if a step fails, init writes a SandboxRefusal here; it closes this when the harness runs
  SandboxNetwork network = SandboxNetwork::own;
  bool user_namespace = false;  // maps uid and gid to 0
  uid_t uid = 0;
  gid_t gid = 0;
  sigset_t signal_mask{};  // for the harness
};

// SIGINT, SIGTERM and SIGHUP, which are passed on, and SIGCHLD. Supervisor and init block them and wait for them.
sigset_t watched_signals();

// Converts a status of waitpid to an exit code: 128 + n for signal n.
int exit_code_of(int wait_status);

// Never returns, since the sandbox ends with this process. watched_signals() must be blocked.
[[noreturn]] void be_init(const InitStart& start, const std::function<int()>& inside);

// True in the harness and in processes that it forks, if the network is the sandbox's own. Keeps Network from changing
// that of the machine.
bool in_own_network();
// Likewise, in a sandbox without namespaces: the start of its addresses, such as "127.8.31.". Otherwise it is empty.
const std::string& loopback_subnet();

}  // namespace ordeal::harness
