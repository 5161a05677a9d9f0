// Who led when, as spans of time for a chart. Pure; any thread.

#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/record/results/results.h"
#include "harness/verdict/diagnosis/suspects.h"

namespace ordeal::harness {

struct LeaderSpan {
  std::chrono::nanoseconds from{0}, to{0};
  // When the next leader took over. If that is before `to`, this node did not know it yet.
  std::chrono::nanoseconds deposed{0};
  std::string node;
  std::int64_t term = 0;  // 0: not told
  std::size_t lane = 0;   // 0 to 2, so that spans do not cover each other
  bool operator==(const LeaderSpan&) const = default;
};

// A span ends when the node says that it no longer leads, or when its process ends; if neither is known, when the next
// leader takes over. `end`: of the run. If there are very many spans, only the longest are returned.
std::vector<LeaderSpan> leader_spans(const std::vector<Leadership>& leaders, const std::vector<NodeExit>& exits,
                                     std::chrono::nanoseconds end);

}  // namespace ordeal::harness
