// Turns a changed script into a test. Pure; any thread.
#pragma once

#include <optional>

#include "harness/record/directory/test.h"

namespace ordeal::harness {

// nullopt: the change broke a rule of the settings or the target. For example, a fault names a node that is gone.
using MakeCandidate = std::optional<Test> (*)(const Test& original, const script::Script& changed);

std::optional<Test> candidate_of_steps(const Test& original, const script::Script& changed);
std::optional<Test> candidate_of_faults(const Test& original, const script::Script& changed);  // see fault_script.h

}  // namespace ordeal::harness
