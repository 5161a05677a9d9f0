// What all parts of one simulation share. One thread at a time.

#pragma once

#include <functional>
#include <string>

#include "target-raftd/raft/simulation/dice.h"
#include "target-raftd/raft/simulation/options.h"
#include "target-raftd/raft/simulation/statistics.h"
#include "target-raftd/raft/simulation/timeline.h"

namespace raftd::simulation {

// Gets one line for everything that happens; empty when nobody reads it.
using Trace = std::function<void(const std::string& line)>;

struct World {
  Options options;
  Dice dice;
  Timeline timeline;
  Statistics statistics;
  Trace trace;
  Trace events;  // gets the ID of a server, a space, and one of its Raft events

  // Lets `act` happen at random times, `mean` apart on average (0: never), until `stopped` is set.
  void every(Time mean, const bool& stopped, const std::function<void()>& act) {
    if (mean == 0) {
      return;
    }
    timeline.after(dice.between(1, 2 * mean), [this, mean, &stopped, act] {
      if (!stopped) {
        act();
        every(mean, stopped, act);
      }
    });
  }
};

}  // namespace raftd::simulation
