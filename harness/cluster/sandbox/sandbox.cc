#include "harness/cluster/sandbox/sandbox.h"

#include <sched.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cassert>
#include <cerrno>
#include <cstdio>

#include "harness/cluster/sandbox/init.h"
#include "harness/cluster/sandbox/refusal.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

// While this object exists, the watched signals are blocked and wait for sigwait. Children can be waited for even if
// the caller ignores SIGCHLD, as some launchers do.
class SignalScope {
 public:
  SignalScope() {
    struct sigaction standard{};
    standard.sa_handler = SIG_DFL;
    sigaction(SIGCHLD, &standard, &child_action_);
    const sigset_t watched = watched_signals();
    sigprocmask(SIG_BLOCK, &watched, &mask_);
  }
  ~SignalScope() {
    sigprocmask(SIG_SETMASK, &mask_, nullptr);
    sigaction(SIGCHLD, &child_action_, nullptr);
  }
  SignalScope(const SignalScope&) = delete;
  SignalScope& operator=(const SignalScope&) = delete;
  const sigset_t& mask_before() const { return mask_; }

 private:
  sigset_t mask_{};
  struct sigaction child_action_{};
};

bool is_ignored(int signal_number) {
  struct sigaction action{};
  return sigaction(signal_number, nullptr, &action) == 0 && action.sa_handler == SIG_IGN;
}

bool is_handled(int signal_number) {
  struct sigaction action{};
  return sigaction(signal_number, nullptr, &action) == 0 && action.sa_handler != SIG_IGN &&
         action.sa_handler != SIG_DFL;
}

// Forks into new namespaces. unshare() would change the supervisor as well. The C library does not notice this fork,
// and believes that init has the supervisor's thread id. Init does nothing that depends on it, and the harness is
// created by a real fork().
pid_t clone_into(unsigned long namespaces) {
  return static_cast<pid_t>(syscall(SYS_clone, namespaces | SIGCHLD, 0, 0, 0, 0));
}

// Root needs no user namespace. Anybody else gets root's capabilities inside of one.
pid_t clone_init(bool& user_namespace, SandboxNetwork network) {
  const unsigned long namespaces =
      CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWUTS | CLONE_NEWIPC | (network == SandboxNetwork::own ? CLONE_NEWNET : 0);
  user_namespace = false;
  if (network == SandboxNetwork::loopback) return clone_into(0);
  pid_t init = clone_into(namespaces);
  if (init < 0 && errno == EPERM) {
    user_namespace = true;
    init = clone_into(namespaces | CLONE_NEWUSER);
  }
  return init;
}

// Code that goes on after the sandbox must know of an interrupt. So its handlers get the signals that were passed on.
void tell_handlers(const sigset_t& passed_on) {
  for (const int signal_number : {SIGINT, SIGTERM, SIGHUP}) {
    if (sigismember(&passed_on, signal_number) == 1 && is_handled(signal_number)) raise(signal_number);
  }
}

int supervise(pid_t init) {
  const sigset_t watched = watched_signals();
  sigset_t passed_on;
  sigemptyset(&passed_on);
  for (;;) {
    int signal_number = 0, status = 0;
    sigwait(&watched, &signal_number);
    if (signal_number == SIGCHLD) {
      if (waitpid(init, &status, WNOHANG) != init) continue;
      tell_handlers(passed_on);  // called once SignalScope has unblocked the signals
      return exit_code_of(status);
    } else if (!is_ignored(signal_number)) {
      kill(init, signal_number);
      sigaddset(&passed_on, signal_number);
    }
  }
}

// Returns when the harness runs, or throws what stopped init before that.
void await_set_up(pid_t init, const os::Descriptor& report) {
  SandboxRefusal refusal;
  const ssize_t length = report.read_some({reinterpret_cast<char*>(&refusal), sizeof refusal});
  if (length != sizeof refusal) return;  // EOF: the harness runs, or init was killed, which supervise() will notice
  while (waitpid(init, nullptr, 0) < 0) assert(errno == EINTR);
  throw explain(refusal, read_sysctl);
}

}  // namespace

int run_in_sandbox(const std::function<int()>& inside, SandboxNetwork network) {
  os::Pipe supervisor_lives, report;
  const SignalScope signals;
  std::fflush(nullptr);  // otherwise the harness would write buffered output a second time
  InitStart start{.supervisor_lives = supervisor_lives.read_end.get(),
                  .report = report.write_end.get(),
                  .network = network,
                  .uid = geteuid(),
                  .gid = getegid(),
                  .signal_mask = signals.mask_before()};
  const pid_t init = clone_init(start.user_namespace, network);
  if (init == 0) {
    supervisor_lives.write_end.close();
    report.read_end.close();
    be_init(start, inside);
  }
  if (init < 0) throw explain({.error = errno, .user_namespace = start.user_namespace}, read_sysctl);
  report.write_end.close();
  await_set_up(init, report.read_end);
  return supervise(init);
}

}  // namespace ordeal::harness
