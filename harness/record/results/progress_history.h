// The applied index that each node reported over time, or its commit index if it reports no applied index. The memory
// is bounded: of a long run, the older half loses detail. Pure; one thread at a time.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checker/event.h"

namespace ordeal::harness {

struct IndexSpan {
  std::int64_t index = 0;
  std::chrono::nanoseconds first{0}, last{0};  // of the consecutive responses with this index
};

class ProgressHistory {
 public:
  void observe(const checker::Event& event);

  const std::map<std::string, std::vector<IndexSpan>>& nodes() const { return nodes_; }  // each is ordered by time
  const IndexSpan* at(const std::string& node, std::chrono::nanoseconds time) const;     // nullptr: no report yet

 private:
  std::map<std::string, std::vector<IndexSpan>> nodes_;
};

}  // namespace ordeal::harness
