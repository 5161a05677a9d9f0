// Continues where the check of linearizability stops, at the first violation of each register: finds the lost writes,
// stale reads and unknown values in the rest, and tells the first two apart. It only names what is wrong with keys that
// have failed, so it changes no verdict. Any thread.
//
// The idea: a read that returns an overwritten value has missed some acknowledged writes. If other reads return those,
// it was stale. They are lost if no read does, and the node that acknowledged one of them has since been killed, or
// itself returns the old value a second later.
//
//   write 1, write 2 at n1, read 2, power failure of n1, read 1, write 3      lost: 2 is not seen after the failure
//   write 1, write 2 at n1, read 2, power failure of n1, read 1, read 2       stale
//
// A stale read looks the same if its key is overwritten at once, so one that is proven covers the reads around it.
// A restarted node that misses a write from before its restart is covered only by a stale read of that same kind.

#pragma once

#include <set>
#include <string>
#include <vector>

#include "checker/formats/history_stream.h"
#include "harness/record/events/fault_spans.h"
#include "harness/verdict/violation.h"

namespace ordeal::harness {

// `first` and `others` are the findings of the failing `keys`. `stays_lost`: the final reads have proved a loss.
// Returns a violation for each anomaly, that of `first` first. Rewords the findings that show a lost write.
std::vector<Violation> register_violations(checker::Finding& first, std::vector<checker::Finding>& others,
                                           checker::HistoryStream& history, const std::set<std::string>& keys,
                                           const std::vector<FaultSpan>& faults, bool stays_lost);

}  // namespace ordeal::harness
