// The kernel queues signals and runs their handlers. The receiver is stopped when a signal is sent, so the point of
// delivery is deterministic, and the supervisor only has to end its wait. SIGKILL takes effect before kill() returns.
// SIGSTOP and SIGCONT never reach the kernel: a stopped process merely gets no turn.

#include <sys/ptrace.h>

#include <csignal>

#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {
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
    ignored = set("\nSigIgn:") | (ignored_by_default & ~set("\nSigCgt:"));  // the kernel queues them for a tracer
  }
  Word pending, blocked, ignored;
};

// Its turn comes before all others, because the first thread that runs takes a signal for the process.
void interrupt_wait(Thread& thread) {
  thread.process.was_signaled = thread.may_have_signal = true;
  thread.turn.set(Time(0));
}

// False: it is an ordinary signal.
bool act_on_process(Machine& machine, Process& process, int signal) {
  if (signal == SIGKILL) {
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
  if (Thread* const named = machine.find_thread(target)) receivers.push_back(&named->process);
  for (const auto& [id, process] : machine.processes) {
    if (target <= 0 && ::getpgid(id) == (target == 0 ? ::getpgid(thread.id) : -target))
      receivers.push_back(process.get());
  }
  if (std::ranges::count_if(receivers, [&](Process* process) { return act_on_process(machine, *process, signal); }) > 0)
    return 0;
  const long result = thread.execute(SYS_kill, thread.arguments());
  for (Process* process : receivers) announce_signal(*process, signal);
  return Outcome::yielding(result);
}

Outcome thread_kill_call(Machine& machine, Thread& thread) {
  const std::size_t first = thread.number() == SYS_tgkill ? 1 : 0;
  Thread* const receiver = machine.find_thread(thread.int_argument(first));
  if (receiver == nullptr) return Outcome::pass();
  if (act_on_process(machine, receiver->process, thread.int_argument(first + 1))) return 0;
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
  ::kill(process, signal);
  announce_signal(*machine.processes.at(process), signal);
}

// Like the kernel, it prefers the main thread.
void announce_signal(Process& process, int signal) {
  process.was_signaled = true;
  for (Thread* thread : process.threads) {
    Word blocked = 0;
    ::ptrace(PTRACE_GETSIGMASK, thread->id, sizeof blocked, &blocked);
    if (thread->call) blocked &= ~thread->call->waits_for_signals;
    if ((blocked & bit_of(signal)) == 0 && !thread->is_exiting) return interrupt_wait(*thread);
  }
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
  return {{SYS_kill, kill_call},     {SYS_tkill, thread_kill_call},     {SYS_tgkill, thread_kill_call},
          {SYS_pause, suspend_call}, {SYS_rt_sigsuspend, suspend_call}, {SYS_rt_sigtimedwait, sigtimedwait_call}};
}

}  // namespace ordeal::simulator
