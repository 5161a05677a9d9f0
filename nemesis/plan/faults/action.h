// An operation of the system itself, such as a compaction, which its target file declares. Plain values; any thread.

#pragma once

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

struct NamedAction {
  using Spec = struct NamedActionSpec;
  static constexpr std::string_view name = "action";
  static constexpr std::string_view description = "Run one of the target's `actions` in the background, then undo it";
  static constexpr std::string_view colour = "amber";
  static constexpr Effect effect = Effect::request;
  static constexpr std::string_view area = name;

  Selector selector;
  std::optional<std::string> action = std::nullopt;  // nullopt: a random one

  bool operator==(const NamedAction&) const = default;
};

struct NamedActionSpec {
  using Fault = NamedAction;

  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::leader}};
  std::vector<std::string> names{};

  bool operator==(const NamedActionSpec&) const = default;

  static void describe(auto& settings) {
    settings.choice(struck_nodes, &NamedActionSpec::targets, &NamedAction::selector);
    settings.choice({.name = "names",
                     .in_schedule = "name",
                     .noun = "action",
                     .example = "[compact]",
                     .help = "Actions to choose from; if omitted, all that the target file declares"},
                    &NamedActionSpec::names, &NamedAction::action);
  }

  std::vector<Demand> demands() const { return {{Ability::actions, "action"}}; }
};

}  // namespace ordeal::nemesis
