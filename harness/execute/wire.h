// Captures packets to see who sends data to whom, and which data contains entries (progress.h). Owns one thread. The
// functions may be called from any thread.

#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "harness/execute/progress.h"
#include "nemesis/inject/cluster.h"

namespace ordeal::harness {

class Wire {
 public:
  // Watches what comes to these nodes, whether or not a fault drops it then. Throws std::runtime_error, naming the
  // node, if the kernel refuses. Its thread calls `now`.
  Wire(const nemesis::Cluster& cluster, const std::vector<nemesis::Node>& nodes, std::function<script::Duration()> now);
  ~Wire();
  Wire(const Wire&) = delete;
  Wire& operator=(const Wire&) = delete;

  Traffic traffic() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
