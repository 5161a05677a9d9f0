#include "simulator/supervisor/watchdog.h"

#include <fmt/format.h>
#include <sched.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/wait.h>

#include <system_error>

#include "os/procfs.h"
#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {
namespace {

using namespace std::chrono_literals;

constexpr Time quick_tick = 100us;

// Not for the exact clocks of the vDSO, which need RDTSC.
Time real_clock(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return std::chrono::seconds(time.tv_sec) + Time(time.tv_nsec);
}

}  // namespace

Watchdog::Watchdog(Machine& machine) : machine_(machine) {
  struct sigaction action{};
  action.sa_handler = [](int) {};  // without SA_RESTART, it interrupts waitpid()
  ::sigaction(SIGALRM, &action, nullptr);
  ::sigaddset(&action.sa_mask, SIGALRM);
  ::sigprocmask(SIG_UNBLOCK, &action.sa_mask, nullptr);
  ::sched_getaffinity(0, sizeof allowed_cpus_, &allowed_cpus_);
}

Watchdog::~Watchdog() {
  set_tick(0ns);
}

void Watchdog::set_tick(Time interval) {
  if (std::exchange(tick_, interval) == interval) return;
  const itimerval timer{to_timeval(interval), to_timeval(interval)};
  ::setitimer(ITIMER_REAL, &timer, nullptr);
}

void Watchdog::begin_turn(const Thread& thread) {
  follow_idle_cpu();
  cpu_time_.reset();
  set_tick(thread.blocks_in_kernel ? quick_tick : usual_tick);
}

// A stop is several times cheaper if the supervisor and the thread share a CPU. So that parallel simulations spread
// out, the supervisor sleeps now and then, lets the kernel choose where it wakes, and takes all threads along.
void Watchdog::follow_idle_cpu() {
  const Time now = real_clock(CLOCK_MONOTONIC_COARSE);
  if (now < next_move_) return;
  next_move_ = now + 50ms;
  ::sched_setaffinity(0, sizeof allowed_cpus_, &allowed_cpus_);
  ::usleep(1);
  const int before = std::exchange(cpu_, ::sched_getcpu());
  cpu_set_t only{};
  CPU_SET(static_cast<std::size_t>(cpu_), &only);
  ::sched_setaffinity(0, sizeof only, &only);
  if (cpu_ == before) return;
  for (const auto& [id, thread] : machine_.threads) ::sched_setaffinity(id, sizeof only, &only);
}

Watchdog::Report Watchdog::await(Thread& running, bool awaits_any) {
  int status = 0;
  if (const pid_t thread = ::waitpid(awaits_any ? -1 : running.id, &status, __WALL); thread > 0) {
    asleep_ = 0ns;
    return {thread, status};
  }
  if (errno != EINTR) throw std::system_error(errno, std::generic_category(), "the simulator cannot wait for a thread");
  if (is_blocked(running)) {
    ::ptrace(PTRACE_INTERRUPT, running.id, 0, 0);
    // New threads inherit the mark, and servers that block often start a thread for each connection.
    if (!std::exchange(running.blocks_in_kernel, true) && !running.process.is_harness) {
      for (Thread* thread : running.process.threads) thread->blocks_in_kernel = true;
    }
    return {running.id, await_report(running.id), true};
  }
  check_spinning(running);
  set_tick(std::min(2 * tick_, usual_tick));
  return {};
}

bool Watchdog::is_blocked(const Thread& running) {
  long call = -1;
  Word descriptor = 0;
  if (std::sscanf(running.proc_file("syscall").c_str(), "%ld %lx", &call, &descriptor) != 2 || call < 0) return false;
  if (os::parse_stat(running.proc_file(fmt::format("task/{}/stat", running.id))).value_or(os::TaskStat()).state != 'S')
    return false;
  // Somebody outside of the simulation serves the output of the harness, and files on a network.
  const bool is_harness = running.process.is_harness;
  if (is_file_lock(call) && !is_harness) return true;
  if (is_transfer(call) && !(is_harness && descriptor <= STDERR_FILENO)) {
    struct stat file{};
    ::fstat(running.process.duplicate(static_cast<int>(descriptor)).get(), &file);
    if (!S_ISREG(file.st_mode) && !S_ISCHR(file.st_mode)) return true;
  }
  if (!is_harness && (asleep_ += tick_) > machine_.options.spin_limit)
    machine_.unsupported(running, fmt::format("blocks in {}, where waiting is not supported", call_name(call)));
  return false;
}

void Watchdog::check_spinning(const Thread& running) {
  clockid_t clock = 0;
  if (running.process.is_harness || ::clock_getcpuclockid(running.process.id, &clock) != 0) return;
  const Time used = real_clock(clock), limit = machine_.options.spin_limit;
  if (!cpu_time_) cpu_time_ = used;
  if (const auto client_limit = machine_.options.client_cpu_limit; client_limit && running.process.host->number == 0) {
    if (used - *cpu_time_ > *client_limit) ::kill(running.process.id, SIGKILL);
    return;
  }
  if (used - *cpu_time_ < limit) return;
  machine_.unsupported(running, fmt::format("spins: it has used {:g} s of CPU time without waiting",
                                            std::chrono::duration<double>(limit).count()));
}

}  // namespace ordeal::simulator
