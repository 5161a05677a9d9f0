#include "harness/run/run_display.h"

namespace ordeal::harness {

void RunDisplay::print(const std::string& line) {
  const std::lock_guard lock(mutex_);
  display_.print(line);
}

void RunDisplay::show(Status status) {
  const std::lock_guard lock(mutex_);
  const std::uint64_t returned = status.counts.ok + status.counts.fail + status.counts.info;
  const auto now = std::chrono::steady_clock::now();
  if (returned == 0) measured_at_ = now;  // the display may be older than the clock of a simulation
  const double passed = std::chrono::duration<double>(now - measured_at_).count();
  if (passed > 0.1) {
    ops_per_second_ = static_cast<double>(returned - returned_) / passed;
    returned_ = returned;
    measured_at_ = now;
  }
  status.ops_per_second = ops_per_second_;
  display_.show(status);
}

void RunDisplay::erase() {
  const std::lock_guard lock(mutex_);
  display_.erase();
}

}  // namespace ordeal::harness
