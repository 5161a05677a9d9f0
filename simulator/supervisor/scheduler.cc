#include "simulator/supervisor/scheduler.h"

#include <elf.h>
#include <fmt/format.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include <csignal>

#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {
namespace {

using namespace std::chrono_literals;

// What a target's actions cost. Those of the harness are free, so that its output and its caches cannot change a run.
constexpr Time call_time = 2us, clock_read_time = 100ns;
constexpr int steps_per_turn = 200, clock_reads_per_turn = 1000;

volatile std::sig_atomic_t outside_signal = 0;

bool ends_threads(long call) {
  return call == SYS_exit || call == SYS_exit_group || call == SYS_execve || call == SYS_execveat;
}

void note_reads(guest::ClockReads& reads, std::uint64_t count, std::int64_t offset) {
  if (count > 0) reads = {reads.count + count, offset, std::min(reads.least, offset), std::max(reads.most, offset)};
}

}  // namespace

Scheduler::Scheduler(const Options& options, const SharedPage& page, pid_t harness)
    : page_(page), machine_(options, [this](Thread& thread) { take_turn(thread); }) {
  page_.redirect_vdso(machine_.add_process(harness, nullptr));
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) std::signal(signal, [](int number) { outside_signal = number; });
}

int Scheduler::run() {
  while (!machine_.exit_status) {
    if (!machine_.agenda.run_next())
      throw std::runtime_error("the simulation is deadlocked: every thread waits without a timeout");
    machine_.ended.clear();
    machine_.poller.dispatch();
    if (outside_signal != 0) send_signal(machine_, machine_.harness, std::exchange(outside_signal, 0));
  }
  return *machine_.exit_status;
}

void Scheduler::take_turn(Thread& thread) {
  if (thread.process.is_stopped || thread.is_in_vfork || is_turn_held(machine_, thread)) return;
  steps_left_ = steps_per_turn;
  thread.empty_polls = 0;
  if (thread.call && !continue_call(thread, /*is_step=*/false)) return;
  watchdog_.begin_turn(thread);
  page_.clock().reads_left = clock_reads_per_turn * (thread.process.is_harness ? 1000 : 1);
  for (int signal = 0; on_stop(thread, run_until_stop(thread, std::exchange(signal, 0)), signal);) continue;
}

Watchdog::Report Scheduler::run_until_stop(Thread& thread, int signal) {
  Host& host = *thread.process.host;
  PageClock& clock = page_.clock();
  clock.now = machine_.now().count();
  clock.step = thread.process.is_harness ? 0 : clock_read_time.count();
  clock.monotonic = {host.monotonic_offset(machine_.now()).count(), 0};
  clock.wall = {host.wall_offset(machine_.now()).count(), 0};
  lend_timer(thread, clock);
  thread.may_have_signal = false;
  thread.resume(signal, machine_.debugger && machine_.debugger->is_stepping(thread));
  const Watchdog::Report report = await_stop(thread, /*may_end_others=*/signal != 0 || ends_threads(thread.number()));
  machine_.agenda.advance_to(Time(clock.now));
  take_back_timer(thread, clock);
  host.latest_monotonic = Time(clock.now + clock.monotonic.offset);
  note_reads(host.monotonic_reads, clock.monotonic.reads, clock.monotonic.offset);
  note_reads(host.wall_reads, clock.wall.reads, clock.wall.offset - wall_clock_offset.count());
  return report;
}

// Returns a stop of the thread, or a death.
Watchdog::Report Scheduler::await_stop(Thread& thread, bool may_end_others) {
  // Waiting for any thread costs more, since the kernel then visits them all. A leader that dies reports it last.
  for (bool awaits_any = may_end_others;; awaits_any = true) {
    const Watchdog::Report report = watchdog_.await(thread, awaits_any);
    if (report.thread == thread.id) return report;
    if (report.thread == 0) {
      if (machine_.is_finished) page_.clock().now += Watchdog::usual_tick.count();  // for the time limit of the checks
      if (outside_signal != 0 && thread.process.id == machine_.harness)
        ::kill(thread.id, std::exchange(outside_signal, 0));
    } else if (Thread* const other = machine_.find_thread(report.thread)) {
      // execve() ends the other threads of its process.
      if ((thread.number() != SYS_execve && thread.number() != SYS_execveat) || report.status != 0) return report;
      machine_.end_thread(*other);
    } else if (WIFSTOPPED(report.status)) {
      early_child_ = report.thread;
    }
  }
}

bool Scheduler::on_stop(Thread& thread, const Watchdog::Report& report, int& signal) {
  if (!WIFSTOPPED(report.status)) {
    on_death(thread, *machine_.find_thread(report.thread), report.status);
    return false;
  }
  if (report.was_blocked) {
    thread.load_registers();
    thread.call.emplace().handler = continue_transfer;
    return continue_call(thread, /*is_step=*/true);
  }
  switch (const int event = report.status >> 16) {
    case PTRACE_EVENT_SECCOMP: {
      thread.load_registers(/*is_at_entry=*/true);
      const CallRule& rule = rule_for(thread);
      thread.call.emplace().handler = rule.handler;
      return continue_call(thread, rule.kind == CallRule::step);
    }
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK:
    case PTRACE_EVENT_VFORK:
      return on_new_task(thread, event == PTRACE_EVENT_VFORK);
    case PTRACE_EVENT_EXEC:
      on_exec(thread);
      return true;
    case 0:
      signal = on_signal(thread, WSTOPSIG(report.status));
      if (crash_first_of_namespace(machine_, thread, signal)) return false;
      if (signal != 0 || steps_left_ > 0) return true;
      machine_.wake(thread);
      return false;
    default:
      return true;
  }
}

Outcome Scheduler::handle_call(Thread& thread) try {
  const std::optional<Outcome> of_disk = intercept_disk_call(machine_, thread);
  const Outcome outcome = of_disk ? *of_disk : thread.call->handler(machine_, thread);
  if (outcome.kind != Outcome::Kind::wait || outcome.on_signal == Outcome::OnSignal::ignore) return outcome;
  if (!std::exchange(thread.may_have_signal, false) || !has_signal(thread)) return outcome;
  if (outcome.on_signal == Outcome::OnSignal::restart) thread.call_to_restart = thread.number();
  return -EINTR;
} catch (const BadAddress&) {
  return -EFAULT;
}

bool Scheduler::continue_call(Thread& thread, bool is_step) {
  using enum Outcome::Kind;
  const bool is_harness = thread.process.is_harness;
  if (is_step && !is_harness) machine_.agenda.advance_to(machine_.now() + call_time);
  // The harness wakes a futex when it initializes something for the first time, perhaps before the simulation.
  if (is_step && !(is_harness && thread.number() == SYS_futex)) --steps_left_;
  const Outcome outcome = handle_call(thread);
  if (thread.has_ended) return false;
  const Time timeout = outcome.until == never ? 0ns : outcome.until - machine_.now();
  if (outcome.kind == wait ? !thread.call->has_waited : is_step && !is_harness)
    machine_.record(*thread.process.host, thread.id, thread.number(), static_cast<std::uint64_t>(timeout.count()));
  if (outcome.kind == wait) {
    reject_connected_datagrams(machine_, thread);
    thread.call->has_waited = true;
    thread.turn.set(std::max(outcome.until, machine_.now() + call_time));
    return false;
  }
  thread.call.reset();
  outcome.kind == kernel ? thread.pass_to_kernel() : thread.set_result(outcome.result);
  // A call is passed on because of the present state, which other threads could change.
  if (outcome.kind == kernel || (outcome.kind == result && steps_left_ > 0)) return true;
  machine_.wake(thread);
  return false;
}

bool Scheduler::on_new_task(Thread& creator, bool is_vfork) {
  unsigned long message = 0;
  ::ptrace(PTRACE_GETEVENTMSG, creator.id, 0, &message);
  const auto id = static_cast<pid_t>(message);
  if (std::exchange(early_child_, 0) != id) await_report(id);
  const bool is_thread = ::syscall(SYS_tgkill, creator.process.id, id, 0) == 0;
  Thread& child = is_thread ? machine_.add_thread(id, creator.process) : machine_.add_process(id, &creator);
  child.blocks_in_kernel = creator.blocks_in_kernel && !creator.process.is_harness;
  if (machine_.debugger) machine_.debugger->load_watchpoints(child);
  if (machine_.debugger && !is_thread && !is_vfork) machine_.debugger->process_forked(creator.process, child);
  if (is_vfork) creator.is_in_vfork = child.process.holds_parent = true;
  return !is_vfork;
}

void Scheduler::on_exec(Thread& thread) {
  constexpr Word code_segment_of_64_bits = 0x33;
  Process& process = thread.process;
  process.host = &machine_.host_of(thread);
  process.random = process.host->random.child(++process.host->programs);
  thread.random = process.random.child(process.children = 0);
  thread.blocks_in_kernel = false;
  thread.last_timer = -1;
  process.files.clear();
  process.timers.clear();
  thread.leave_call();
  thread.load_registers();
  if (thread.registers.cs != code_segment_of_64_bits) machine_.unsupported(thread, "is a 32-bit program");
  page_.attach(thread, /*with_filter=*/std::exchange(process.is_harness, false));
  thread.write_bytes(auxiliary_value(thread, AT_RANDOM), process.random.bytes(16));
  machine_.code.patch_new_program(thread);
  machine_.release_vfork_parent(process);
  page_.clock().reads_left = clock_reads_per_turn;
}

void Scheduler::on_death(Thread& running, Thread& dead, int wait_status) {
  Process& process = dead.process;
  // The supervisor handles every SIGKILL of the simulation itself, except that of the watchdog.
  const bool has_cpu_limit = machine_.options.client_cpu_limit && process.host->number == 0 && !process.is_harness;
  if (&process != &running.process ||
      (!has_cpu_limit && WIFSIGNALED(wait_status) && WTERMSIG(wait_status) == SIGKILL)) {
    throw std::runtime_error(
        fmt::format("a process of {} was killed from outside of the simulation; check whether memory ran out",
                    host_name(process.host->number)));
  }
  if (!running.is_exiting || process.threads.size() == 1) return machine_.end_process(dead, wait_status);
  machine_.end_thread(dead);
  wake_changed_futexes(machine_, process);
  if (process.threads.front()->is_exiting) machine_.wake(*process.threads.front());
}

int Scheduler::on_signal(Thread& thread, int signal) {
  if (const std::optional<long> call = std::exchange(thread.call_to_restart, std::nullopt)) {
    constexpr long restart_if_handler_asks = -512;  // the kernel's ERESTARTSYS
    thread.registers.orig_rax = static_cast<Word>(*call);
    thread.registers.rax = static_cast<Word>(restart_if_handler_asks);
    thread.store_registers();
    return signal;
  }
  if (!emulate_instruction(thread, signal, machine_.now(), thread.process.random))
    return machine_.debugger ? machine_.debugger->on_signal(thread, signal) : signal;
  if (!thread.process.is_harness) {
    machine_.agenda.advance_to(machine_.now() + clock_read_time);
    --steps_left_;
  }
  return 0;
}

}  // namespace ordeal::simulator
