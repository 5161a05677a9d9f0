// The verdict on a run's test commands. Pure; one thread at a time.
//
//   invalid         a command exited with a failure status, or failed an assertion of its language
//   unavailable     a command crashed, or the setup failed
//   unknown         a command could not start, hung, or was killed
//   not exercised   no traffic of a driver overlapped an effective fault, or nothing was verified after the last one

#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "harness/record/events/command_event.h"
#include "harness/record/events/fault_spans.h"
#include "harness/record/events/obligation_events.h"
#include "harness/record/results/results.h"
#include "harness/spec/target/target.h"
#include "harness/verdict/violation.h"

namespace ordeal::harness {

inline constexpr std::string_view command_point_prefix = "command: ";  // of the coverage point of a command's success

class CommandCheck {
 public:
  struct Invocation {
    CommandEvent last{};
    std::chrono::nanoseconds began{0}, ended = std::chrono::nanoseconds::max();
  };
  struct Context {
    const TestSpec& test;
    const std::vector<FaultSpan>& faults;
    bool needs_fault = true;
    std::uint64_t sdk_checks = 0;
    std::optional<std::chrono::nanoseconds> last_success{};  // of an operation in the history
    bool was_cut_short = false;
  };

  void observe(const checker::Event& event);

  checker::Finding finding(const Context& context) const;          // apart from the violations
  std::vector<Violation> violations(const TestSpec& test) const;   // of all failed commands, the worst first
  std::vector<std::string> undecided(const TestSpec& test) const;  // the names of those whose verdict is unknown
  void add_coverage(RunCoverage& coverage) const;
  std::vector<Invocation> drivers() const;  // in the order of their starts; without any, the `anytime` commands
  std::chrono::nanoseconds monotonic_zero() const { return monotonic_zero_; }  // CLOCK_MONOTONIC at time 0

 private:
  checker::Finding finding_without_failure(const Context& context) const;
  bool is_verified(const Context& context) const;

  std::optional<DriverEvidence> evidence_;
  std::map<std::string, std::uint64_t> successes_;  // of each declared command
  std::map<std::int64_t, Invocation> invocations_;
  std::chrono::nanoseconds monotonic_zero_{0};
};

}  // namespace ordeal::harness
