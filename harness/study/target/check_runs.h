// The tests of `ordeal targets check` that are whole runs of a short plan. Main thread only.

#pragma once

#include <string>

#include "harness/study/target/check_target.h"
#include "harness/study/target/test_result.h"

namespace ordeal::harness {

TargetTestResult check_test_commands(const TargetCheck& check);  // only for a target with `test`
std::string check_determinism(const TargetCheck& check);         // compares two simulations; a sentence for the user

}  // namespace ordeal::harness
