// Counts and times the operations of a history, cheaply enough to run inside a reader. Accepts any history, even one
// that the checks reject: a completion without an invocation has no latency, and an invocation without a completion is
// `info`. Pure; one thread at a time.

#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checker/compact_event.h"
#include "checker/statistics/quantiles.h"

namespace ordeal::checker {

// The longest time without a successful operation.
struct Stall {
  std::chrono::nanoseconds last_ok{0}, longest{0};

  std::chrono::nanoseconds until(std::chrono::nanoseconds end) const { return std::max(longest, end - last_ok); }
  void ok(std::chrono::nanoseconds time) { *this = {.last_ok = time, .longest = until(time)}; }
};

class HistoryStatistics {
 public:
  using Time = std::chrono::nanoseconds;
  struct Outcomes {
    std::uint64_t ok = 0, fail = 0, info = 0;
  };
  // Two events of clients, in the order of the lines. The second one has the earlier timestamp.
  struct Inversion {
    std::uint64_t first = 0, second = 0;
  };

  // Returns when the process invoked the operation that was open before this event.
  std::optional<Time> observe(const Event& event);
  // The same without strings. All calls must pass the same vocabulary.
  void observe(const CompactEvent& event, const Vocabulary& vocabulary, Time time, std::string_view error);

  std::uint64_t events() const { return events_; }
  std::map<std::string, Outcomes> outcomes() const;  // by f
  const std::map<std::string, std::uint64_t, std::less<>>& errors() const { return errors_; }
  const Durations& latencies() const { return latencies_; }  // of successful operations
  Time longest_stall() const { return last_ ? stall_.until(*last_) : Time(0); }
  std::vector<Time> open_invocations() const;
  const std::optional<Inversion>& first_inversion() const { return inversion_; }
  const History& fault_events() const { return fault_events_; }

 private:
  struct Stamp {
    std::uint64_t index = 0;
    Time time{0};
  };
  struct Invocation {
    Stamp own;
    std::size_t function = 0;
    bool is_open = false;
  };

  std::size_t function_number(const std::string& f);
  Invocation& invocation_of(Process process);
  void count(Process process, EventType type, Stamp stamp, std::size_t function, std::string_view error);
  void count_error(std::string_view error);

  std::uint64_t events_ = 0;
  std::map<std::string, std::size_t> functions_;
  std::vector<std::size_t> function_of_verb_;
  std::vector<std::array<std::uint64_t, 4>> counts_;  // by function number and EventType
  std::vector<Invocation> low_processes_;             // by process, which is faster than hashing
  std::unordered_map<Process, Invocation> high_processes_;
  std::map<std::string, std::uint64_t, std::less<>> errors_;
  Durations latencies_{100'000, 10};
  Stall stall_;
  std::optional<Time> last_;  // of the clients' events
  Stamp latest_;              // the last event of a client that has a timestamp
  std::optional<Inversion> inversion_;
  History fault_events_;
};

}  // namespace ordeal::checker
