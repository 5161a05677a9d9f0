// The kernel queues signals and runs their handlers. The receiver is stopped when a signal is sent, so the point of
// delivery is deterministic, and the supervisor only has to end its wait. SIGKILL takes effect before kill() returns.
// SIGSTOP and SIGCONT never reach the kernel: a stopped process merely gets no turn.

#include <sys/ptrace.h>
#include <sys/signalfd.h>

#include <csignal>

#include <poll.h>
#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {

// What a program has instead of a signalfd, which the supervisor could not poll: it is ready only for its own process.
struct SignalPipe {
  Word signals;
  os::Descriptor write_end;
};

namespace {

constexpr Word bit_of(int signal) {
  return Word{1} << (signal - 1);
}

struct SignalSets {
  explicit SignalSets(const Thread& thread) {
    const std::string status = thread.proc_file("status");
    const auto set = [&](std::string_view name) {
      return std::stoull(status.substr(status.find(name) + name.size(), 17), nullptr, 16);
    };
    constexpr Word ignored_by_default = bit_of(SIGCHLD) | bit_of(SIGURG) | bit_of(SIGWINCH) | bit_of(SIGCONT);
    pending = set("\nSigPnd:") | set("\nShdPnd:");
    blocked = set("\nSigBlk:");
    caught = set("\nSigCgt:");
    ignored = set("\nSigIgn:") | (ignored_by_default & ~caught);  // the kernel queues them for a tracer
  }
  Word pending, blocked, caught, ignored;
};

// Its turn comes before all others, because the first thread that runs takes a signal for the process.
void interrupt_wait(Thread& thread) {
  thread.process.was_signaled = thread.may_have_signal = true;
  thread.turn.set(Time(0));
}

bool accepts_signal(const Thread& thread, int signal) {
  Word blocked = 0;
  ::ptrace(PTRACE_GETSIGMASK, thread.id, sizeof blocked, &blocked);
  if (thread.call) blocked &= ~thread.call->waits_for_signals;
  return (blocked & bit_of(signal)) == 0 && !thread.is_exiting;
}

// False: no signalfd takes the signal.
bool write_to_signalfd(const Process& process, int signal) {
  for (const auto& [descriptor, file] : process.files) {
    if (!file.signals || signal <= 0 || signal >= NSIG || (file.signals->signals & bit_of(signal)) == 0) continue;
    if (std::ranges::any_of(process.threads, [&](const Thread* thread) { return accepts_signal(*thread, signal); }))
      break;
    signalfd_siginfo record{};
    record.ssi_signo = static_cast<std::uint32_t>(signal);
    file.signals->write_end.write_all({reinterpret_cast<const char*>(&record), sizeof record});
    return true;
  }
  return false;
}

Outcome signalfd_call(Machine& machine, Thread& thread) {
  Process& process = thread.process;
  const Word signals = thread.read<Word>(thread.argument(1));
  int descriptor = thread.int_argument(0);
  if (descriptor == -1) {
    const auto address = reinterpret_cast<Word>(&shared_arguments());
    if (const long error = thread.execute(SYS_pipe2, {address, thread.argument(3)}); error != 0) return error;
    const auto ends = thread.read<std::array<int, 2>>(address);
    os::Descriptor write_end = process.duplicate(ends[1]);
    ::fcntl(write_end.get(), F_SETFL, O_NONBLOCK);
    thread.execute(SYS_close, {static_cast<Word>(ends[1])});
    descriptor = ends[0];
    process.files[descriptor] = {.signals = std::make_shared<SignalPipe>(SignalPipe{0, std::move(write_end)})};
  }
  if (!process.files[descriptor].signals) machine.unsupported(thread, "called signalfd on a duplicated descriptor");
  process.files[descriptor].signals->signals = signals;
  while ((SignalSets(thread).pending & signals) != 0)
    write_to_signalfd(
        process, static_cast<int>(thread.execute(SYS_rt_sigtimedwait, {thread.argument(1), 0, 0, sizeof signals})));
  return descriptor;
}

// The kernel would kill them when the first process of a PID namespace ends, but all at once.
void kill_rest_of_namespace(Machine& machine, const Process& ending) {
  if (ending.threads.front()->own_id != 1) return;
  std::vector<pid_t> others;
  for (const auto& [id, process] : machine.processes) {
    if (id != ending.id && process->pid_namespace == ending.pid_namespace) others.push_back(id);
  }
  for (const pid_t id : others) send_signal(machine, id, SIGKILL);
}

Outcome exit_group_call(Machine& machine, Thread& thread) {
  kill_rest_of_namespace(machine, thread.process);
  return Outcome::pass();
}

// `group` is 0 for the viewer's own.
bool is_in_group(const Process& process, pid_t group, const Process& viewer) {
  if (group == 0 || viewer.pid_namespace == 0)
    return ::getpgid(process.id) == (group == 0 ? ::getpgid(viewer.id) : group);
  return process.pid_namespace == viewer.pid_namespace && process.threads.front()->id_in_namespace("NSpgid") == group;
}

// False: it is an ordinary signal.
bool act_on_process(Machine& machine, Process& process, int signal) {
  if (signal == SIGKILL && !process.threads.empty()) {
    kill_rest_of_namespace(machine, process);
    ::kill(process.id, SIGKILL);
    machine.end_process(*process.threads.back(), await_report(process.threads.back()->id));
  } else if (signal == SIGSTOP) {
    process.is_stopped = true;
  } else if (signal == SIGCONT && std::exchange(process.is_stopped, false)) {
    for (Thread* thread : process.threads) thread->may_have_signal ? interrupt_wait(*thread) : machine.wake(*thread);
  }
  return signal == SIGKILL || signal == SIGSTOP || signal == SIGCONT;
}

Outcome kill_call(Machine& machine, Thread& thread) {
  const int target = thread.int_argument(0), signal = thread.int_argument(1);
  if (signal <= 0 || signal >= NSIG) return Outcome::pass();
  if (target == -1) machine.unsupported(thread, "called kill for all processes");
  std::vector<Process*> receivers;
  if (Thread* const named = machine.find_thread(target, thread.process)) receivers.push_back(&named->process);
  for (const auto& [id, process] : machine.processes) {
    if (target <= 0 && is_in_group(*process, -target, thread.process)) receivers.push_back(process.get());
  }
  if (std::ranges::count_if(receivers, [&](Process* process) { return act_on_process(machine, *process, signal); }) > 0)
    return 0;
  if (receivers.size() == 1 && write_to_signalfd(*receivers.front(), signal)) return Outcome::yielding(0);
  const long result = thread.execute(SYS_kill, thread.arguments());
  for (Process* process : receivers) announce_signal(*process, signal);
  return Outcome::yielding(result);
}

Outcome thread_kill_call(Machine& machine, Thread& thread) {
  const std::size_t first = thread.number() == SYS_tgkill ? 1 : 0;
  Thread* const receiver = machine.find_thread(thread.int_argument(first), thread.process);
  if (receiver == nullptr) return Outcome::pass();
  const int signal = thread.int_argument(first + 1);
  if (act_on_process(machine, receiver->process, signal) || write_to_signalfd(receiver->process, signal)) return 0;
  receiver->process.was_signaled = true;
  if (receiver != &thread) interrupt_wait(*receiver);
  return Outcome::pass();
}

Outcome suspend_call(Machine&, Thread& thread) {
  return wait_with_mask(thread, thread.number() == SYS_pause ? 0 : thread.argument(0));
}

Outcome sigtimedwait_call(Machine& machine, Thread& thread) {
  OpenCall& call = *thread.call;
  if (!call.has_waited) call.deadline = deadline_after(machine, thread, thread.argument(2));
  call.waits_for_signals = thread.read<Word>(thread.argument(0));
  if ((SignalSets(thread).pending & call.waits_for_signals) != 0) return Outcome::pass();
  return has_timed_out(machine, thread) ? -EAGAIN : Outcome::wait(call.deadline);
}

}  // namespace

void send_signal(Machine& machine, pid_t process, int signal) {
  if (!machine.processes.contains(process) || act_on_process(machine, *machine.processes.at(process), signal)) return;
  if (write_to_signalfd(*machine.processes.at(process), signal)) return;
  ::kill(process, signal);
  announce_signal(*machine.processes.at(process), signal);
}

void send_timer_signal(Machine& machine, Process& process, pid_t thread, const siginfo_t& signal) {
  if (act_on_process(machine, process, signal.si_signo) || write_to_signalfd(process, signal.si_signo)) return;
  if (thread == 0) {
    ::syscall(SYS_rt_sigqueueinfo, process.id, signal.si_signo, &signal);
    announce_signal(process, signal.si_signo);
  } else if (Thread* const receiver = machine.find_thread(thread, process)) {
    ::syscall(SYS_rt_tgsigqueueinfo, process.id, receiver->id, signal.si_signo, &signal);
    interrupt_wait(*receiver);
  }
}

// Like the kernel, it prefers the main thread.
void announce_signal(Process& process, int signal) {
  process.was_signaled = true;
  for (Thread* thread : process.threads) {
    if (accepts_signal(*thread, signal)) return interrupt_wait(*thread);
  }
  write_to_signalfd(process, signal);
}

// The kernel spares such a process as long as it is traced, so it would repeat the faulting instruction forever.
bool crash_first_of_namespace(Machine& machine, Thread& thread, int signal) {
  Process& process = thread.process;
  if (process.pid_namespace == 0 || process.threads.front()->own_id != 1) return false;
  siginfo_t cause{};
  ::ptrace(PTRACE_GETSIGINFO, thread.id, 0, &cause);
  const bool is_fault =
      (signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE) && cause.si_code > 0;
  if (!is_fault || (SignalSets(thread).caught & bit_of(signal)) != 0) return false;
  kill_rest_of_namespace(machine, process);
  ::ptrace(PTRACE_DETACH, thread.id, 0, 0);
  for (Thread* other : std::vector(process.threads.rbegin(), process.threads.rend())) {
    if (other == &thread) continue;
    await_report(other->id);
    machine.end_thread(*other);
  }
  pollfd death{process.pidfd.get(), POLLIN, 0};
  TEMP_FAILURE_RETRY(::poll(&death, 1, -1));
  machine.end_process(thread, signal);
  return true;
}

bool has_signal(const Thread& thread, std::optional<Word> blocked) {
  const SignalSets sets(thread);
  return (sets.pending & ~sets.ignored & ~blocked.value_or(sets.blocked)) != 0;
}

// With a signal pending, the kernel does not wait, and it swaps the masks around the handler.
Outcome wait_with_mask(Thread& thread, Word mask_address) {
  if (mask_address == 0) return Outcome::wait(thread.call->deadline);
  const Word blocked = thread.read<Word>(mask_address);
  thread.call->waits_for_signals = ~blocked;
  if (thread.process.was_signaled && has_signal(thread, blocked)) return Outcome::pass();
  return Outcome::wait(thread.call->deadline, Outcome::OnSignal::ignore);
}

CallRules signal_calls() {
  return {{SYS_kill, kill_call},
          {SYS_tkill, thread_kill_call},
          {SYS_tgkill, thread_kill_call},
          {SYS_pause, suspend_call},
          {SYS_rt_sigsuspend, suspend_call},
          {SYS_rt_sigtimedwait, sigtimedwait_call},
          {SYS_signalfd4, signalfd_call},
          {SYS_exit_group, exit_group_call, CallRule::silent_for_targets}};
}

}  // namespace ordeal::simulator
