// The names of a plan's nodes. Any thread.

#pragma once

#include "harness/spec/schema/reader.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::harness {

// "n1", "n2", ... up to `nodes`.
std::vector<nemesis::Node> node_names(int nodes);

// The node that `setting` names; refuses one that the plan does not have.
nemesis::Node node_of(const Setting& setting, int nodes);
void require_node(const Setting& setting, const std::string& name, int nodes);  // for a name within `setting`

}  // namespace ordeal::harness
