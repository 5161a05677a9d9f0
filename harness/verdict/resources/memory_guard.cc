#include "harness/verdict/resources/memory_guard.h"

#include <chrono>
#include <stop_token>
#include <utility>

namespace ordeal::harness {

std::jthread guard_memory(std::function<std::size_t()> in_use, std::size_t limit, std::function<void()> exceeded) {
  return std::jthread([measure = std::move(in_use), limit, report = std::move(exceeded)](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      if (measure() > limit) return report();
      std::this_thread::sleep_for(std::chrono::milliseconds(2));  // a thread can fill a few MiB in this time
    }
  });
}

}  // namespace ordeal::harness
