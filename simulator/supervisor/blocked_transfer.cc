// If the kernel had transferred nothing when the call was interrupted, the call is repeated once its descriptor is
// ready. Otherwise the supervisor transfers the rest, because programs expect a blocking write to be complete.
// Nothing reports when a file lock is released, so a call that waits for one is repeated at intervals.

#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include "simulator/supervisor/calls.h"

namespace ordeal::simulator {
namespace {

constexpr long receiving_calls[] = {SYS_read, SYS_readv, SYS_recvfrom, SYS_recvmsg, SYS_accept, SYS_accept4};
constexpr long sending_calls[] = {SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg, SYS_sendfile};

std::vector<iovec> buffers_of(const Thread& thread) {
  switch (thread.number()) {
    case SYS_readv:
    case SYS_writev:
      return thread.read_array<iovec>(thread.argument(1), static_cast<unsigned>(thread.argument(2)));
    case SYS_recvmsg:
    case SYS_sendmsg: {
      const auto message = thread.read<msghdr>(thread.argument(1));
      return thread.read_array<iovec>(reinterpret_cast<Word>(message.msg_iov), message.msg_iovlen);
    }
    case SYS_sendfile:  // its callers expect short counts
      return {};
    default:
      return {{reinterpret_cast<void*>(thread.argument(1)), thread.argument(2)}};
  }
}

// Returns the number of bytes, or -errno. The program shares the flags of the file, but does not run meanwhile.
long transfer_without_blocking(const Thread& thread, int file, bool sends, Word address, std::size_t size) {
  std::string bytes(std::min<std::size_t>(size, 256 << 10), '\0');
  if (sends) thread.read(address, bytes.data(), bytes.size());
  const int flags = ::fcntl(file, F_GETFL);
  ::fcntl(file, F_SETFL, flags | O_NONBLOCK);
  long count = sends ? ::write(file, bytes.data(), bytes.size()) : ::read(file, bytes.data(), bytes.size());
  if (count < 0) count = -errno;
  ::fcntl(file, F_SETFL, flags);
  if (!sends && count > 0) thread.write(address, bytes.data(), static_cast<std::size_t>(count));
  return count;
}

// Counts in the register of the result. False: it would block.
bool transfer_rest(Thread& thread, int file, bool sends) {
  auto& done = thread.registers.rax;
  std::size_t start = 0;
  for (const auto& [base, size] : buffers_of(thread)) {
    while (done < start + size) {
      const long count = transfer_without_blocking(thread, file, sends, reinterpret_cast<Word>(base) + done - start,
                                                   start + size - done);
      if (count <= 0) return count != -EAGAIN;
      done += static_cast<Word>(count);
    }
    start += size;
  }
  return true;
}

bool is_same_file(int one, int other) {
  std::array<struct stat, 2> files{};
  return ::fstat(one, &files[0]) == 0 && ::fstat(other, &files[1]) == 0 && files[0].st_dev == files[1].st_dev &&
         files[0].st_ino == files[1].st_ino;
}

}  // namespace

bool is_transfer(long number) {
  return std::ranges::count(receiving_calls, number) + std::ranges::count(sending_calls, number) > 0;
}

bool is_file_lock(long number) {
  return number == SYS_flock || number == SYS_fcntl;
}

Outcome continue_transfer(Machine& machine, Thread& thread) {
  OpenCall& call = *thread.call;
  if (is_file_lock(thread.number())) {
    if (!call.has_waited) call.deadline = machine.now() + std::chrono::milliseconds(5);
    return has_timed_out(machine, thread) ? Outcome::pass() : Outcome::wait(call.deadline, Outcome::OnSignal::restart);
  }
  const bool sends = std::ranges::count(sending_calls, thread.number()) > 0;
  const short events = sends ? POLLOUT : POLLIN;
  if (!call.has_waited) {
    os::Descriptor file = thread.process.duplicate(thread.int_argument(0));
    call.deadline = machine.sockets.deadline(file, sends ? SO_SNDTIMEO : SO_RCVTIMEO, machine.now());
    call.watches.emplace_back(machine.poller, std::move(file), events, [&](std::uint32_t) { machine.wake(thread); });
  }
  pollfd file{call.watches.front().descriptor(), events, 0};
  if (static_cast<long>(thread.registers.rax) > 0) {
    const bool is_over = transfer_rest(thread, file.fd, sends) || has_timed_out(machine, thread) ||
                         (thread.may_have_signal && has_signal(thread));
    return is_over ? static_cast<long>(thread.registers.rax) : Outcome::wait(call.deadline);
  }
  if (call.has_waited && TEMP_FAILURE_RETRY(::poll(&file, 1, 0)) > 0) {
    if (is_same_file(file.fd, thread.process.duplicate(thread.int_argument(0)).get())) return Outcome::pass();
    // Another thread has closed the descriptor, and its number may have been reused. The call keeps the old file.
    if (thread.number() == SYS_accept || thread.number() == SYS_accept4) return -EINVAL;
    thread.registers.rax = 0;
    transfer_rest(thread, file.fd, sends);
    return sends && thread.registers.rax == 0 ? -EPIPE : static_cast<long>(thread.registers.rax);
  }
  if (has_timed_out(machine, thread)) return -EAGAIN;
  return Outcome::wait(call.deadline, call.deadline == never ? Outcome::OnSignal::restart : Outcome::OnSignal::fail);
}

}  // namespace ordeal::simulator
