#include "checker/linearizability/problem/budget.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::checker {

Budget::Exceeded over_a_limit(const LinearizableOptions& options, std::size_t bytes) {
  if (options.cancelled && options.cancelled()) return Budget::Exceeded::cancelled;
  const std::size_t held = options.memory_in_use ? std::max(bytes, options.memory_in_use()) : bytes;
  if (held > options.memory_limit) return Budget::Exceeded::memory;
  if (options.elapsed && options.elapsed() > options.time_limit) return Budget::Exceeded::time;
  return Budget::Exceeded::nothing;
}

bool is_out_of_time(const LinearizableOptions& options) {
  return (options.cancelled && options.cancelled()) || (options.elapsed && options.elapsed() > options.time_limit);
}

std::string in_words(Budget::Exceeded exceeded, const LinearizableOptions& options) {
  switch (exceeded) {
    case Budget::Exceeded::time:
      return fmt::format("the time limit of {:g} s was reached (raise --time-limit, or check.time-limit in a plan)",
                         std::chrono::duration<double>(options.time_limit).count());
    case Budget::Exceeded::memory:
      return fmt::format(
          "the memory limit of {} MiB was reached (raise --memory-limit, or check.memory-limit in a plan)",
          options.memory_limit >> 20);
    case Budget::Exceeded::cancelled:
      return "the check was interrupted";
    default:
      return "the search was abandoned";
  }
}

}  // namespace ordeal::checker
