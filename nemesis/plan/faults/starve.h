// Processes that get little processor time. Plain values; any thread.

#pragma once

#include <array>

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

// The nodes get the processor only for `share_percent` of each period.
struct Starve {
  using Spec = struct StarveSpec;
  static constexpr std::string_view name = "starve";
  static constexpr std::string_view description = "Starve a node of CPU time by alternating SIGSTOP and SIGCONT";
  static constexpr std::string_view colour = "purple";
  static constexpr Effect effect = Effect::degraded;
  static constexpr std::string_view area = "nodes";

  Selector selector;
  int share_percent = 5;
  std::chrono::nanoseconds period = std::chrono::milliseconds(50);
  bool operator==(const Starve&) const = default;
};

struct StarveSpec {
  using Fault = Starve;

  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::leader}};
  int share_percent = Starve().share_percent;
  DurationRange period{std::chrono::milliseconds(20), std::chrono::milliseconds(500)};
  bool operator==(const StarveSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice(struck_nodes, &StarveSpec::targets, &Starve::selector);
    settings.same({.name = "share",
                   .help = "Percentage of each period in which the node runs",
                   .most = 90,
                   .why_most = "a node with a larger share is not starved"},
                  &StarveSpec::share_percent, &Starve::share_percent);
    settings.drawn({.name = "period",
                    .help = "Length of one cycle of pausing and running",
                    .least = 10'000'000,
                    .why_least = "processes cannot be paused and resumed any faster",
                    .by_doublings = true},
                   &StarveSpec::period, &Starve::period);
  }
  static StarveSpec widest(const RunSize&) { return {.targets = every_selector()}; }
  std::optional<DurationRange> vary(Draw& draw) {
    constexpr std::array<int, 4> shares{2, 5, 20, 50};
    share_percent = draw.one_of(shares);
    return std::nullopt;
  }
};

}  // namespace ordeal::nemesis
