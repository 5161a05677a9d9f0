// For tests: small scenarios, and the shipped ones.

#pragma once

#include <filesystem>
#include <string>

#include "harness/spec/schema/input_file.h"
#include "harness/spec/script/scenario.h"

namespace ordeal::harness::script {

inline const std::filesystem::path shipped_scenarios = std::filesystem::path(ORDEAL_CONFIGS) / "scenarios";

// `steps` begin on line 5, and may be followed by top-level keys.
inline Scenario scenario_with(const std::string& steps, const std::string& target = "raftd") {
  return parse_scenario("name: x\ndescription: nothing\nsteps:\n  - await: {leader: L, followers: [F, G]}\n" + steps,
                        "x.yaml", target);
}

inline Scenario shipped(const std::string& name, const std::string& target = "raftd") {
  const std::filesystem::path file = shipped_scenarios / (name + ".yaml");
  return parse_scenario(read_input_file(file, "scenario"), file.string(), target);
}

inline Script printed_and_parsed(const Script& script) {
  return parse_scenario(to_yaml(script), "scenario.yaml", script.settings.target).script;
}

}  // namespace ordeal::harness::script
