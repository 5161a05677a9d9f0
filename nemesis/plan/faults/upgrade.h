// Nodes that restart as another version. Plain values; any thread.

#pragma once

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

// Restarts the nodes one after another as the target's other version, each when the previous one is ready again.
// Healing restarts them as their own version, unless `keep` is set: then the next upgrade that strikes a node does.
struct Upgrade {
  using Spec = struct UpgradeSpec;
  static constexpr std::string_view name = "upgrade";
  static constexpr std::string_view description =
      "Do a rolling upgrade to the target's alternate version, then roll back";
  static constexpr std::string_view colour = "green";
  static constexpr Effect effect = Effect::restarting;
  static constexpr std::string_view area = "nodes";
  static constexpr Hurts hurts = Hurts::nobody;  // the history records when its nodes have restarted

  Selector selector;
  bool keep = false;
  bool operator==(const Upgrade&) const = default;

  std::string text() const { return std::string(name) + ' ' + to_string(selector) + (keep ? " keep" : ""); }
};

struct UpgradeSpec {
  using Fault = Upgrade;

  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::minority}, {NodeChoice::leader}, {NodeChoice::all}};
  bool keep = false;
  bool operator==(const UpgradeSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice(struck_nodes, &UpgradeSpec::targets, &Upgrade::selector);
    settings.same(
        {.name = "keep", .help = "Skip the rollback; a node keeps its version until the next upgrade selects it"},
        &UpgradeSpec::keep, &Upgrade::keep);
  }
  std::vector<Demand> demands() const { return {{Ability::other_version, "upgrade"}}; }
};

}  // namespace ordeal::nemesis
