// Tells lost writes from stale reads in a register history that is not linearizable, even if later writes hide the loss
// from the final reads. It only names a proven violation. Any thread.
//
// The idea: a read that returns an overwritten value has missed some acknowledged writes. If other reads return those,
// it was stale. They are lost if no read does, and the node that acknowledged one of them has since been killed, or
// itself returns the old value a second later.
//
//   write 1, write 2 at n1, read 2, power failure of n1, read 1, write 3      lost: 2 is not seen after the failure
//   write 1, write 2 at n1, read 2, power failure of n1, read 1, read 2       stale
//
// A stale read looks the same if its key is overwritten at once, so one that is proven covers the reads around it.

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "checker/formats/history_stream.h"
#include "harness/record/events/fault_spans.h"

namespace ordeal::harness {

struct LostWrites {
  std::string sentence{};  // about the first; empty: there is none
  std::chrono::nanoseconds time{0};
  std::set<std::uint64_t> reads{};  // the completions of all outdated reads that are not known to be merely stale
};

LostWrites lost_writes_in(checker::HistoryStream& history, const std::set<std::string>& keys,
                          const std::vector<FaultSpan>& faults);

}  // namespace ordeal::harness
