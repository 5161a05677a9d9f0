#include "simulator/supervisor/simulate.h"

#include <linux/close_range.h>
#include <linux/seccomp.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <csignal>
#include <cstdio>
#include <system_error>

#include "simulator/guest/guest.h"
#include "simulator/supervisor/calls.h"
#include "simulator/supervisor/scheduler.h"

namespace ordeal::simulator {
namespace {

void set_soft_limit(__rlimit_resource resource, rlim_t wanted) {
  rlimit limit{};
  ::getrlimit(resource, &limit);
  limit.rlim_cur = std::min(wanted, limit.rlim_max);
  ::setrlimit(resource, &limit);
}

// Everything that it sets is inherited by the programs that `main` starts.
[[noreturn]] void become_guest(const std::function<int()>& main) noexcept {
  ::personality(ADDR_NO_RANDOMIZE | STICKY_TIMEOUTS);
  set_soft_limit(RLIMIT_STACK, 8 << 20);  // it determines where libraries are mapped
  set_soft_limit(RLIMIT_NOFILE, 16384);
  set_soft_limit(RLIMIT_CORE, 0);
  ::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
  std::vector<sock_filter> filter = harness_filter();
  const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
  if (::prctl(PR_SET_TSC, PR_TSC_SIGSEGV) != 0 || ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
      ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) != 0) {
    std::perror("ordeal: error: deterministic mode cannot intercept system calls");
    ::_exit(255);
  }
  guest::is_active = true;
  const int code = main();
  std::fflush(nullptr);
  ::_exit(code);
}

// Returns the child, which is stopped before it has done anything.
pid_t start_traced(const std::function<int()>& main) {
  constexpr long events = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                          PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL;
  const os::Pipe start;
  std::fflush(nullptr);
  const pid_t child = ::fork();
  if (std::array<char, 1> byte{}; child == 0) {
    start.read_end.read_some(byte);
    become_guest(main);
  }
  if (child < 0 || ::ptrace(PTRACE_SEIZE, child, 0, events) != 0 || ::ptrace(PTRACE_INTERRUPT, child, 0, 0) != 0) {
    throw std::system_error(errno, std::generic_category(),
                            "deterministic mode cannot trace a child process; it needs kernel.yama.ptrace_scope below "
                            "3, and cannot run under strace or a debugger");
  }
  await_report(child);
  start.write_end.write_all("s");
  return child;
}

// Switching between a process that may execute RDTSC and one that may not is slow in a virtual machine.
// AddressSanitizer reads the clock at any time.
struct WithoutTimestamps {
#if !defined(__SANITIZE_ADDRESS__)
  WithoutTimestamps() { ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV); }
#endif
  ~WithoutTimestamps() { ::prctl(PR_SET_TSC, PR_TSC_ENABLE); }
};

}  // namespace

std::string why_unavailable() {
  return why_no_disassembler();
}

int simulate(const Options& options, const std::function<int()>& main) {
  if (const std::string why = why_unavailable(); !why.empty()) throw Unsupported(why);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);  // init would collect orphans at a moment of its own
  const SharedPage page(target_filter());
  const pid_t harness = start_traced(main);
  set_soft_limit(RLIMIT_NOFILE, RLIM_INFINITY);
  std::signal(SIGPIPE, SIG_IGN);
  struct sigaction without_stops{};
  without_stops.sa_flags = SA_NOCLDSTOP;
  ::sigaction(SIGCHLD, &without_stops, nullptr);
  const WithoutTimestamps for_speed;
  return Scheduler(options, page, harness).run();
}

}  // namespace ordeal::simulator
