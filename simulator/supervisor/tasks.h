// What the simulator knows about hosts, processes and threads. Only the supervisor's thread.

#pragma once

#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "simulator/guest/requests.h"
#include "simulator/model/network.h"
#include "simulator/supervisor/poller.h"
#include "simulator/supervisor/tracee.h"

namespace ordeal::simulator {

class Socket;
struct IntervalTimer;
struct SignalPipe;
struct Thread;

// A network namespace.
struct Host {
  std::uint16_t number;  // as in TraceEvent
  Ip address;
  ino_t network_namespace;
  guest::HostHandle handle;
  RandomStream random;
  std::uint64_t programs = 0;                    // how many it has started
  os::Descriptor raw_socket = os::Descriptor();  // delivers datagrams

  nemesis::ClockSetting clocks{};
  Time latest_monotonic{};  // so that a slow clock never goes back
  guest::ClockReads wall_reads{}, monotonic_reads{};

  // What to add to virtual time.
  Time wall_offset(Time now) const {
    return std::max(-now, wall_clock_offset + Time(clocks.wall.at((now + wall_clock_offset).count())));
  }
  Time monotonic_offset(Time now) const {
    return std::max(Time(clocks.monotonic.at(now.count())), latest_monotonic - now);
  }
};

// What the simulator keeps for a file descriptor of a process.
struct FileState {
  std::shared_ptr<Poller::Watch> epoll{};
  std::shared_ptr<IntervalTimer> timer{};
  std::shared_ptr<Socket> socket{};
  std::shared_ptr<SignalPipe> signals{};
};

struct Process {
  pid_t id;
  os::Descriptor pidfd;
  Host* host;
  RandomStream random;
  // The harness is trusted not to act on /proc, file times or the number of CPUs, which saves most of its stops.
  bool is_harness;
  guest::ChannelId disk_channel = 0;
  std::map<int, FileState> files{};

  std::vector<Thread*> threads{};  // the first is the leader
  std::uint64_t children = 0;      // threads and processes that it has created
  ino_t pid_namespace = 0;         // 0: that of the supervisor
  pid_t parent = 0, parent_thread = 0;
  int parent_death_signal = 0;
  bool holds_parent = false;  // from vfork until exec
  bool is_stopped = false, was_signaled = false;
  std::shared_ptr<IntervalTimer> alarm{};
  std::map<int, std::shared_ptr<IntervalTimer>> timers{};  // of timer_create()
  bool stops_at_writes = false;
  std::map<int, os::Descriptor> connected_datagrams{};  // copies of its UDP sockets that must stay unused
  std::list<std::pair<Time, std::string>> refusals{};   // the latest things that the simulator has denied it

  os::Descriptor duplicate(int descriptor) const;  // not open: the process has no such descriptor
};

// What becomes of a system call.
struct Outcome {
  enum class Kind : std::uint8_t { result, result_then_yield, kernel, wait };
  enum class OnSignal : std::uint8_t {
    fail,     // with EINTR
    restart,  // if the handler has SA_RESTART
    ignore,
  };

  Outcome(long value) : result(value) {}  // or -errno
  static Outcome yielding(long value) { return {Kind::result_then_yield, value}; }
  static Outcome pass() { return {Kind::kernel, 0}; }
  // The handler is called again at that time, or when the thread is woken, which may happen for no reason.
  static Outcome wait(Time time, OnSignal signal = OnSignal::fail) {
    Outcome outcome{Kind::wait, 0};
    outcome.until = time;
    outcome.on_signal = signal;
    return outcome;
  }

  Kind kind = Kind::result;
  long result;
  Time until = never;
  OnSignal on_signal = OnSignal::fail;

 private:
  Outcome(Kind what, long value) : kind(what), result(value) {}
};

struct Machine;
using CallHandler = Outcome (*)(Machine&, Thread&);

// The state of a system call from one call of its handler to the next.
struct OpenCall {
  CallHandler handler = nullptr;
  bool has_waited = false;
  Time deadline = never;
  Word waits_for_signals = 0;  // a set that the call accepts although the thread blocks it
  std::list<Poller::Watch> watches{};
  std::shared_ptr<Poller::Watch> epoll{};
  bool waits_for_child = false;

  struct Futex {
    Word address;
    std::uint32_t value, bits;
    std::uint64_t order;
    bool is_shared;
  };
  std::optional<Futex> futex{};  // reset by the thread that wakes it

  bool syncs = false, was_relayed = false;
  std::optional<guest::AnswerDiskCall> disk_answer{};
};

struct Thread : Tracee {
  Thread(pid_t thread, Process& owner, Agenda& agenda, const std::function<void(Thread&)>& run)
      : Tracee(thread),
        process(owner),
        random(owner.random.child(++owner.children)),
        turn(agenda, [this, &run] { run(*this); }) {}

  // A field of /proc/ID/status such as NSpid, as the thread's own PID namespace sees it.
  pid_t id_in_namespace(const std::string& field) const;

  Process& process;
  const pid_t own_id = process.pid_namespace == 0 ? id : id_in_namespace("NSpid");
  RandomStream random;
  const std::uint64_t ordinal = id == process.id ? 0 : process.children;
  Timer turn;
  std::optional<std::set<guest::ChannelId>> holders;  // of this turn, once it was announced (guest::HoldTurns)
  std::optional<OpenCall> call;                       // nullopt: it is ready to run
  bool is_in_vfork = false, is_exiting = false, has_ended = false;
  int last_timer = -1;  // its descriptor
  int empty_polls = 0;  // in this turn
  bool may_have_signal = false;
  bool blocks_in_kernel = false;        // it has done so before (watchdog.h)
  std::optional<long> call_to_restart;  // after the signal that comes next
};

}  // namespace ordeal::simulator
