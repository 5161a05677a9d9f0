// Checks that a leader steps down in time when partitions keep it from receiving from any majority. Pure; one thread at
// a time.
//
// Only a response with a claim to lead counts, so a node that is slow to respond is not blamed. The time begins anew
// whenever another fault or an overloaded machine may have delayed the node's timers:
//
//   n1 is cut off    |------------------------------------|
//   n1 is paused            |------|
//   the time counts  |------|      |----------------------|

#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/event.h"
#include "checker/status/affected.h"
#include "checker/verdict.h"

namespace ordeal::harness {

class StepDownCheck {
 public:
  explicit StepDownCheck(std::vector<std::string> voters) : voters_(std::move(voters)) {}

  void observe(const checker::Event& event);
  // nullopt: no node claimed to lead while it was cut off.
  std::optional<checker::Finding> finding(std::chrono::nanoseconds limit) const;
  checker::Interval longest() const { return longest_; }

 private:
  bool is_cut_off(const std::string& node) const;

  std::vector<std::string> voters_;  // empty: unknown
  std::map<std::int64_t, checker::Affected> partitions_, other_faults_;
  std::map<std::string, std::chrono::nanoseconds> cut_off_since_;
  std::string slowest_;
  checker::Interval longest_{{}, {}};  // from the partition to the last claim of that node
};

}  // namespace ordeal::harness
