// Scenario files: parses them, compiles them to the script for one target, and prints a script as one. Pure; any
// thread.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/script/script.h"
#include "harness/spec/target/capabilities.h"

namespace ordeal::harness::script {

struct Scenario {
  Script script;                                // for the target that was named to parse_scenario()
  std::optional<Script> fallback{};             // for targets that do not support `script`
  bool names_target = true;                     // false: the file has arguments only for other targets
  Names mutants{};                              // the builds that the scenario should detect
  std::map<std::string, Names> knob_choices{};  // for `script`: the knobs with several choices, in order of preference
};
inline constexpr std::string_view default_choice = "default";  // among such choices: leaves the knob unset

// The settings of a scenario file that specifies none.
Plan scenario_settings();

// Selects the `only` blocks and the arguments for the target with this name, but validates all of them. Throws
// ConfigError (file:line:column: ...) for invalid input, and for a name that no earlier step binds. `overrides` are the
// arguments of --set.
Scenario parse_scenario(std::string_view yaml, const std::string& file, const std::string& target_name,
                        const Names& overrides = {});

// One step per line. parse_scenario() returns an equal script for the target `script.settings.target`, except
// for what compile() derives from the target, and the settings that only plans have.
std::string to_yaml(const Script& script);
std::string to_yaml(const Step& step);  // "kill: L"

const Shape& scenario_shape();  // the keys of a scenario file (spec/schema/shape.h)

struct Compiled {
  Script script;
  std::vector<std::string> unsupported{};  // why the target cannot run it; empty: it can
};
// Chooses between the script and its fallback, and adapts it: supported read modes, no expectation that is stricter
// than the target's consistency model, and the checks and time bounds in `settings`. Idempotent.
Compiled compile(const Scenario& scenario, const Capabilities& capabilities);

// The one that the script declares, otherwise the target's with the script's knobs.
Duration election_timeout(const Script& script, const Target& target);

// Why the executor skips this step: it only checks or reports what the target does not define. Empty: the step runs.
std::string why_skipped(const Step& step, const Target& target);

// Whether the script waits for progress that the target does not report, so that packets must show it (inference.h).
bool needs_packet_capture(const Script& script, const Target& target);

// Whether the target has roles, and the script's `nodes` are the whole cluster and not the group under test.
bool addresses_all_nodes(const Script& script, const Target& target);

nemesis::FaultSpec entry_of(const Inject& inject);  // the entry of a plan that needs what this step needs

}  // namespace ordeal::harness::script
