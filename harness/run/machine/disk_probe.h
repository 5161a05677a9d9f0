// How long does a sync take on the disk that the nodes use? Raft syncs before it votes and before it answers, so on a
// disk that others keep busy nobody is elected, and the nodes are not to blame. What the nemesis does to a node's disk
// does not reach the probe. Owns one thread, which syncs one byte about every second. Any thread may
// call it.

#pragma once

#include <chrono>
#include <filesystem>
#include <mutex>
#include <optional>
#include <thread>

namespace ordeal::harness {

class DiskProbe {
 public:
  // Its file in `folder` has no name. Where none can be made, every sync seems to take no time.
  explicit DiskProbe(std::filesystem::path folder);

  // The longest one since the last call, also if it still goes on.
  std::chrono::nanoseconds longest_sync();

 private:
  using Clock = std::chrono::steady_clock;

  void probe(const std::stop_token& stop);

  const std::filesystem::path folder_;
  std::mutex mutex_;  // guards the two below
  std::optional<Clock::time_point> syncing_since_;
  std::chrono::nanoseconds longest_{0};
  std::jthread thread_;
};

}  // namespace ordeal::harness
