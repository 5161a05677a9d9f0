// Determines which guarantee a failure breaks, whichever check has noticed it. Pure; any thread.
//
// The workload of a run decides which check sees a bug: a request that is applied twice is `counter/applied-twice` in
// one run and `queue/duplicate` in the next. Both break one guarantee.

#pragma once

#include <string>

#include "harness/record/results/run_failure.h"

namespace ordeal::harness {

struct BrokenGuarantee {
  std::string name{};          // "stale-read"; the symptom if no other check sees the same
  std::string variant{};       // the circumstance: "deposed-leader"; empty: none was observed
  std::string title{};         // of both
  int distance = 0;            // from the cause; of the inconsistencies of one run, the nearest explains the others
  bool may_be_chance = false;  // the circumstance is a fault, which any bug meets in some of its runs
};

BrokenGuarantee broken_guarantee(const RunFailure& failure);

}  // namespace ordeal::harness
