// Limits the processor time of nodes: in every period it sends SIGSTOP and SIGCONT to all their processes. Owns one
// thread. The functions may be called from any thread.
//
//   share 20 %, period 50 ms:   run 10 ms | stopped 40 ms | run 10 ms | stopped 40 ms | ...
//
// A node stays starved when it is restarted. To stop, resume or end its processes, call spare() before and release()
// afterwards. When the last fault has ended, and when this object is destroyed, the node runs normally.
//
// A cgroup is no alternative: most users have no delegated cgroup, and a killed harness would leave it behind.

#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <mutex>
#include <thread>

#include "nemesis/inject/cluster.h"

namespace ordeal::nemesis {

struct CpuLimit {
  int share_percent = 5;  // the share of the time in which it runs
  std::chrono::nanoseconds period{50'000'000};
};

// What was seen of one node since it was starved.
struct CpuUse {
  std::int64_t stops = 0;  // how often all of its processes were seen to be stopped
  // Processor time per real time: from its start until it was starved, and since then.
  double processors_before = 0, processors = 0;
};

class Starver {
 public:
  explicit Starver(Cluster& cluster) : cluster_(cluster) {}
  ~Starver();
  Starver(const Starver&) = delete;
  Starver& operator=(const Starver&) = delete;

  // If a node has several limits, the strictest applies.
  void begin(std::uint64_t id, const Node& node, const CpuLimit& limit);
  CpuUse end(std::uint64_t id, const Node& node);
  bool starves(const Node& node);
  // Lets the node run and sends it no more signals, until release() was called as often as spare().
  void spare(const Node& node);
  void release(const Node& node);

 private:
  using Clock = std::chrono::steady_clock;
  struct Starved {
    std::map<std::uint64_t, CpuLimit> limits;
    bool stopped = false;
    Clock::time_point due, began;
    std::map<pid_t, std::chrono::nanoseconds> used;  // processor time of its processes, as last seen
    std::chrono::nanoseconds used_since{0};
    CpuUse use;
  };

  void run();
  void take_turn(const Node& node, Starved& starved);
  void account(const std::vector<pid_t>& processes, Starved& starved) const;
  void end_stop(const std::vector<pid_t>& processes, Starved& starved) const;
  void let_run(const Node& node, Starved& starved);
  bool is_spared(const Node& node) const;

  Cluster& cluster_;
  std::mutex mutex_;  // guards everything below; held while signals are sent
  std::condition_variable wake_;
  std::map<Node, Starved> starved_;
  std::map<Node, int> spared_;
  bool ending_ = false;
  std::thread thread_;  // runs from the first begin() on
};

}  // namespace ordeal::nemesis
