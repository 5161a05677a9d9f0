// A disk whose syncs take longer. Plain values; any thread.

#pragma once

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

struct SlowDisk {
  using Spec = struct SlowDiskSpec;
  static constexpr std::string_view name = "slow-disk";
  static constexpr std::string_view description = "Delay every disk sync of a node";
  static constexpr std::string_view colour = "amber";
  static constexpr Effect effect = Effect::degraded;
  static constexpr std::string_view area = "disks";
  static constexpr Mechanism needs = Mechanism::disks;

  Selector selector;
  std::chrono::nanoseconds delay = std::chrono::milliseconds(100);
  bool operator==(const SlowDisk&) const = default;

  std::vector<Mistake> required() const { return {{"delay", {}, "specify the delay of each sync, such as 200ms"}}; }
};

struct SlowDiskSpec {
  using Fault = SlowDisk;

  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::leader}};
  DurationRange delay{std::chrono::milliseconds(20), std::chrono::milliseconds(500)};
  bool operator==(const SlowDiskSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice(struck_nodes, &SlowDiskSpec::targets, &SlowDisk::selector);
    // A new term may have to wait for two syncs, but counts as durable after 2 s (checker/status/status_check.cc).
    settings.drawn(
        {.name = "delay",
         .help = "Latency added to each sync",
         .most = 900'000'000,
         .why_most = "the status check assumes that a new term, which may need two syncs, is durable after 2s"},
        &SlowDiskSpec::delay, &SlowDisk::delay);
  }
};

}  // namespace ordeal::nemesis
