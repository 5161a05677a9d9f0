// Chooses the causes that agree with the facts of a failure and with its experiments. Pure; any thread.
//
// An event nearby supports a guess only if it can produce this symptom, and no experiment rules it out. Specific
// evidence comes before general evidence: a script may need a leadership transfer only to start an election, but hardly
// needs a clock fault for anything else.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/verdict/diagnosis/cause.h"
#include "harness/verdict/diagnosis/experiments.h"
#include "harness/verdict/diagnosis/suspects.h"

namespace ordeal::harness {

struct FailureFacts {
  RunFailure failure{};
  std::optional<Guess> early_commit{};  // see ReplicaFacts
  std::optional<Guess> outage{};        // likewise
  std::optional<Guess> stale_read{};    // see stale_read.h
  bool has_lost_write = false;          // a read missed an acknowledged write that was never seen again
  NearbyEvents nearby{};
  bool has_earlier_fault = false;  // at any time
  bool has_slow_disk = false;
};

std::vector<Guess> guess_causes(const FailureFacts& facts, const Experiments& experiments);  // the best first

}  // namespace ordeal::harness
