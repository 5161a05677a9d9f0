// The system calls of simulated programs. Only the supervisor's thread.
//
// A call is native if the kernel executes it deterministically as long as nothing else runs. The seccomp filter stops
// all others. Each *_calls.cc handles one family of them, and a call that none handles ends the simulation.

#pragma once

#include <linux/filter.h>
#include <netinet/in.h>
#include <sys/syscall.h>

#include <cerrno>
#include <csignal>

#include "simulator/supervisor/machine.h"
#include "simulator/supervisor/shared_page.h"

namespace ordeal::simulator {

struct CallRule {
  enum Kind : std::uint8_t {
    step,                // takes virtual time, and is part of the trace
    silent,              // neither, so that the number of such calls, which may depend on PATH, changes nothing
    silent_for_targets,  // and native for the harness
  };
  // Stops the call only if the argument has one of these bits.
  struct Condition {
    std::uint8_t argument = 0;
    std::uint32_t bits = 0;         // 0: always
    bool only_for_harness = false;  // targets are always stopped
  };

  long number;
  CallHandler handler;
  Kind kind = step;
  Condition only_if{};
};
using CallRules = std::vector<CallRule>;

CallRules aio_calls();
CallRules datagram_calls();
CallRules file_calls();
CallRules futex_calls();
CallRules guest_calls();
CallRules poll_calls();
CallRules process_calls();
CallRules signal_calls();
CallRules socket_calls();
CallRules time_calls();

template <long Result>
Outcome always_return(Machine&, Thread&) {
  return Result;
}
inline Outcome always_pass(Machine&, Thread&) {
  return Outcome::pass();
}

// call_table.cc
const CallRule& rule_for(const Thread& thread);
std::string call_name(long number);
std::vector<sock_filter> harness_filter();
std::vector<sock_filter> target_filter();  // added to the inherited filter of the harness
std::vector<sock_filter> write_filter();   // added once a process opens a file whose writes are synchronous

// blocked_transfer.cc: a native call such as read() that the watchdog has found blocked, and has interrupted.
bool is_transfer(long number);
bool is_file_lock(long number);
Outcome continue_transfer(Machine& machine, Thread& thread);

// datagram_calls.cc. The handlers pass on the calls for other kinds of socket.
Outcome bind_datagram_socket(Machine& machine, Thread& thread);
void reject_connected_datagrams(Machine& machine, const Thread& thread);  // throws Unsupported if one has data
Outcome connect_datagram_socket(Machine& machine, Thread& thread);
void deliver_datagram(Machine& machine, Segment datagram);

// socket_calls.cc
std::optional<Address> read_address(const Thread& thread, Word name);  // nullopt: it is no IP address
std::string socket_name(Address address, int family = AF_INET);        // a sockaddr_in or sockaddr_in6
std::optional<Ip> route(const Machine& machine, Ip from, Address to);  // the host; nullopt: unreachable

// file_calls.cc: delays syncs, and lets the harness decide on calls that change files. nullopt: the call may proceed.
std::optional<Outcome> intercept_disk_call(Machine& machine, Thread& thread);

// guest_calls.cc: whether the thread, whose turn has come, must wait for a guest::ReleaseTurn.
bool is_turn_held(Machine& machine, Thread& thread);

// futex_calls.cc: wakes the waiters on shared futexes whose value has changed, such as the ID of a thread that ended.
void wake_changed_futexes(Machine& machine, Process& process);

// signal_calls.cc
void send_signal(Machine& machine, pid_t process, int signal);  // ignores a process that has ended
void announce_signal(Process& process, int signal);             // which the kernel has already queued
// To one thread of the process, or to any if `thread` is 0.
void send_timer_signal(Machine& machine, Process& process, pid_t thread, const siginfo_t& signal);
// Call it when the thread is about to receive the signal. True: its process has ended.
bool crash_first_of_namespace(Machine& machine, Thread& thread, int signal);
bool has_signal(const Thread& thread, std::optional<Word> blocked = {});
// For calls such as ppoll(), which replace the signal mask with the one at `mask_address` unless that is 0.
Outcome wait_with_mask(Thread& thread, Word mask_address);

// time_calls.cc. For a null pointer, both return `never`.
Time deadline_after(const Machine& machine, const Thread& thread, Word timespec_address);
Time deadline_at(const Machine& machine, const Thread& thread, clockid_t clock, Word timespec_address);
// Before and after a thread runs: lets it set its timer through the shared page.
void lend_timer(const Thread& thread, PageClock& page);
void take_back_timer(const Thread& thread, const PageClock& page);
Time from_timespec(const timespec& time);
timespec to_timespec(Time time);
timeval to_timeval(Time time);
Time to_time(const timeval& time);

// Even a deadline in the past makes a call wait once, so that a loop around it lets other threads run.
inline bool has_timed_out(const Machine& machine, const Thread& thread) {
  return thread.call->has_waited && machine.now() >= thread.call->deadline;
}

}  // namespace ordeal::simulator
