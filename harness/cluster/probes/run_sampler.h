// Samples the sizes of the nodes' logs and the packet counters of their links at an interval, on a thread of its own.
// The cost of a sample does not depend on the load. Links are left out if there are more than 12 nodes, or if the
// kernel lacks nf_tables. One thread at a time.

#pragma once

#include <filesystem>
#include <functional>
#include <thread>
#include <vector>

#include "harness/cluster/sandbox/sandbox.h"
#include "harness/record/results/run_samples.h"
#include "nemesis/inject/network/link_counters.h"
#include "os/descriptor.h"

namespace ordeal::harness {

class RunSampler {
 public:
  RunSampler(const std::vector<SandboxNode>& nodes, const std::filesystem::path& run_directory,
             std::function<std::chrono::nanoseconds()> clock,
             std::chrono::milliseconds interval = std::chrono::milliseconds(25));
  ~RunSampler() { finish(); }

  const RunSamples& finish();  // the first call takes a last sample

 private:
  void sample();

  std::function<std::chrono::nanoseconds()> clock_;
  std::vector<std::filesystem::path> logs_;
  std::vector<nemesis::LinkCounters> receivers_;
  RunSamples samples_;
  os::Wakeup finishing_;
  std::thread thread_;
};

}  // namespace ordeal::harness
