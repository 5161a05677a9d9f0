// Linux AIO. On a tmpfs, the kernel completes reads and writes within io_submit(), so only the waiting is simulated.

#include <linux/aio_abi.h>

#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {
namespace {

Outcome submit_call(Machine& machine, Thread& thread) {
  constexpr Word most_requests = 65536;
  for (const Word request : thread.read_array<Word>(thread.argument(2), std::min(thread.argument(1), most_requests))) {
    const auto code = thread.read<iocb>(request).aio_lio_opcode;
    // Kernel threads would complete these. Programs try a poll at their start, and use epoll if it fails.
    if (code == IOCB_CMD_POLL) return -EINVAL;
    if (code == IOCB_CMD_FSYNC || code == IOCB_CMD_FDSYNC) machine.unsupported(thread, "called io_submit for a sync");
  }
  for (Thread* other : thread.process.threads) {
    if (other->call && other->number() == SYS_io_getevents) machine.wake(*other);
  }
  return Outcome::pass();
}

Outcome getevents_call(Machine& machine, Thread& thread) {
  struct Ring {  // a context is the address of this header
    unsigned id, size, head, tail;
  };
  if (!thread.call->has_waited) thread.call->deadline = deadline_after(machine, thread, thread.argument(4));
  const auto ring = thread.read<Ring>(thread.argument(0));
  const unsigned completed = ring.tail - ring.head + (ring.tail < ring.head ? ring.size : 0);
  if (completed < thread.argument(1) && !has_timed_out(machine, thread)) return Outcome::wait(thread.call->deadline);
  return thread.execute(SYS_io_getevents, {thread.argument(0), 0, thread.argument(2), thread.argument(3)});
}

}  // namespace

CallRules aio_calls() {
  return {{SYS_io_submit, submit_call}, {SYS_io_getevents, getevents_call}};
}

}  // namespace ordeal::simulator
