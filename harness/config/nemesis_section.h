// Reads and writes the `nemesis` section of a plan. Any thread.

#pragma once

#include "harness/config/reader.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::harness {

nemesis::NemesisSpec read_nemesis(const Setting& setting, const nemesis::RunSize& size);

// "n1", "n2", ... up to `nodes`.
std::vector<nemesis::Node> node_names(int nodes);

// The node that `setting` names; refuses one that the plan does not have.
nemesis::Node node_of(const Setting& setting, int nodes);
void require_node(const Setting& setting, const std::string& name, int nodes);  // for a name within `setting`

// Writes the section again, as lines that are indented below `nemesis:`.
std::string nemesis_yaml(const nemesis::NemesisSpec& spec);

}  // namespace ordeal::harness
