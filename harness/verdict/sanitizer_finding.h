// Turns sanitizer reports into a finding and violations. Pure; any thread.

#pragma once

#include <vector>

#include "harness/record/logs/sanitizer_reports.h"
#include "harness/record/results/results.h"
#include "harness/verdict/diagnosis/fingerprint.h"

namespace ordeal::harness {

// Call it when all other findings are final, because no fault excuses a report.
std::vector<Violation> add_sanitizer_finding(const std::vector<SanitizerReport>& reports, Results& results);

}  // namespace ordeal::harness
