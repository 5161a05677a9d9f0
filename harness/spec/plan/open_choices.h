// Draws what a plan leaves open: the number of nodes (`3..5`), the workload (`name: any`), the faults
// (`faults: swarm`), which program of a node they strike (`programs: [any]`), and the target's knobs. Any thread.

#pragma once

#include <map>
#include <string>

#include "harness/spec/plan/plan.h"
#include "harness/spec/target/capabilities.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness {

// Draws what the plan leaves open: a workload that the target's clients can do, with its rate and read mode; and faults
// that the target's file supports, and with them a choice for every knob that the plan does not set. A plan that leaves
// nothing open is not changed. The plan must have a seed.
void draw_open_choices(Plan& plan, const Capabilities& capabilities);

// The plan's choices for the knobs as draw_open_choices() leaves them. The plan must have a seed.
std::map<std::string, std::string> chosen_knobs(const Plan& plan, const Target& target);

// Draws a choice for each knob. One called `fast` comes in at least half of the draws, as more happens in a run then.
std::map<std::string, std::string> draw_knobs(const Knobs& knobs, nemesis::Draw& draw);

// The target with the plan's choices for its knobs: each choice adds its words to the command. Throws ConfigError for a
// knob or choice that the target's file does not have.
Target with_knobs(Target target, const Plan& plan, const std::string& plan_file);

// A plan's `nodes` are the whole cluster, but with roles its membership faults change a group, which may be smaller.
void fit_membership_to_group(std::vector<nemesis::FaultSpec>& faults, const Target& target);

}  // namespace ordeal::harness
