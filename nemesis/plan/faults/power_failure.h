// Power failures, which lose everything that was not synced. Plain values; any thread.

#pragma once

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

// Whether the last write, and the last changes of names, may be left half done.
enum class Torn : std::uint8_t { no, yes, draw };
const Words<Torn>& words(Torn);

struct PowerFailure {
  using Spec = struct PowerFailureSpec;
  static constexpr std::string_view name = "power-failure";
  static constexpr std::string_view description = "Kill a node and discard its unsynced writes, then restart the node";
  static constexpr std::string_view colour = "red";
  static constexpr Effect effect = Effect::down;
  static constexpr std::string_view area = "nodes";
  static constexpr bool strikes_frozen = true;
  static constexpr Mechanism needs = Mechanism::disks;

  Selector selector;
  Torn torn = Torn::draw;
  bool operator==(const PowerFailure&) const = default;

  std::string text() const;
};

struct PowerFailureSpec {
  using Fault = PowerFailure;

  std::vector<Selector> targets{{NodeChoice::all}, {NodeChoice::one}, {NodeChoice::leader}};
  Torn torn = Torn::draw;
  bool operator==(const PowerFailureSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice(struck_nodes, &PowerFailureSpec::targets, &PowerFailure::selector);
    settings.same({.name = "torn", .noun = "value", .help = "Whether to leave torn writes"}, &PowerFailureSpec::torn,
                  &PowerFailure::torn);
  }
  static PowerFailureSpec widest(const RunSize&) { return {.targets = every_selector()}; }
};

}  // namespace ordeal::nemesis
