// Explains a target's file in words to the person who wrote it. Pure; any thread.

#pragma once

#include <string>

#include "harness/spec/target/target.h"

namespace ordeal::harness {

// Returns lines of "label  text". The variables of nodes are left as they are written.
std::string explain(const Target& target);

}  // namespace ordeal::harness
