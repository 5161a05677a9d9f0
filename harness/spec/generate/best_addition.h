// Finds the key whose addition to a target file enables the most tests, by trying each. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/spec/script/scenario.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness::generate {

// A sentence with the key, what it enables and an example; empty: no single key enables anything.
std::string best_addition(const Target& target, const std::vector<script::Scenario>& scenarios);

// A few lines on what a search can reach and see on this target, and what it cannot.
std::string describe_reach(const Target& target, const std::vector<script::Scenario>& scenarios);

}  // namespace ordeal::harness::generate
