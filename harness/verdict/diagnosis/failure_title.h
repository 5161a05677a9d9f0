// Puts an outage or a stale read into one sentence that names the nodes. The sentence repeats what a check has proven,
// and never affects the verdict or the fingerprint. Pure; any thread.
//
//   n2 never caught up: it stayed at index 143 for 52 s, while its leader n1 reached 382
//   no probe write succeeded for 15 s, although n1, n3 were running and connected
//   stale read: n2 returned 1 for key x, after n1 had acknowledged the write of 2

#pragma once

#include "harness/record/events/history_digest.h"
#include "harness/record/results/results.h"
#include "harness/verdict/stage_findings.h"

namespace ordeal::harness {

// Sets `title`, and `outage` except for its log lines, unless describe_decision() has set a title.
void add_failure_title(Results& results, const HistoryDigest& history, const RunStages& stages);

}  // namespace ordeal::harness
