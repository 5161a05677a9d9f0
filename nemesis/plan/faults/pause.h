// Processes that are stopped for a while, and then continue. Plain values; any thread.

#pragma once

#include <array>

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

struct Pause {
  using Spec = struct PauseSpec;
  static constexpr std::string_view name = "pause";
  static constexpr std::string_view description =
      "Pause all processes of a node with SIGSTOP, then resume them with SIGCONT";
  static constexpr std::string_view colour = "purple";
  static constexpr Effect effect = Effect::frozen;
  static constexpr std::string_view area = "nodes";
  static constexpr bool strikes_frozen = true;

  Selector selector;
  std::optional<std::string> program = std::nullopt;  // nullopt: every process of the node
  bool operator==(const Pause&) const = default;
};

struct PauseSpec {
  using Fault = Pause;

  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::leader}};
  std::vector<std::string> programs{};  // empty: every process of the node
  // With repeated pauses, a node runs for only a few milliseconds at a time.
  Repeat repeat{1,
                {std::chrono::milliseconds(20), std::chrono::milliseconds(100)},
                {std::chrono::milliseconds(5), std::chrono::milliseconds(30)}};
  bool operator==(const PauseSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice(struck_nodes, &PauseSpec::targets, &Pause::selector);
    settings.choice(struck_programs, &PauseSpec::programs, &Pause::program);
    settings.plan_only(repeated, &PauseSpec::repeat);
  }
  std::vector<Demand> demands() const { return demands_of_programs(programs, "pause: programs"); }
  static PauseSpec widest(const RunSize&) { return {.targets = every_selector()}; }
  // Pauses shorter than the election timeout test something else than longer ones. Plans may change that timeout, so
  // both ranges are wide, with a gap between them.
  std::optional<DurationRange> vary(Draw& draw) {
    using std::chrono::milliseconds;
    constexpr std::array<DurationRange, 2> sides{
        {{milliseconds(10), milliseconds(250)}, {milliseconds(400), milliseconds(3000)}}};
    repeat.vary(draw);
    if (!draw.heads()) return std::nullopt;
    return draw.one_of(sides);
  }
};

}  // namespace ordeal::nemesis
