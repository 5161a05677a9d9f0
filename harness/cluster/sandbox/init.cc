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
#include "nemesis/inject/network/socket_name.h"
#include "os/descriptor.h"
#include "os/log.h"
#include "os/procfs.h"

namespace ordeal::harness {
namespace {

bool own_network = false;
std::string claimed_subnet;

constexpr int supervisor_ended = SIGUSR1;  // without namespaces, init must outlive the supervisor to clean up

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

// Without that file there is nothing to mount over. If the overlay fails too, only the nodes' names do not resolve.
void add_missing_hosts_file() {
  if (access("/etc/hosts", F_OK) == 0 || mkdir("/run/etc", 0755) != 0) return;
  if (write_text("/run/etc/hosts", "", O_CREAT)) mount("overlay", "/etc", "overlay", 0, "lowerdir=/run/etc:/etc");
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
  add_missing_hosts_file();
  check(mount("/run/hosts", "/etc/hosts", nullptr, MS_BIND, nullptr) == 0 || errno == ENOENT, SandboxStep::bind_hosts);
}

// A bound port is a lock that the kernel releases when the last process of the run has ended. Starting from the process
// ID keeps consecutive runs apart, whose closed connections linger.
void claim_subnet() {
  constexpr std::uint16_t lock_port = 47077;
  constexpr std::uint32_t subnets = 254 << 8;
  const int lock = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  for (std::uint32_t tried = 0;; ++tried) {
    const std::uint32_t number = 256 + (static_cast<std::uint32_t>(getpid()) + tried) % subnets;
    const nemesis::SocketName name({IN_LOOPBACKNET << 24 | number << 8 | 254, lock_port}, AF_INET);
    claimed_subnet = "127." + std::to_string(number >> 8) + "." + std::to_string(number & 255) + ".";
    if (bind(lock, name.get(), name.size()) == 0) return;
    check(errno == EADDRINUSE && tried < subnets, SandboxStep::claim_addresses);
  }
}

// Init is a subreaper, so each descendant becomes its child in the end. The ID of a child is not reused before it is
// reaped, so no other process can be hit.
void kill_descendants() {
  do {
    for (const pid_t process : os::ids_in("/proc")) {
      const auto status = os::read_stat("/proc/" + std::to_string(process) + "/stat");
      if (status && status->parent == getpid()) kill(process, SIGKILL);
    }
  } while (waitpid(-1, nullptr, 0) > 0);
}

[[noreturn]] void end_sandbox(int code) {
  if (!claimed_subnet.empty()) kill_descendants();  // otherwise the kernel does
  _exit(code);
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
  own_network = start.network == SandboxNetwork::own;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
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
  sigset_t watched = watched_signals();
  sigaddset(&watched, supervisor_ended);
  for (;;) {
    int signal_number = 0;
    sigwait(&watched, &signal_number);
    if (signal_number == supervisor_ended) end_sandbox(128 + SIGKILL);
    if (signal_number != SIGCHLD) {
      kill(harness, signal_number);
      continue;
    }
    int status = 0;
    for (pid_t ended = 0; (ended = waitpid(-1, &status, WNOHANG)) > 0;)
      if (ended == harness) end_sandbox(exit_code_of(status));
  }
}

pid_t set_up(const InitStart& start, const std::function<int()>& inside) {
  if (start.network == SandboxNetwork::loopback) {
    check(prctl(PR_SET_CHILD_SUBREAPER, 1) == 0, SandboxStep::start_harness);
    claim_subnet();
  } else {
    if (start.user_namespace) map_user(start);
    make_mounts();
    check(sethostname("ordeal", 6) == 0, SandboxStep::set_host_name);
    if (start.network == SandboxNetwork::own) raise_loopback();
  }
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
  sigset_t awaited;
  sigemptyset(&awaited);
  sigaddset(&awaited, supervisor_ended);
  sigprocmask(SIG_BLOCK, &awaited, nullptr);
  prctl(PR_SET_PDEATHSIG, start.network == SandboxNetwork::loopback ? supervisor_ended : SIGKILL);
  if (supervisor_is_gone(start.supervisor_lives)) _exit(128 + SIGKILL);  // it had ended before the call of prctl
  setsid();
  pid_t harness = 0;
  try {
    harness = set_up(start, inside);
  } catch (const StepFailed& failed) {
    const SandboxRefusal refusal{.step = failed.step, .error = failed.error, .user_namespace = start.user_namespace};
    // Shorter than PIPE_BUF, so it is written completely, or not at all if the supervisor is gone.
    _exit(write(start.report, &refusal, sizeof refusal) == sizeof refusal ? 1 : 2);
  }
  close(start.report);
  watch(harness);
}

bool in_own_network() {
  return own_network;
}

const std::string& loopback_subnet() {
  return claimed_subnet;
}

}  // namespace ordeal::harness
