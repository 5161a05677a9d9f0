// Runs of one plan on several targets, side by side. Pure; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/record/events/fault_spans.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

using Stalls = std::map<std::string, std::chrono::nanoseconds>;  // by fault: "partition halves"

// For each fault the longest time without an ok answer that overlaps one of its spans, within [began, ended]. It
// includes the time that the target needed after the healing. `ok` are the times of ok answers, in their order.
Stalls longest_stalls(const std::vector<std::chrono::nanoseconds>& ok, const std::vector<FaultSpan>& spans,
                      std::chrono::nanoseconds began, std::chrono::nanoseconds ended);

struct ComparedRun {
  std::string target;
  std::uint64_t seed = 0;
  std::string verdict;  // as people read it; "harness failure" when there is none
  std::string why{};    // if not valid, the first finding; for a harness failure, its message
  double ok_per_second = 0;
  Latencies latencies{};
  std::chrono::nanoseconds longest_stall{0};
  Stalls stalls{};
  std::string folder{};  // of the run
};

// A table of the runs, and one of the longest stall of each target, by fault. For a terminal or a file.
std::string to_table(const std::vector<ComparedRun>& runs);
std::string to_json(const std::vector<ComparedRun>& runs);

}  // namespace ordeal::harness
