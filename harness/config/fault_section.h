// Reads and writes an entry of a plan's nemesis.faults, using the description of its kind. Any thread.

#pragma once

#include <string>

#include "harness/config/reader.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::harness {

// Accepts `kill`, `kill:` or `kill: {targets: [leader]}`.
nemesis::FaultSpec read_fault(const Setting& setting, const nemesis::RunSize& size);

// Rejects settings that do not fit each other or the cluster. `section` has the keys of the map `whole`.
void validate_fault(const nemesis::FaultSpec& fault, const Section& section, const Setting& whole,
                    const nemesis::RunSize& size);

// Writes the entry again, with all defaults.
std::string fault_yaml(const nemesis::FaultSpec& fault);

// Refuses a fault that never fits into the run. One that only sometimes fits will be shortened.
void refuse_too_long(const Setting& setting, const nemesis::DurationRange& lasting, std::chrono::nanoseconds duration);

}  // namespace ordeal::harness
