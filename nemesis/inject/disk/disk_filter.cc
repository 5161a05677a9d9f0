#include "nemesis/inject/disk/disk_filter.h"

#include <fmt/format.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstring>

#include "nemesis/inject/disk/watched_calls.h"
#include "os/process.h"
#include "simulator/guest/guest.h"

namespace ordeal::nemesis {
namespace {

#ifndef SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
#define SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV (1UL << 5)
#endif

constexpr auto load_word(std::size_t offset) {
  return sock_filter{BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<unsigned>(offset)};
}
constexpr auto answer(unsigned action) {
  return sock_filter{BPF_RET | BPF_K, 0, 0, action};
}
// Skips the next `skip` instructions unless the accumulator equals `value`.
constexpr auto unless_equal(unsigned value, unsigned char skip) {
  return sock_filter{BPF_JMP | BPF_JEQ | BPF_K, 0, skip, value};
}
constexpr unsigned low_word_of_argument(std::size_t number) {  // both machines are little-endian
  return static_cast<unsigned>(offsetof(seccomp_data, args) + 8 * number);
}
constexpr auto load_number = load_word(offsetof(seccomp_data, nr));

struct Program {
  std::array<sock_filter, 8 + 2 * (exec_calls.size() + socket_calls.size()) + 8 * watched_calls.size()> code{};
  unsigned short length = 0;
  constexpr void add(sock_filter instruction) { code[length++] = instruction; }
};

//   is it this call?               if not, go to the next rule
//   load the argument, test it     if it does not match, go to the last line here
//   return the answer
//   load the number of the call again
constexpr void add_rule(Program& program, const WatchedCall& call) {
  const unsigned conditions = (call.first.bits != 0 ? 1 : 0) + (call.second.bits != 0 ? 1 : 0);
  program.add(unless_equal(static_cast<unsigned>(call.number),
                           static_cast<unsigned char>(2 * conditions + (conditions > 0 ? 2 : 1))));
  unsigned left = conditions;
  for (const Condition& condition : {call.first, call.second}) {
    if (condition.bits == 0) continue;
    program.add(load_word(low_word_of_argument(condition.argument)));
    const auto test = static_cast<unsigned short>(BPF_JMP | BPF_K | (condition.is_equal ? BPF_JEQ : BPF_JSET));
    program.add({test, 0, static_cast<unsigned char>(2 * --left + 1), condition.bits});
  }
  program.add(answer(SECCOMP_RET_USER_NOTIF));
  if (conditions > 0) program.add(load_number);
}

constexpr void add_rule_in(FilterScope scope, Program& program, WatchedCall call) {
  if (scope.opens && call.kind == CallKind::open) call.first = {};
  if (scope.disk) {
    if (call.kind != CallKind::harmless && (call.kind != CallKind::read || scope.reads)) add_rule(program, call);
  } else if (scope.opens && (call.kind == CallKind::open || call.kind == CallKind::rename)) {
    add_rule(program, call);
  }
}

constexpr Program make_program(FilterScope scope) {
  const sock_filter other_abi = answer(scope.disk ? SECCOMP_RET_USER_NOTIF : SECCOMP_RET_ALLOW);
  Program program;
  program.add(load_word(offsetof(seccomp_data, arch)));
  program.add({BPF_JMP | BPF_JEQ | BPF_K, 1, 0, native});
  program.add(other_abi);
  program.add(load_number);
#if defined(__x86_64__)  // calls of x32 programs have this bit set
  program.add({BPF_JMP | BPF_JGE | BPF_K, 0, 1, __X32_SYSCALL_BIT});
  program.add(other_abi);
#endif
  for (const int number : exec_calls) {
    program.add(unless_equal(static_cast<unsigned>(number), 1));
    program.add(answer(scope.exec || scope.opens ? SECCOMP_RET_USER_NOTIF : SECCOMP_RET_ALLOW));
  }
  for (const int number : socket_calls) {
    if (!scope.sockets) break;
    program.add(unless_equal(static_cast<unsigned>(number), 1));
    program.add(answer(SECCOMP_RET_USER_NOTIF));
  }
  // First the rules with conditions, whose calls are mostly let through. For calls that are always let through, the
  // kernel caches the answer and does not run the filter again.
  for (const bool conditional : {true, false})
    for (const WatchedCall& call : watched_calls)
      if ((call.first.bits != 0) == conditional) add_rule_in(scope, program, call);
  program.add(answer(SECCOMP_RET_ALLOW));
  return program;
}

// One byte, with room for one descriptor. It points into itself, so it must not be copied.
struct Envelope {
  char byte = 'l';
  iovec data{.iov_base = &byte, .iov_len = 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control{};
  msghdr message{.msg_name = nullptr,
                 .msg_namelen = 0,
                 .msg_iov = &data,
                 .msg_iovlen = 1,
                 .msg_control = control.data(),
                 .msg_controllen = control.size(),
                 .msg_flags = 0};
};

int send_descriptor(int socket, int descriptor) noexcept {
  Envelope envelope;
  cmsghdr* header = CMSG_FIRSTHDR(&envelope.message);
  header->cmsg_level = SOL_SOCKET;
  header->cmsg_type = SCM_RIGHTS;
  header->cmsg_len = CMSG_LEN(sizeof(int));
  std::memcpy(CMSG_DATA(header), &descriptor, sizeof descriptor);
  return sendmsg(socket, &envelope.message, MSG_NOSIGNAL) == 1 ? 0 : errno;
}

}  // namespace

int install_disk_filter(int socket) noexcept {
  FilterScope scope;
  recv(socket, &scope, sizeof scope, MSG_DONTWAIT);
  Program filter = make_program(scope);
  // A filter that only observes must not disable setuid programs. In the sandbox, CAP_SYS_ADMIN suffices for it.
  const bool injects = scope.disk || scope.exec || scope.sockets;
  if (injects && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return errno;
  const sock_fprog program{.len = filter.length, .filter = filter.code.data()};
  if (simulator::guest::is_active) {  // the simulator must know when a thread waits, so it relays the calls
    for (sock_filter& instruction : filter.code) {
      if (instruction.code == (BPF_RET | BPF_K) && instruction.k == SECCOMP_RET_USER_NOTIF)
        instruction.k = SECCOMP_RET_TRACE;
    }
    ask(simulator::guest::ForwardDiskCalls{scope.channel});
    return syscall(__NR_seccomp, SECCOMP_SET_MODE_FILTER, 0, &program) == 0 ? 0 : errno;
  }
  // Once the listener has received a call, only a fatal signal interrupts its wait (Linux 5.19). Otherwise the signals
  // by which Go's threads preempt each other would restart it again and again.
  long listener = syscall(__NR_seccomp, SECCOMP_SET_MODE_FILTER,
                          SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, &program);
  if (listener < 0 && errno == EINVAL && injects) {
    listener = syscall(__NR_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program);
  }
  if (listener < 0) return scope.disk || scope.sockets ? errno : 0;
  const int error = send_descriptor(socket, static_cast<int>(listener));
  close(static_cast<int>(listener));
  return error;
}

int receive_listener(int socket) noexcept {
  Envelope envelope;
  ssize_t got = 0;
  do {
    got = recvmsg(socket, &envelope.message, MSG_CMSG_CLOEXEC);
  } while (got < 0 && errno == EINTR);
  const cmsghdr* header = got == 1 ? CMSG_FIRSTHDR(&envelope.message) : nullptr;
  if (header == nullptr || header->cmsg_type != SCM_RIGHTS) return -1;
  int descriptor = -1;
  std::memcpy(&descriptor, CMSG_DATA(header), sizeof descriptor);
  return descriptor;
}

std::string why_no_disk_filter() {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return std::strerror(errno);
  const os::Descriptor ours(ends[0]), theirs(ends[1]);
  const int status = os::Process::fork([&] { return install_disk_filter(theirs.get()); }).wait();
  if (status == 0) return "";
  const int error = WIFEXITED(status) ? WEXITSTATUS(status) : EINTR;
  if (error == EBUSY) {
    return "this process already has a seccomp listener, and Linux allows only one; run outside of the program that "
           "installed it, which in WSL2 is mirrored networking";
  }
  return fmt::format(
      "seccomp user notification is unavailable: {}; use Linux 5.5 or later, and start a container with "
      "--security-opt seccomp=unconfined",
      std::strerror(error));
}

}  // namespace ordeal::nemesis
