// An open file, pipe or socket that closes itself. One thread.

#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <span>
#include <string_view>
#include <utility>

namespace ordeal::harness {

class OwnedDescriptor {
 public:
  explicit OwnedDescriptor(int number = -1) : number_(number) {}
  OwnedDescriptor(OwnedDescriptor&& other) noexcept : number_(other.release()) {}
  OwnedDescriptor& operator=(OwnedDescriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~OwnedDescriptor() { close(); }

  int get() const { return number_; }
  bool is_open() const { return number_ >= 0; }
  int release() { return std::exchange(number_, -1); }
  void close() {
    if (is_open()) ::close(release());
  }

  // Both go on after a signal. If they fail, with -1 or false, errno says why.
  ssize_t read_some(std::span<char> into) const {
    while (true) {
      const ssize_t got = ::read(number_, into.data(), into.size());
      if (got >= 0 || errno != EINTR) return got;
    }
  }
  bool write_all(std::string_view bytes) const {
    while (!bytes.empty()) {
      const ssize_t written = ::write(number_, bytes.data(), bytes.size());
      if (written < 0 && errno != EINTR) return false;
      if (written > 0) bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return true;
  }

 private:
  int number_;
};

// A new pipe, which is closed on exec. If none can be made, it is not open, and errno says why.
struct OwnedPipe {
  OwnedPipe() {
    int ends[2] = {};
    if (::pipe2(ends, O_CLOEXEC) != 0) return;
    read_end = OwnedDescriptor(ends[0]);
    write_end = OwnedDescriptor(ends[1]);
  }
  bool is_open() const { return read_end.is_open(); }

  OwnedDescriptor read_end, write_end;
};

}  // namespace ordeal::harness
