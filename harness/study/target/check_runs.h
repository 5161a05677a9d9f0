// The tests of `ordeal targets check` that are whole runs. Main thread only.

#pragma once

#include <chrono>
#include <string>

#include "harness/study/target/check_target.h"
#include "harness/study/target/test_result.h"

namespace ordeal::harness {

TargetTestResult check_test_commands(const TargetCheck& check);  // only for a target with `test`
// Runs a calibration, which tests the failover and causes the target's activities. Looks for their texts in all logs of
// the check.
void check_calibration(const TargetCheck& check, const ReportTest& report);
// Runs a short scenario for each backup, recovery, move, upgrade, step-down and lease that the target declares.
void check_declared_operations(const TargetCheck& check, const ReportTest& report);
// Compares two simulations, and returns a sentence for the user.
std::string check_determinism(const TargetCheck& check, std::chrono::seconds timeout);

}  // namespace ordeal::harness
