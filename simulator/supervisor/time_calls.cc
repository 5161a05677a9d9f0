// Clocks, sleeps and timers. As in real time, a duration passes at the normal rate on a host with a clock fault,
// whereas an absolute time refers to the host's clock.

#include <poll.h>
#include <sys/time.h>
#include <sys/timex.h>

#include <csignal>
#include <cstring>

#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {

struct IntervalTimer {
  explicit IntervalTimer(Agenda& agenda) : next(agenda, [this] { expire(); }) {}

  void set(Time first, Time then_every) {
    next.set(due = first);
    interval = then_every;
  }
  void expire() {
    set(interval > Time(0) ? due + std::max<Time>(interval, std::chrono::microseconds(50)) : never, interval);
    has_expired = true;
    notify();
  }
  Time left(Time now) const { return due == never ? Time(0) : std::max(due - now, Time(1000)); }

  Timer next;
  Time due = never, interval{};
  bool has_expired = false;
  std::function<void()> notify;
  clockid_t clock = CLOCK_MONOTONIC;
  os::Descriptor counter;  // the eventfd that a program has instead of a timerfd
};

namespace {

using namespace std::chrono_literals;

// By how much a sleep is longer than requested. Runtimes poll with sleeps of a few microseconds, and each is a stop.
constexpr Latency oversleep{50us, 2ms, 2ms, 1};

Time clock_offset(const Machine& machine, const Thread& thread, clockid_t clock) {
  const bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
  return is_wall ? thread.process.host->wall_offset(machine.now())
                 : thread.process.host->monotonic_offset(machine.now());
}

bool counts_cpu(clockid_t clock) {
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

Time read_clock(const Machine& machine, const Thread& thread, clockid_t clock) {
  return counts_cpu(clock) ? (machine.now() - boot_time) / 100 : machine.now() + clock_offset(machine, thread, clock);
}

Outcome clock_gettime_call(Machine& machine, Thread& thread) {
  thread.write(thread.argument(1), to_timespec(read_clock(machine, thread, thread.int_argument(0))));
  return 0;
}

Outcome gettimeofday_call(Machine& machine, Thread& thread) {
  thread.write(thread.argument(0), to_timeval(read_clock(machine, thread, CLOCK_REALTIME)));
  thread.write(thread.argument(1), Word{0});  // the time zone
  return 0;
}

Outcome time_call(Machine& machine, Thread& thread) {
  const time_t seconds = read_clock(machine, thread, CLOCK_REALTIME) / 1s;
  thread.write(thread.argument(0), seconds);
  return seconds;
}

// The clock is synchronized, and cannot be adjusted.
Outcome adjtime_call(Machine& machine, Thread& thread) {
  const Word address = thread.argument(thread.number() == SYS_adjtimex ? 0 : 1);
  if (const unsigned modes = thread.read<timex>(address).modes; modes != 0 && modes != ADJ_OFFSET_SS_READ)
    return -EPERM;
  timex state;
  std::memset(&state, 0, sizeof state);  // including its padding
  state.time = to_timeval(read_clock(machine, thread, CLOCK_REALTIME));
  state.tick = 10'000;
  thread.write(address, state);
  return TIME_OK;
}

Outcome sleep_call(Machine& machine, Thread& thread) {
  const std::size_t request = thread.number() == SYS_nanosleep ? 0 : 2;
  const bool is_absolute = request > 0 && (thread.argument(1) & TIMER_ABSTIME) != 0;
  Time& deadline = thread.call->deadline;
  if (!thread.call->has_waited) {
    if (thread.argument(request) == 0) return -EFAULT;
    deadline = is_absolute ? deadline_at(machine, thread, thread.int_argument(0), thread.argument(request))
                           : deadline_after(machine, thread, thread.argument(request));
  }
  if (has_timed_out(machine, thread)) return 0;
  if (thread.may_have_signal && !is_absolute && has_signal(thread))
    thread.write(thread.argument(request + 1), to_timespec(deadline - machine.now()));
  return Outcome::wait(deadline + (thread.process.is_harness ? oversleep.least : thread.random.duration(oversleep)));
}

Outcome timerfd_create_call(Machine& machine, Thread& thread) {
  const auto descriptor = static_cast<int>(thread.execute(SYS_eventfd2, {0, thread.argument(1)}));
  if (descriptor < 0) return descriptor;
  const auto timer = std::make_shared<IntervalTimer>(machine.agenda);
  timer->clock = thread.int_argument(0);
  timer->counter = thread.process.duplicate(descriptor);
  timer->notify = [counter = timer->counter.get()] { ::eventfd_write(counter, 1); };
  thread.process.files[descriptor] = {.timer = timer};
  return descriptor;
}

// The calls for both kinds of timer have the same arguments. Timers that count CPU time never expire.
Outcome exchange_time(const Machine& machine, const Thread& thread, IntervalTimer& timer, bool sets) {
  const itimerspec before{to_timespec(timer.interval), to_timespec(timer.left(machine.now()))};
  if (sets && !counts_cpu(timer.clock)) {
    const auto wanted = thread.read<itimerspec>(thread.argument(2));
    const Time value = from_timespec(wanted.it_value);
    const Time base =
        (thread.argument(1) & TIMER_ABSTIME) != 0 ? -clock_offset(machine, thread, timer.clock) : machine.now();
    timer.set(value == 0ns ? never : std::max(base + value, machine.now()), from_timespec(wanted.it_interval));
  }
  thread.write(thread.argument(sets ? 3 : 1), before);
  return 0;
}

Outcome timerfd_time_call(Machine& machine, Thread& thread) {
  IntervalTimer* const timer = thread.process.files[thread.int_argument(0)].timer.get();
  if (timer == nullptr && !thread.process.duplicate(thread.int_argument(0)).is_open()) return -EBADF;
  if (timer == nullptr)
    machine.unsupported(thread, "called " + call_name(thread.number()) + " on a duplicated descriptor");
  const bool sets = thread.number() == SYS_timerfd_settime;
  if (sets) {
    if (std::exchange(thread.last_timer, thread.int_argument(0)) < 0) redirect_timer_call(thread);
    pollfd counter{timer->counter.get(), POLLIN, 0};
    if (eventfd_t unread = 0; std::exchange(timer->has_expired, false) && ::poll(&counter, 1, 0) > 0)
      ::eventfd_read(counter.fd, &unread);
  }
  return exchange_time(machine, thread, *timer, sets);
}

Outcome timer_create_call(Machine& machine, Thread& thread) {
  Process& process = thread.process;
  const int id = process.timers.empty() ? 0 : process.timers.rbegin()->first + 1;
  const sigevent event =
      thread.argument(1) == 0 ? sigevent{{id}, SIGALRM, SIGEV_SIGNAL, {}} : thread.read<sigevent>(thread.argument(1));
  const bool signals = event.sigev_notify != SIGEV_NONE;
  if (signals && (event.sigev_signo <= 0 || event.sigev_signo >= NSIG)) return -EINVAL;
  thread.write(thread.argument(2), id);
  siginfo_t signal{};
  signal.si_signo = event.sigev_signo;
  signal.si_code = SI_TIMER;
  signal.si_timerid = id;
  signal.si_value = event.sigev_value;
  const pid_t receiver = event.sigev_notify == SIGEV_THREAD_ID ? event._sigev_un._tid : 0;
  IntervalTimer& timer = *(process.timers[id] = std::make_shared<IntervalTimer>(machine.agenda));
  timer.clock = thread.int_argument(0);
  timer.notify = [=, &machine, &process] {
    if (signals) send_timer_signal(machine, process, receiver, signal);
  };
  return 0;
}

Outcome timer_call(Machine& machine, Thread& thread) {
  const auto timer = thread.process.timers.find(thread.int_argument(0));
  if (timer == thread.process.timers.end()) return -EINVAL;
  if (thread.number() == SYS_timer_settime || thread.number() == SYS_timer_gettime)
    return exchange_time(machine, thread, *timer->second, thread.number() == SYS_timer_settime);
  if (thread.number() == SYS_timer_delete) thread.process.timers.erase(timer);
  return 0;  // no expiration counts as an overrun
}

IntervalTimer& alarm_of(Machine& machine, Process& process) {
  if (!process.alarm) {
    process.alarm = std::make_shared<IntervalTimer>(machine.agenda);
    process.alarm->notify = [&machine, id = process.id] { send_signal(machine, id, SIGALRM); };
  }
  return *process.alarm;
}

Outcome alarm_call(Machine& machine, Thread& thread) {
  IntervalTimer& timer = alarm_of(machine, thread.process);
  const long left = std::chrono::ceil<std::chrono::seconds>(timer.left(machine.now())).count();
  const std::chrono::seconds wanted(static_cast<unsigned>(thread.argument(0)));
  timer.set(wanted == 0s ? never : machine.now() + wanted, 0s);
  return left;
}

// The timers that count CPU time never expire.
Outcome itimer_call(Machine& machine, Thread& thread) {
  IntervalTimer& timer = alarm_of(machine, thread.process);
  const bool is_real = thread.int_argument(0) == ITIMER_REAL, sets = thread.number() == SYS_setitimer;
  const itimerval before{to_timeval(timer.interval), to_timeval(timer.left(machine.now()))};
  if (is_real && sets) {
    const auto [interval, value] = thread.read<itimerval>(thread.argument(1));
    timer.set(to_time(value) == 0ns ? never : machine.now() + to_time(value), to_time(interval));
  }
  thread.write(thread.argument(sets ? 2 : 1), is_real ? before : itimerval{});
  return 0;
}

}  // namespace

Time deadline_after(const Machine& machine, const Thread& thread, Word timespec_address) {
  return timespec_address == 0 ? never : machine.now() + from_timespec(thread.read<timespec>(timespec_address));
}

Time deadline_at(const Machine& machine, const Thread& thread, clockid_t clock, Word timespec_address) {
  if (timespec_address == 0) return never;
  return std::max(machine.now(),
                  from_timespec(thread.read<timespec>(timespec_address)) - clock_offset(machine, thread, clock));
}

void lend_timer(const Thread& thread, PageClock& page) {
  const auto file = thread.process.files.find(thread.last_timer);
  const IntervalTimer* const timer = file == thread.process.files.end() ? nullptr : file->second.timer.get();
  page.timer.descriptor = -1;
  if (timer == nullptr || timer->interval > 0ns) return;
  page.timer = {thread.last_timer, timer->due == never ? 0 : timer->due.count(), timer->has_expired};
}

void take_back_timer(const Thread& thread, const PageClock& page) {
  if (page.timer.descriptor < 0) return;
  IntervalTimer& timer = *thread.process.files.at(thread.last_timer).timer;
  const Time due = page.timer.due == 0 ? never : Time(page.timer.due);
  if (due != timer.due) timer.set(due, 0ns);
  timer.has_expired = page.timer.has_expired != 0;
}

Time from_timespec(const timespec& time) {
  constexpr long farthest = 5'000'000'000;  // so that sums do not overflow
  return std::chrono::seconds(std::clamp(time.tv_sec, 0L, farthest)) + Time(std::clamp(time.tv_nsec, 0L, farthest));
}

timespec to_timespec(Time time) {
  return {time / 1s, (time % 1s).count()};
}

timeval to_timeval(Time time) {
  return {time / 1s, time % 1s / 1us};
}

Time to_time(const timeval& time) {
  return from_timespec({time.tv_sec, 0}) + std::chrono::microseconds(static_cast<unsigned>(time.tv_usec));
}

CallRules time_calls() {
  return {{SYS_clock_gettime, clock_gettime_call},
          {SYS_gettimeofday, gettimeofday_call},
          {SYS_time, time_call},
          {SYS_nanosleep, sleep_call},
          {SYS_clock_nanosleep, sleep_call},
          {SYS_timerfd_create, timerfd_create_call},
          {SYS_timerfd_settime, timerfd_time_call},
          {SYS_timerfd_gettime, timerfd_time_call},
          {SYS_adjtimex, adjtime_call},
          {SYS_clock_adjtime, adjtime_call},
          {SYS_timer_create, timer_create_call},
          {SYS_timer_settime, timer_call},
          {SYS_timer_gettime, timer_call},
          {SYS_timer_getoverrun, timer_call},
          {SYS_timer_delete, timer_call},
          {SYS_alarm, alarm_call},
          {SYS_setitimer, itimer_call},
          {SYS_getitimer, itimer_call}};
}

}  // namespace ordeal::simulator
