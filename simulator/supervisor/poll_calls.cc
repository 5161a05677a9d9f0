// epoll, poll and select. The kernel decides what is ready: the supervisor asks it about copies of the descriptors,
// with a timeout of 0, and does the waiting itself.

#include <poll.h>

#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {
namespace {

constexpr Word max_descriptors = 1 << 20;

// A thread that only polls would never let another run. So it waits after a while, as if it had been preempted.
bool returns_at_once(Thread& thread, int timeout) {
  constexpr int polls_per_turn = 16;
  return timeout == 0 && !thread.call->has_waited && ++thread.empty_polls < polls_per_turn;
}

Time deadline_in_milliseconds(const Machine& machine, int timeout) {
  return timeout < 0 ? never : machine.now() + std::chrono::milliseconds(std::max(timeout, 1));
}

// An event loop waits thousands of times, so the copy of its descriptor is kept.
std::shared_ptr<Poller::Watch> watch_epoll(Machine& machine, Process& process, int descriptor) {
  std::shared_ptr<Poller::Watch>& watch = process.files[descriptor].epoll;
  if (watch) return watch;
  os::Descriptor copy = process.duplicate(descriptor);
  if (!copy.is_open()) return nullptr;
  const auto wake_waiters = [&machine, &process, descriptor](std::uint32_t) {
    if (machine.poller.reports_echoes()) return;
    for (Thread* thread : process.threads) {
      if (thread->call && thread->call->epoll && thread->int_argument(0) == descriptor) machine.wake(*thread);
    }
  };
  return watch = std::make_shared<Poller::Watch>(machine.poller, std::move(copy), EPOLLIN, wake_waiters);
}

Outcome epoll_create_call(Machine&, Thread& thread) {
  const long descriptor = thread.execute(thread.number(), thread.arguments());
  thread.process.files.erase(static_cast<int>(descriptor));  // the harness closes descriptors unseen
  return descriptor;
}

Outcome epoll_wait_call(Machine& machine, Thread& thread) {
  OpenCall& call = *thread.call;
  if (!call.has_waited) {
    call.deadline = deadline_in_milliseconds(machine, thread.int_argument(3));
    call.epoll = watch_epoll(machine, thread.process, thread.int_argument(0));
    if (!call.epoll) return -EBADF;
  }
  std::array<epoll_event, 256> events;
  const int count =
      ::epoll_wait(call.epoll->descriptor(), events.data(), std::min<int>(events.size(), thread.int_argument(2)), 0);
  if (count < 0) return -errno;
  if (count > 0) thread.write(thread.argument(1), events.data(), static_cast<std::size_t>(count));
  if (count > 0 || has_timed_out(machine, thread) || returns_at_once(thread, thread.int_argument(3))) return count;
  return wait_with_mask(thread, thread.number() == SYS_epoll_pwait ? thread.argument(4) : 0);
}

// Sets `revents`. False: the thread has to wait, and will be woken. Hang-ups and errors count only if they are asked
// for or in `always`.
bool poll_copies(Machine& machine, Thread& thread, std::vector<pollfd>& entries, int always) {
  constexpr int invalid = std::numeric_limits<int>::max();
  std::vector<os::Descriptor> copies;
  std::vector<pollfd> polled = entries;
  for (pollfd& entry : polled) {
    copies.push_back(entry.fd < 0 ? os::Descriptor() : thread.process.duplicate(entry.fd));
    if (entry.fd >= 0) entry.fd = copies.back().is_open() ? copies.back().get() : invalid;
  }
  TEMP_FAILURE_RETRY(::poll(polled.data(), polled.size(), 0));
  for (std::size_t at = 0; at < entries.size(); ++at)
    entries[at].revents = static_cast<short>(polled[at].revents & (entries[at].events | always));
  if (std::ranges::any_of(entries, &pollfd::revents) || has_timed_out(machine, thread)) return true;
  for (std::size_t at = 0; at < entries.size() && !thread.call->has_waited; ++at) {
    if (!copies[at].is_open()) continue;
    thread.call->watches.emplace_back(machine.poller, std::move(copies[at]),
                                      static_cast<std::uint16_t>(entries[at].events),
                                      [&](std::uint32_t) { machine.wake(thread); });
  }
  return false;
}

Outcome poll_call(Machine& machine, Thread& thread) {
  const bool is_ppoll = thread.number() == SYS_ppoll;
  const auto count = static_cast<unsigned>(thread.argument(1));
  if (count > max_descriptors) return -EINVAL;
  if (!thread.call->has_waited) {
    thread.call->deadline = is_ppoll ? deadline_after(machine, thread, thread.argument(2))
                                     : deadline_in_milliseconds(machine, thread.int_argument(2));
  }
  std::vector<pollfd> entries = thread.read_array<pollfd>(thread.argument(0), count);
  if (!poll_copies(machine, thread, entries, POLLHUP | POLLERR | POLLNVAL) &&
      (is_ppoll || !returns_at_once(thread, thread.int_argument(2))))
    return wait_with_mask(thread, is_ppoll ? thread.argument(3) : 0);
  thread.write(thread.argument(0), entries.data(), entries.size());
  return std::ranges::count_if(entries, &pollfd::revents);
}

// Linux reports the time that is left, and loops around select() rely on that.
void update_select_timeout(const Machine& machine, Thread& thread) {
  const bool has_timeval = thread.number() == SYS_select;
  const Word address = thread.argument(4);
  Time& deadline = thread.call->deadline;
  if (address == 0) return;
  if (!thread.call->has_waited) {
    deadline =
        has_timeval ? machine.now() + to_time(thread.read<timeval>(address)) : deadline_after(machine, thread, address);
    return;
  }
  const Time left = std::max(deadline - machine.now(), Time(0));
  has_timeval ? thread.write(address, to_timeval(left)) : thread.write(address, to_timespec(left));
}

Outcome select_call(Machine& machine, Thread& thread) {
  constexpr std::array<short, 3> events_of_set{POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  const auto count = static_cast<unsigned>(thread.argument(0));
  if (count > max_descriptors) return -EINVAL;
  update_select_timeout(machine, thread);
  std::array<std::vector<std::uint8_t>, 3> sets;
  std::vector<pollfd> entries;
  for (std::size_t set = 0; set < sets.size(); ++set) {
    if (thread.argument(set + 1) == 0) continue;
    sets[set] = thread.read_array<std::uint8_t>(thread.argument(set + 1), (count + 7) / 8);
    for (unsigned bit = 0; bit < count; ++bit) {
      if ((sets[set][bit / 8] >> bit % 8 & 1) != 0) entries.push_back({static_cast<int>(bit), events_of_set[set], 0});
    }
  }
  if (!poll_copies(machine, thread, entries, POLLNVAL)) {
    const bool has_mask = thread.number() == SYS_pselect6 && thread.argument(5) != 0;
    return wait_with_mask(thread, has_mask ? thread.read<Word>(thread.argument(5)) : 0);
  }
  if (std::ranges::count(entries, POLLNVAL, &pollfd::revents) > 0) return -EBADF;
  for (std::size_t set = 0; set < sets.size(); ++set) {
    for (const auto& [bit, events, found] : entries) {
      if (events == events_of_set[set] && found == 0)
        sets[set][static_cast<unsigned>(bit) / 8] ^= static_cast<std::uint8_t>(1 << bit % 8);
    }
    thread.write(thread.argument(set + 1), sets[set].data(), sets[set].size());
  }
  return std::ranges::count_if(entries, &pollfd::revents);
}

}  // namespace

CallRules poll_calls() {
  // Without a timeout, these calls do not wait. Go and libuv use epoll_pwait() very often, and yield by reading the
  // clock.
  constexpr std::uint32_t nonzero = ~0U;
  return {{SYS_epoll_create, epoll_create_call, CallRule::silent},
          {SYS_epoll_create1, epoll_create_call, CallRule::silent},
          {SYS_epoll_wait, epoll_wait_call, CallRule::step, {3, nonzero, /*only_for_harness=*/true}},
          {SYS_epoll_pwait, epoll_wait_call, CallRule::step, {3, nonzero}},
          {SYS_poll, poll_call, CallRule::step, {2, nonzero, /*only_for_harness=*/true}},
          {SYS_ppoll, poll_call},
          {SYS_select, select_call},
          {SYS_pselect6, select_call}};
}

}  // namespace ordeal::simulator
