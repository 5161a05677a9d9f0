// Shows on standard error how far `ordeal run` is, and lines that stay. Any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>
#include <string>

#include "harness/report/terminal/status_block.h"

namespace ordeal::harness {

class RunDisplay {
 public:
  void print(const std::string& line);
  void show(Status status);  // computes the operations per second itself
  void erase();              // makes room for other output

 private:
  std::mutex mutex_;  // guards everything below
  StatusDisplay display_{status_on_standard_error()};
  std::chrono::steady_clock::time_point measured_at_ = std::chrono::steady_clock::now();
  std::uint64_t returned_ = 0;  // number of operations at that time
  double ops_per_second_ = 0;
};

}  // namespace ordeal::harness
