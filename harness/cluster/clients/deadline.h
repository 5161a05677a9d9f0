// The time limit of an operation that is made of several requests. Plain values; any thread.

#pragma once

#include <algorithm>
#include <chrono>

namespace ordeal::harness {

class Deadline {
 public:
  static constexpr int patience = 5;  // all requests together may take this many times the timeout of one

  // `timeout` applies to each request.
  explicit Deadline(std::chrono::nanoseconds timeout)
      : timeout_(timeout), end_(std::chrono::steady_clock::now() + patience * timeout) {}
  bool passed() const { return left().count() <= 0; }
  std::chrono::nanoseconds of_one_request() const { return std::min(timeout_, left()); }

 private:
  std::chrono::nanoseconds left() const { return end_ - std::chrono::steady_clock::now(); }

  std::chrono::nanoseconds timeout_;
  std::chrono::steady_clock::time_point end_;
};

}  // namespace ordeal::harness
