// The seconds that matter in a failed run. The sequence diagram, the log excerpt and the pcap all cover them. Pure; any
// thread.

#pragma once

#include <chrono>
#include <vector>

#include "harness/record/events/failure_moment.h"
#include "harness/record/events/history_digest.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

struct FailureWindow {
  std::vector<FailureMoment> moments{};       // by time; empty: the run did not fail
  std::chrono::nanoseconds from{0}, to{0};    // from 3 s before the first moment to 0.2 s after the last
  const checker::Witness* witness = nullptr;  // in the results
  checker::History operations{};              // the last of the witness

  std::chrono::nanoseconds distance(std::chrono::nanoseconds time) const;  // to the nearest moment
};

// The moments are those of the worst findings, an earlier crash, and `alarms`, whose times only the logs have.
FailureWindow failure_window(const Results& results, const HistoryDigest& history,
                             std::vector<FailureMoment> alarms = {});

std::string window_time_text(std::chrono::nanoseconds time);  // "12.041 s"
std::vector<FailureMoment> moments_of_finding(const checker::Finding& finding, const HistoryDigest& history);

}  // namespace ordeal::harness
