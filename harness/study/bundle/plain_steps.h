// Describes a script in plain English, for a reader who knows Raft but not ordeal. Pure; any thread.

#pragma once

#include <string>

#include "harness/spec/script/script.h"

namespace ordeal::harness {

// "Start a cluster of 3 nodes.", and what the clients do in the background.
std::string plain_setup(const script::Script& script);

// "Pause L with SIGSTOP." Empty for a step that only records something.
std::string plain_step(const script::Step& step);

}  // namespace ordeal::harness
