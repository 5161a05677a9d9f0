// Validates the `client-behaviors` of a plan or of a scenario's load. Pure; any thread.

#pragma once

#include <optional>
#include <string>

#include "harness/spec/plan/client_behaviors.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// What the target file lacks, with a hint; empty: nothing.
std::string why_behaviors_unsupported(const std::optional<ClientBehaviors>& behaviors, const Target& target);

}  // namespace ordeal::harness
