// The supervisor keeps the wait queues of futexes. The futex words stay in the programs.

#include <fmt/format.h>
#include <linux/futex.h>

#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {
namespace {

constexpr std::uint32_t any_bit = FUTEX_BITSET_MATCH_ANY;

bool is_shared_futex(const Thread& thread) {
  return (thread.argument(1) & FUTEX_PRIVATE_FLAG) == 0;
}

void release_waiter(Machine& machine, Thread& waiter) {
  waiter.call->futex.reset();
  machine.wake(waiter);
}

Outcome futex_wait(Machine& machine, Thread& thread, bool with_bits) {
  OpenCall& call = *thread.call;
  const auto [address, flags, expected, timeout, unused, bits] = thread.arguments();
  if (!call.has_waited) {
    const auto value = thread.read<std::uint32_t>(address);
    if (value != static_cast<std::uint32_t>(expected)) return -EAGAIN;
    const clockid_t clock = (flags & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    call.deadline = with_bits ? deadline_at(machine, thread, clock, timeout) : deadline_after(machine, thread, timeout);
    call.futex = {address, value, with_bits ? static_cast<std::uint32_t>(bits) : any_bit, ++machine.futex_waits,
                  is_shared_futex(thread)};
  }
  if (!call.futex) return 0;
  if (has_timed_out(machine, thread)) return -ETIMEDOUT;
  return Outcome::wait(call.deadline, timeout == 0 ? Outcome::OnSignal::restart : Outcome::OnSignal::fail);
}

// Wakes the longest waiters, and moves the next ones to the futex in the fifth argument.
Outcome futex_wake(Machine& machine, Thread& thread, std::uint32_t bits, long to_wake, long to_move) {
  std::map<std::uint64_t, Thread*> queue;
  for (Thread* other : thread.process.threads) {
    if (!other->call || !other->call->futex) continue;
    const OpenCall::Futex& futex = *other->call->futex;
    if (futex.address == thread.argument(0) && (futex.bits & bits) != 0) queue[futex.order] = other;
  }
  long count = 0;
  for (const auto& [order, waiter] : queue) {
    if (count >= to_wake + to_move) break;
    if (count++ < to_wake) {
      release_waiter(machine, *waiter);
    } else {
      waiter->call->futex->address = thread.argument(4);
    }
  }
  if (thread.process.is_harness) return count;
  // Another process may have mapped the word at any address. Waking too many threads is allowed.
  for (const auto& [id, other] : machine.processes) {
    if (is_shared_futex(thread) && other->host == thread.process.host && id != thread.process.id)
      wake_changed_futexes(machine, *other);
  }
  return count > 0 && thread.random.one_in(4) ? Outcome::yielding(count) : count;  // the woken thread may come first
}

Outcome futex_call(Machine& machine, Thread& thread) {
  const int operation = thread.int_argument(1) & FUTEX_CMD_MASK, count = thread.int_argument(2);
  const auto last = static_cast<std::uint32_t>(thread.argument(5));
  switch (operation) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET:
      return futex_wait(machine, thread, operation == FUTEX_WAIT_BITSET);
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET:
      return futex_wake(machine, thread, operation == FUTEX_WAKE ? any_bit : last, std::max(count, 1), 0);
    case FUTEX_CMP_REQUEUE:
      if (thread.read<std::uint32_t>(thread.argument(0)) != last) return -EAGAIN;
      [[fallthrough]];
    case FUTEX_REQUEUE:
      return futex_wake(machine, thread, any_bit, count, thread.int_argument(3));
    default:
      machine.unsupported(thread, fmt::format("called futex with the unsupported operation {}", operation));
  }
}

}  // namespace

void wake_changed_futexes(Machine& machine, Process& process) {
  for (Thread* thread : process.threads) {
    if (!thread->call || !thread->call->futex || !thread->call->futex->is_shared) continue;
    try {
      if (thread->read<std::uint32_t>(thread->call->futex->address) == thread->call->futex->value) continue;
    } catch (const BadAddress&) {
      continue;
    }
    release_waiter(machine, *thread);
  }
}

CallRules futex_calls() {
  return {{SYS_futex, futex_call}};
}

}  // namespace ordeal::simulator
