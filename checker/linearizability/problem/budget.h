// Bounds the time, memory and steps of a check.  A check owns it, the searches of its keys share it.  Not thread-safe.

#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <string>

#include "checker/linearizable.h"

namespace ordeal::checker {

class Budget {
 public:
  Budget(std::function<std::chrono::nanoseconds()> elapsed, std::chrono::nanoseconds time_limit,
         std::size_t memory_limit)
      : elapsed_(std::move(elapsed)), time_limit_(time_limit), memory_limit_(memory_limit) {}

  enum class Exceeded : std::uint8_t { nothing, time, memory, steps, cancelled };

  // Must be called before a search expands a configuration, with the bytes that the search holds. Looks at the clock
  // only now and then.
  Exceeded spend(std::size_t bytes) {
    if (bytes > memory_limit_) return Exceeded::memory;
    if (steps_left_ == 0) return Exceeded::steps;
    --steps_left_;
    if (++steps_ % 256 != 0) return Exceeded::nothing;
    if (cancelled_ && cancelled_()) return Exceeded::cancelled;
    if (memory_in_use_ && memory_in_use_() > whole_limit_) return Exceeded::memory;
    return elapsed_ && elapsed_() > time_limit_ ? Exceeded::time : Exceeded::nothing;
  }

  // `in_use` tells what the whole check holds. It is asked now and then and compared with `limit`; empty: never.
  void measure_memory(std::function<std::size_t()> in_use, std::size_t limit) {
    memory_in_use_ = std::move(in_use);
    whole_limit_ = limit;
  }
  // `cancelled` is asked now and then; empty: never.
  void cancel_when(std::function<bool()> cancelled) { cancelled_ = std::move(cancelled); }

  std::size_t memory_limit() const { return memory_limit_; }
  // Whether so many more bytes may be held. For use before a large allocation.
  bool has_room(std::size_t bytes) const {
    if (bytes > memory_limit_) return false;
    const bool is_little = bytes < std::size_t{1} << 20;  // measuring takes a microsecond
    return is_little || !memory_in_use_ || memory_in_use_() + bytes <= whole_limit_;
  }

  // Allows at most so many further expansions. For optional work, such as a smaller witness, never for a verdict.
  void limit_steps(std::uint64_t further) { steps_left_ = further; }
  std::uint64_t steps_left() const { return steps_left_; }

 private:
  std::function<std::chrono::nanoseconds()> elapsed_;
  std::function<bool()> cancelled_;
  std::function<std::size_t()> memory_in_use_;
  std::size_t whole_limit_ = 0;
  std::chrono::nanoseconds time_limit_;
  std::size_t memory_limit_;
  std::uint64_t steps_ = 0;
  std::uint64_t steps_left_ = std::numeric_limits<std::uint64_t>::max();
};

// The same question for a check that holds `bytes` outside of any search.
Budget::Exceeded over_a_limit(const LinearizableOptions& options, std::size_t bytes);
// Whether the check was interrupted or has reached its time limit.
bool is_out_of_time(const LinearizableOptions& options);

// "the time limit of 20 s was reached", and how to allow more.
std::string in_words(Budget::Exceeded exceeded, const LinearizableOptions& options);

}  // namespace ordeal::checker
