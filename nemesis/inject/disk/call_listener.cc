#include "nemesis/inject/disk/call_listener.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <stdexcept>
#include <utility>
#include <vector>

#include "nemesis/inject/disk/disk_filter.h"
#include "nemesis/inject/disk/node_call.h"
#include "nemesis/inject/disk/watched_calls.h"

namespace ordeal::nemesis {
namespace {

// It neither creates nor truncates, so the disk has no rule for it, and would take it for a 32-bit call.
bool is_plain_open(const seccomp_data& call) {
  const auto opens = [&](const WatchedCall& rule) { return rule.number == call.nr && rule.kind == CallKind::open; };
  return call.arch == native && rule_of(call) == nullptr && std::ranges::any_of(watched_calls, opens);
}

}  // namespace

CallListener::CallListener(Handlers handlers) : handlers_(std::move(handlers)) {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    throw std::runtime_error(
        fmt::format("cannot intercept a node's system calls: {}; raise ulimit -n", std::strerror(errno)));
  socket_ = os::Descriptor(ends[0]);
  child_socket_ = os::Descriptor(ends[1]);
  FilterScope scope{.disk = handlers_.disk_call != nullptr,
                    .exec = handlers_.before_exec != nullptr,
                    .reads = handlers_.with_reads,
                    .opens = handlers_.observe != nullptr,
                    .sockets = handlers_.socket_call != nullptr};
  if (simulator::guest::is_active) scope.channel = channel_.emplace().id();
  socket_.write_all({reinterpret_cast<const char*>(&scope), sizeof scope});
  thread_ = std::thread([this] { channel_ ? receive_simulated() : receive(); });
}

void CallListener::stop() {
  stop_.notify();
  if (thread_.joinable()) thread_.join();
}

// false: stop() was called, or all processes have exited.
bool CallListener::await_input(int descriptor) const {
  std::array<pollfd, 2> polled{pollfd{.fd = descriptor, .events = POLLIN, .revents = 0},
                               pollfd{.fd = stop_.descriptor(), .events = POLLIN, .revents = 0}};
  TEMP_FAILURE_RETRY(poll(polled.data(), polled.size(), -1));
  return polled[1].revents == 0 && (polled[0].revents & POLLIN) != 0;
}

void CallListener::receive() {
  if (await_input(socket_.get())) listener_ = os::Descriptor(receive_listener(socket_.get()));
  socket_.close();
  if (!listener_.is_open()) return;  // the node was not started after all
  // From Linux 6.6 on, the node and this thread then take turns on one CPU instead of waking another.
  constexpr unsigned long set_flags = SECCOMP_IOW(4, __u64), synchronous_wakeup = 1;
  ioctl(listener_.get(), set_flags, synchronous_wakeup);
  seccomp_notif_sizes sizes{};
  syscall(__NR_seccomp, SECCOMP_GET_NOTIF_SIZES, 0, &sizes);
  std::vector<char> buffer(std::max<std::size_t>(sizes.seccomp_notif, sizeof(seccomp_notif)));
  while (await_input(listener_.get())) {
    std::memset(buffer.data(), 0, buffer.size());
    auto* call = reinterpret_cast<seccomp_notif*>(buffer.data());
    if (ioctl(listener_.get(), SECCOMP_IOCTL_NOTIF_RECV, call) == 0) handle(*call);
  }
}

void CallListener::receive_simulated() {
  while (await_input(channel_->descriptor())) {
    while (const auto message = channel_->receive()) {
      seccomp_notif call{};
      std::memcpy(&call, message->bytes.data(), sizeof call);
      handle(call);
    }
  }
}

void CallListener::handle(const seccomp_notif& call) const {
  if (handlers_.socket_call && call.data.arch == native && std::ranges::count(socket_calls, call.data.nr) > 0)
    return handlers_.socket_call(call, *this);
  const auto thread = static_cast<pid_t>(call.pid);
  const std::optional<OpenedFile> opened = opened_file_of(thread, call.data);
  if (opened && handlers_.before_open) handlers_.before_open(*opened);
  if (call.data.arch == native && std::ranges::count(exec_calls, call.data.nr) > 0) {
    if (handlers_.before_exec) handlers_.before_exec(thread);
  } else if (handlers_.disk_call ? !is_plain_open(call.data) : !opened || opened->writes) {
    if (handlers_.observe) handlers_.observe(thread, call.data);
    if (handlers_.disk_call) return handlers_.disk_call(call);
  }
  respond(call.id, 0, /*let_through=*/true);
}

int CallListener::return_descriptor(std::uint64_t call, const os::Descriptor& descriptor, bool closes_on_exec) const {
  seccomp_notif_addfd request{};
  request.id = call;
  request.srcfd = static_cast<std::uint32_t>(descriptor.get());
  request.newfd_flags = closes_on_exec ? O_CLOEXEC : 0;
  const int number = ioctl(listener_.get(), SECCOMP_IOCTL_NOTIF_ADDFD, &request);
  seccomp_notif_resp response{.id = call, .val = number, .error = 0, .flags = 0};
  if (number >= 0) ioctl(listener_.get(), SECCOMP_IOCTL_NOTIF_SEND, &response);
  return number;
}

bool CallListener::respond(std::uint64_t call, int error, bool let_through) const {
  if (channel_) return ask(simulator::guest::AnswerDiskCall{call, error, let_through}) == 0;
  seccomp_notif_resp response{.id = call, .val = 0, .error = -error, .flags = 0};
  if (let_through) response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
  return ioctl(listener_.get(), SECCOMP_IOCTL_NOTIF_SEND, &response) == 0;
}

}  // namespace ordeal::nemesis
