#include "harness/cluster/sandbox/init.h"

#include <fcntl.h>
#include <net/if.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <string>

#include "harness/cluster/sandbox/refusal.h"
#include "os/descriptor.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

bool own_network = false;

// Thrown when a step of the setup fails. Never leaves init.
struct StepFailed {
  SandboxStep step;
  int error;
};

void check(bool done, SandboxStep step) {
  if (!done) throw StepFailed{step, errno};
}

bool write_text(const char* path, const std::string& text, int flags = 0) {
  const os::Descriptor file(open(path, O_WRONLY | O_CLOEXEC | flags, 0644));
  return file.is_open() && file.write_all(text);
}

void map_user(const InitStart& start) {
  // An unprivileged user may map its own group only after giving up setgroups(2).
  check(write_text("/proc/self/setgroups", "deny"), SandboxStep::map_user);
  check(write_text("/proc/self/uid_map", "0 " + std::to_string(start.uid) + " 1\n"), SandboxStep::map_user);
  check(write_text("/proc/self/gid_map", "0 " + std::to_string(start.gid) + " 1\n"), SandboxStep::map_user);
}

void make_mounts() {
  check(mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0, SandboxStep::make_mounts_private);
  check(mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) == 0, SandboxStep::mount_proc);
  // A private /run: xtables can write its lock file there, and no name service daemon of the machine (nscd, resolved)
  // is asked before the hosts file.
  check(mount("tmpfs", "/run", "tmpfs", MS_NOSUID | MS_NODEV, "mode=755,size=16m") == 0, SandboxStep::mount_run);
  check(write_text("/run/hosts", "127.0.0.1 localhost\n::1 ip6-localhost\n10.77.0.254 ordeal\n", O_CREAT | O_EXCL),
        SandboxStep::write_hosts);
  check(chmod("/run/hosts", 0644) == 0, SandboxStep::write_hosts);  // independent of the umask
  check(mount("/run/hosts", "/etc/hosts", nullptr, MS_BIND, nullptr) == 0, SandboxStep::bind_hosts);
}

void raise_loopback() {
  const os::Descriptor udp(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  check(udp.is_open(), SandboxStep::raise_loopback);
  ifreq request{};
  std::strcpy(request.ifr_name, "lo");
  request.ifr_flags = IFF_UP;
  check(ioctl(udp.get(), SIOCSIFFLAGS, &request) == 0, SandboxStep::raise_loopback);
}

bool supervisor_is_gone(int pipe_end) {
  pollfd polled{.fd = pipe_end, .events = POLLIN, .revents = 0};
  return poll(&polled, 1, 0) != 0;  // the supervisor never writes, so any event means that it is gone
}

// noexcept: an exception from `inside` must not unwind into the frames that init shares with the supervisor.
[[noreturn]] void be_harness(const InitStart& start, const std::function<int()>& inside) noexcept {
  own_network = start.own_network;
  close(start.report);
  close(start.supervisor_lives);
  prctl(PR_SET_NAME, "ordeal");
  sigprocmask(SIG_SETMASK, &start.signal_mask, nullptr);
  int code = 255;
  try {
    code = inside();
  } catch (const std::exception& error) {
    os::log_error("{}", error.what());
  }
  std::exit(code);
}

// Waits for the harness to end. Also collects all other children, which are orphans of the sandbox.
[[noreturn]] void watch(pid_t harness) {
  const sigset_t watched = watched_signals();
  for (;;) {
    int signal_number = 0;
    sigwait(&watched, &signal_number);
    if (signal_number != SIGCHLD) {
      kill(harness, signal_number);
      continue;
    }
    int status = 0;
    for (pid_t ended = 0; (ended = waitpid(-1, &status, WNOHANG)) > 0;)
      if (ended == harness) _exit(exit_code_of(status));
  }
}

pid_t set_up(const InitStart& start, const std::function<int()>& inside) {
  if (start.user_namespace) map_user(start);
  make_mounts();
  check(sethostname("ordeal", 6) == 0, SandboxStep::set_host_name);
  if (start.own_network) raise_loopback();
  const pid_t harness = fork();
  check(harness >= 0, SandboxStep::start_harness);
  if (harness == 0) be_harness(start, inside);
  return harness;
}

}  // namespace

sigset_t watched_signals() {
  sigset_t set;
  sigemptyset(&set);
  for (const int signal_number : {SIGINT, SIGTERM, SIGHUP, SIGCHLD}) sigaddset(&set, signal_number);
  return set;
}

int exit_code_of(int wait_status) {
  return WIFSIGNALED(wait_status) ? 128 + WTERMSIG(wait_status) : WEXITSTATUS(wait_status);
}

void be_init(const InitStart& start, const std::function<int()>& inside) {
  prctl(PR_SET_NAME, "ordeal-init");
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (supervisor_is_gone(start.supervisor_lives)) _exit(128 + SIGKILL);  // it had ended before the call of prctl
  setsid();
  pid_t harness = 0;
  try {
    harness = set_up(start, inside);
  } catch (const StepFailed& failed) {
    const Refusal refusal{.step = failed.step, .error = failed.error, .user_namespace = start.user_namespace};
    // Shorter than PIPE_BUF, so it is written completely, or not at all if the supervisor is gone.
    _exit(write(start.report, &refusal, sizeof refusal) == sizeof refusal ? 1 : 2);
  }
  close(start.report);
  watch(harness);
}

bool in_own_network() {
  return own_network;
}

}  // namespace ordeal::harness
