// Measures how fast a build is, on a cluster of its own. Its results show crashes, what the nodes report, and
// outages beyond the `elects-within` that the file has without a measurement. Call
// it while the process has a single thread, since it forks the sandbox.
//
// Clients write as fast as they can, which gives the rate. Then each node is paused in turn until a write succeeds at
// another one. One of them is the leader, so the longest wait is the failover time, and no probe is needed:
//
//   pause n1: 4 ms    pause n2: 6.8 s    pause n3: 5 ms          failover: 6.8 s
//
// Finally, one node misses more and more writes, until it logs that it installs a snapshot.

#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/spec/target/target.h"

namespace ordeal::harness {

// Prints a warning for what it cannot measure, and leaves that value zero. `directory` must be new, and receives the
// nodes' logs. Without `hosts`, the nodes run on this machine.
Calibration measure_target(const TargetFile& file, const std::filesystem::path& binary,
                           const std::vector<std::string>& hosts, const std::filesystem::path& directory);

}  // namespace ordeal::harness
