// Checks that the operations and faults of a run really happened. Pure; one thread at a time.
//
// Every kind of operation or fault that never worked is named. It makes the run inconclusive if the run relies on it. A
// search does not rely on a single attempt among many others, since a fault may well miss and a request may meet a
// fault.
//
//   kill 4 of 4, pause 2 of 2, io-error 0 of 1     valid, with a warning about io-error
//   kill 4 of 4, pause 2 of 2, io-error 0 of 3     inconclusive
//   kill 4 of 4, io-error 0 of 1                   inconclusive: half of the test is missing

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/record/events/fault_spans.h"
#include "harness/verdict/stage_findings.h"

namespace ordeal::harness {

class ExerciseCheck {
 public:
  // Both must outlive it, and `stages` must observe the same events.
  ExerciseCheck(const Plan& plan, const RunStages& stages) : plan_(plan), stages_(stages) {}

  void observe(const checker::Event& event);
  checker::Finding finding(const std::vector<FaultSpan>& faults) const;
  bool lacks_faults(const std::vector<FaultSpan>& faults) const;  // too few took effect for a pass
  bool has_only_failed_writes() const { return has_tried_to_write_ && !has_written_; }
  bool steps_wrote() const { return steps_wrote_; }  // to keys of their own, beside the workload's

 private:
  struct Attempts {
    std::uint64_t total = 0, worked = 0;
    // Without negative responses, such as a mismatch. The errors of one outage count once, since they have one cause.
    std::uint64_t errors = 0;
    std::optional<std::uint64_t> ok_before_error{};  // the successes of all operations before the last error
    std::string last_problem{};
  };
  struct Shortfall {
    std::string sentence;
    bool is_relied_on = true;
  };

  std::vector<Shortfall> missing_operations() const;
  std::vector<Shortfall> missing_faults(const std::vector<FaultSpan>& faults) const;

  const Plan& plan_;
  const RunStages& stages_;
  std::map<std::string, Attempts> operations_;  // by f
  std::uint64_t ok_ = 0;
  bool load_served_ = false, load_served_during_steps_ = false, steps_wrote_ = false, anyone_wrote_ = false;
  std::string unhealed_;
  bool has_commands_ = false, has_tried_to_write_ = false, has_written_ = false;
};

}  // namespace ordeal::harness
