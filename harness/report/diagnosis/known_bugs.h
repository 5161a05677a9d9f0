// Known kinds of bugs that look like what happened around a violation. Each is named in a sentence with what would
// confirm it; empty if nothing known looks like this. Pure; any thread.

#pragma once

#include <chrono>
#include <string>

#include "checker/status/status_check.h"
#include "checker/verdict.h"
#include "harness/report/diagnosis/suspects.h"

namespace ordeal::harness {

struct TimeInQuestion {
  std::chrono::nanoseconds from{0}, to{0};
  bool holds(std::chrono::nanoseconds time) const { return time >= from && time <= to; }
  // Whether any of the fault falls into this time.
  bool meets(const FaultSpan& fault) const { return fault.began <= to && (!fault.healed || *fault.healed >= from); }
};

// Whether a power failure can have taken what was written until `written`: all that it took from some node's file may
// have been written later.
bool can_have_taken(const FaultSpan& fault, std::chrono::nanoseconds written);

// When the newest change returned that the impossible operation should have seen; its call's time if none is known.
std::chrono::nanoseconds acknowledged(const checker::Witness& witness);

// What the node did: "started again from a snapshot of the entries up to 90".
std::string words_of(const SnapshotSeen& snapshot);

std::string known_bug(const checker::Witness& witness, const TimeInQuestion& time, const Surroundings& around);
std::string known_bug(const checker::StatusConflict& conflict, const TimeInQuestion& time, const Surroundings& around);

}  // namespace ordeal::harness
