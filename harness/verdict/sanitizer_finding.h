// Turns sanitizer reports into violations. Pure; any thread.

#pragma once

#include <vector>

#include "harness/record/logs/sanitizer_reports.h"
#include "harness/verdict/violation.h"

namespace ordeal::harness {

std::vector<Violation> sanitizer_violations(const std::vector<SanitizerReport>& reports);

}  // namespace ordeal::harness
