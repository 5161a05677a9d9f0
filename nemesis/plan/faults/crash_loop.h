// Nodes that are killed again soon after each start. Plain values; any thread.

#pragma once

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

inline constexpr int most_crashes = 100;  // in one loop

// Kills a node with SIGKILL, and again so many times, each soon after a start. Then it is left running.
struct CrashLoop {
  using Spec = struct CrashLoopSpec;
  static constexpr std::string_view name = "crash-loop";
  static constexpr std::string_view description = "Kill a node repeatedly, each time shortly after it restarts";
  static constexpr std::string_view colour = "red";
  static constexpr Effect effect = Effect::restarting;
  static constexpr std::string_view area = "nodes";

  Selector selector;
  int times = 4;
  DurationRange alive{std::chrono::milliseconds(2), std::chrono::milliseconds(500)};  // from a start to the next kill
  DurationRange down{std::chrono::milliseconds(1), std::chrono::milliseconds(20)};    // from a kill to the next start
  bool operator==(const CrashLoop&) const = default;
};

struct CrashLoopSpec {
  using Fault = CrashLoop;

  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::minority}, {NodeChoice::leader}};
  Range<int> times{2, 6};
  DurationRange alive = CrashLoop().alive, down = CrashLoop().down;
  bool operator==(const CrashLoopSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice(struck_nodes, &CrashLoopSpec::targets, &CrashLoop::selector);
    settings.drawn({.name = "times",
                    .noun = "number of kills",
                    .help = "Number of kills after the initial kill",
                    .most = most_crashes},
                   &CrashLoopSpec::times, &CrashLoop::times);
    settings.same({.name = "alive", .help = "Time from a restart to the next kill, chosen for each kill"},
                  &CrashLoopSpec::alive, &CrashLoop::alive);
    settings.same({.name = "down", .help = "Time from a kill to the next restart, chosen for each kill"},
                  &CrashLoopSpec::down, &CrashLoop::down);
  }
  static CrashLoopSpec widest(const RunSize&) { return {.targets = every_selector()}; }
};

}  // namespace ordeal::nemesis
