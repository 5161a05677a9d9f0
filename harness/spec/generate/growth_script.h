// Generates a script that looks for resource leaks. Pure; any thread.
//
// It writes a few large values once, and then repeats one random cycle of faults with small writes. So a leaked copy of
// the state is much larger than the log entries of a cycle. Each node keeps its part in every cycle, so that a leak
// accumulates in one place, and only the last node restarts:
//
//   bulk: 4 MiB
//   kill: n3, bulk: 128 writes, start: n3      n3 needs a snapshot
//   ...                                        perhaps a partition, a leader change, abandoned requests
//   resources: sample                          and again; the script ends early if nothing grows

#pragma once

#include <cstdint>

#include "harness/spec/script/script.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness::generate {

// The script is well formed, and uses only the faults that the target supports.
script::Script growth_script(std::uint64_t seed, const Capabilities& capabilities);

}  // namespace ordeal::harness::generate
