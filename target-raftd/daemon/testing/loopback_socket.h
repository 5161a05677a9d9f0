// A blocking TCP socket on loopback, for tests. It waits for a minute at most. One thread.

#pragma once

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdint>
#include <string>
#include <string_view>

namespace raftd::daemon {

class LoopbackSocket {
 public:
  LoopbackSocket() {
    for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO}) set(option, timeval{.tv_sec = 60, .tv_usec = 0});
  }
  ~LoopbackSocket() { ::close(fd_); }
  LoopbackSocket(const LoopbackSocket&) = delete;
  LoopbackSocket& operator=(const LoopbackSocket&) = delete;

  int descriptor() const { return fd_; }

  template <typename T>
  void set(int option, const T& value) {
    ASSERT_EQ(::setsockopt(fd_, SOL_SOCKET, option, &value, sizeof value), 0);
  }

  bool bind(int port) { return at_port(::bind, port); }
  bool connect(int port) { return at_port(::connect, port); }

  // Returns false when the other side has closed.
  bool send(std::string_view bytes) {
    while (!bytes.empty()) {
      const ssize_t sent = ::send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
      if (sent < 0) return false;
      bytes.remove_prefix(static_cast<std::size_t>(sent));
    }
    return true;
  }

  // Appends what arrives next. Returns false when the other side has closed, or, with errno EAGAIN, stays silent.
  bool receive_more(std::string& all) {
    char bytes[65536];
    const ssize_t size = ::recv(fd_, bytes, sizeof bytes, 0);
    if (size > 0) all.append(bytes, static_cast<std::size_t>(size));
    return size > 0;
  }

 private:
  bool at_port(int (*call)(int, const sockaddr*, socklen_t), int port) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(static_cast<std::uint16_t>(port));
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return call(fd_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  }

  int fd_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
};

}  // namespace raftd::daemon
