// For tests: digests a history that is in memory.

#pragma once

#include "harness/record/events/history_digest.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

// Everything of Results that the history alone says: operations, errors, latencies, faults, longest_stall; what they
// held before is replaced. Set load_began and load_ended before (both 0: the load is taken to last from the first event
// of a client to the last). A call without a return is counted as info.
inline void count_history(const checker::History& history, Results& results) {
  HistoryDigest digest;
  const bool load_known = results.load_ended > results.load_began;
  if (load_known) digest.load_began(results.load_began);
  for (const checker::Event& event : history) {
    if (load_known && event.time >= results.load_ended) digest.load_ended(results.load_ended);
    digest.observe(event);
  }
  if (load_known) digest.load_ended(results.load_ended);
  digest.count_into(results);
}

}  // namespace ordeal::harness
