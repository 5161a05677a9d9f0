// Processes that are killed. Plain values; any thread.

#pragma once

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

struct Kill {
  using Spec = struct KillSpec;
  static constexpr std::string_view name = "kill";
  static constexpr std::string_view description = "Kill all processes of a node with SIGKILL, then restart the node";
  static constexpr std::string_view colour = "red";
  static constexpr Effect effect = Effect::down;
  static constexpr std::string_view area = "nodes";
  static constexpr bool strikes_frozen = true;

  Selector selector;
  std::optional<std::string> program = std::nullopt;  // nullopt: every process of the node
  bool restart = true;  // false: the node stays down, unless it is removed and added as a new server
  bool operator==(const Kill&) const = default;
};

struct KillSpec {
  using Fault = Kill;

  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::minority}, {NodeChoice::leader}};
  std::vector<std::string> programs{};  // empty: every process of the node
  Repeat repeat{1,
                {std::chrono::milliseconds(1), std::chrono::milliseconds(20)},
                {std::chrono::milliseconds(5), std::chrono::milliseconds(500)}};
  bool restart = true;
  bool operator==(const KillSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice(struck_nodes, &KillSpec::targets, &Kill::selector);
    settings.choice(struck_programs, &KillSpec::programs, &Kill::program);
    settings.plan_only(repeated, &KillSpec::repeat);
    settings.same({.name = "restart",
                   .help = "Without it, the node stays down; a majority is always spared",
                   .often_unsaid = true},
                  &KillSpec::restart, &Kill::restart);
  }
  std::vector<Demand> demands() const { return demands_of_programs(programs, "kill: programs"); }
  static KillSpec widest(const RunSize&) { return {.targets = every_selector()}; }
  std::optional<DurationRange> vary(Draw& draw) {
    repeat.vary(draw);
    return std::nullopt;
  }
};

}  // namespace ordeal::nemesis
