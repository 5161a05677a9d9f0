// The tests of `ordeal targets check` that are whole runs of a short plan. Main thread only.

#pragma once

#include <chrono>
#include <string>

#include "harness/study/target/check_target.h"
#include "harness/study/target/test_result.h"

namespace ordeal::harness {

TargetTestResult check_test_commands(const TargetCheck& check);  // only for a target with `test`
// Compares two simulations, and returns a sentence for the user.
std::string check_determinism(const TargetCheck& check, std::chrono::seconds timeout);

}  // namespace ordeal::harness
