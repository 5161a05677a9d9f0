// Processes that are asked to end. Plain values; any thread.

#pragma once

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

struct Stop {
  using Spec = struct StopSpec;
  static constexpr std::string_view name = "stop";
  static constexpr std::string_view description =
      "Shut a node down with the target's stop signal (SIGTERM by default), then restart the node";
  static constexpr std::string_view colour = "orange";
  static constexpr Effect effect = Effect::down;
  static constexpr std::string_view area = "nodes";

  Selector selector;
  bool operator==(const Stop&) const = default;
};

struct StopSpec {
  using Fault = Stop;

  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::leader}};
  bool operator==(const StopSpec&) const = default;

  static void describe(auto& settings) { settings.choice(struck_nodes, &StopSpec::targets, &Stop::selector); }
  static StopSpec widest(const RunSize&) { return {.targets = every_selector()}; }
};

}  // namespace ordeal::nemesis
