// File descriptors that close themselves.

#pragma once

#include <sys/eventfd.h>
#include <unistd.h>

#include <utility>

namespace ordeal::nemesis {

// Negative: there is none. One thread at a time.
class Descriptor {
 public:
  explicit Descriptor(int number = -1) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~Descriptor() {
    if (number_ >= 0) close(number_);
  }
  int get() const { return number_; }
  int release() { return std::exchange(number_, -1); }

 private:
  int number_;
};

// Wakes a thread that waits in poll(): descriptor() is readable from notify() until clear(). Any thread.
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

}  // namespace ordeal::nemesis
