// Exits and waits for children, random bytes, and what a process learns about its machine: one idle CPU.

#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/wait.h>

#include "simulator/supervisor/calls.h"
#include "simulator/supervisor/system_files.h"

namespace ordeal::simulator {
namespace {

// The main thread exits last, because the kernel would not report its end before, and would close its view of /proc.
Outcome exit_call(Machine&, Thread& thread) {
  thread.is_exiting = true;
  const bool is_early = thread.id == thread.process.id && thread.process.threads.size() > 1;
  return is_early ? Outcome::wait(never, Outcome::OnSignal::ignore) : Outcome::pass();
}

Outcome exec_call(Machine& machine, Thread& thread) {
  if (thread.id != thread.process.id) machine.unsupported(thread, "called execve outside of the main thread");
  return Outcome::pass();
}

Outcome wait_child_call(Machine&, Thread& thread) {
  const bool is_waitid = thread.number() == SYS_waitid;
  const std::size_t flags = is_waitid ? 3 : 2;
  Arguments arguments = thread.arguments();
  const Word usage = std::exchange(arguments[flags + 1], 0);
  arguments[flags] |= WNOHANG;
  if (is_waitid && arguments[2] == 0) arguments[2] = reinterpret_cast<Word>(&shared_arguments());
  const long result = thread.execute(thread.number(), arguments);
  const bool found_none = result == 0 && (!is_waitid || thread.read<siginfo_t>(arguments[2]).si_pid == 0);
  thread.call->waits_for_child = true;
  if (found_none && (thread.argument(flags) & WNOHANG) == 0) return Outcome::wait(never, Outcome::OnSignal::restart);
  thread.write(usage, rusage{});
  return result;
}

Outcome prctl_call(Machine&, Thread& thread) {
  switch (thread.int_argument(0)) {
    case PR_SET_PDEATHSIG:  // the kernel would send it without the supervisor's knowledge
      if (thread.argument(1) >= NSIG) return -EINVAL;
      thread.process.parent_death_signal = thread.int_argument(1);
      return 0;
    case PR_SET_DUMPABLE:  // would lock the supervisor out
    case PR_SET_TSC:
      return 0;
    default:
      return Outcome::pass();
  }
}

Outcome map_code_call(Machine& machine, Thread& thread) {
  if ((thread.argument(3) & (MAP_ANONYMOUS | MAP_SHARED)) != 0) return Outcome::pass();
  const long address = thread.execute(SYS_mmap, thread.arguments());
  if (address < 0) return address;
  machine.code.patch_mapping(thread, thread.process.duplicate(thread.int_argument(4)), static_cast<Word>(address),
                             thread.argument(1), thread.argument(5));
  return address;
}

Outcome getrandom_call(Machine&, Thread& thread) {
  const std::string bytes = thread.process.random.bytes(std::min<Word>(thread.argument(1), 32 << 20));
  thread.write_bytes(thread.argument(0), bytes);
  return std::ssize(bytes);
}

Outcome yield_call(Machine&, Thread&) {
  return Outcome::yielding(0);
}

Outcome getaffinity_call(Machine&, Thread& thread) {
  if (thread.argument(1) < sizeof(Word)) return -EINVAL;
  thread.write(thread.argument(2), Word{1});
  return sizeof(Word);
}

Outcome getcpu_call(Machine&, Thread& thread) {
  thread.write(thread.argument(0), 0U);
  thread.write(thread.argument(1), 0U);
  return 0;
}

Outcome sysinfo_call(Machine& machine, Thread& thread) {
  struct sysinfo info;
  std::memset(&info, 0, sizeof info);  // including its padding
  info.uptime = to_timespec(machine.now()).tv_sec;
  info.totalram = memory_bytes;
  info.freeram = memory_bytes / 2;
  info.mem_unit = info.procs = 1;
  thread.write(thread.argument(0), info);
  return 0;
}

Outcome getrusage_call(Machine&, Thread& thread) {
  thread.write(thread.argument(1), rusage{});
  return 0;
}

Outcome times_call(Machine& machine, Thread& thread) {
  thread.write(thread.argument(0), tms{});
  return machine.now() / std::chrono::milliseconds(10);
}

}  // namespace

CallRules process_calls() {
  using enum CallRule::Kind;
  return {{SYS_exit, exit_call},
          {SYS_execve, exec_call, silent},
          {SYS_execveat, exec_call, silent},
          {SYS_wait4, wait_child_call},
          {SYS_waitid, wait_child_call},
          {SYS_prctl, prctl_call, silent},
          {SYS_mmap, map_code_call, silent_for_targets, {2, PROT_EXEC}},
          {SYS_getrandom, getrandom_call},
          {SYS_sched_yield, yield_call},
          {SYS_sched_getaffinity, getaffinity_call, silent},
          {SYS_sched_setaffinity, always_return<0>, silent},
          {SYS_sched_setscheduler, always_return<0>, silent},
          {SYS_sched_setparam, always_return<0>, silent},
          {SYS_getcpu, getcpu_call, silent},
          {SYS_sysinfo, sysinfo_call, silent_for_targets},
          {SYS_getrusage, getrusage_call, silent_for_targets},
          {SYS_times, times_call}};
}

}  // namespace ordeal::simulator
