// File descriptors that close themselves. Any thread may call the const functions.

#pragma once

#include <fcntl.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace ordeal::os {

class Descriptor {
 public:
  explicit Descriptor(int number = -1) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(other.release()) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~Descriptor() { close(); }

  int get() const { return number_; }
  bool is_open() const { return number_ >= 0; }
  int release() { return std::exchange(number_, -1); }
  void close() {
    if (is_open()) ::close(release());
  }

  // Reads and writes continue after a signal. If they fail, with -1 or false, errno has the reason.
  ssize_t read_some(std::span<char> into) const;
  bool write_all(std::string_view bytes) const;
  bool write_at(std::uint64_t offset, std::string_view bytes) const;
  std::string read_at(std::uint64_t offset, std::uint64_t length) const;  // shorter at the end of the file or an error
  std::string read_rest() const;                                          // up to the end of the file or an error
  std::uint64_t size() const;                                             // 0 if it is not a file

 private:
  int number_;
};

// The descriptors below are closed on exec.

Descriptor open_file(const std::string& path, int flags = O_RDONLY);  // if it is not open, errno has the reason

// An anonymous file to which all writes append. Unlike a pipe it never blocks a writer. Throws std::system_error.
Descriptor memory_file(std::string_view content = "");

struct Pipe {
  Pipe();  // throws std::system_error
  Descriptor read_end, write_end;
};

// Wakes a thread that waits in poll(): descriptor() is readable from notify() until clear().
class Wakeup {
 public:
  int descriptor() const { return event_.get(); }
  void notify() const { eventfd_write(descriptor(), 1); }
  void clear() const {
    eventfd_t times = 0;
    eventfd_read(descriptor(), &times);
  }

 private:
  Descriptor event_{eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
};

// Waits for one of poll()'s `events`. Returns false at the deadline, or after a signal.
bool await_ready(int descriptor, short events, std::chrono::steady_clock::time_point deadline);

}  // namespace ordeal::os
