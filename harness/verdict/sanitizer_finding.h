// Turns sanitizer reports into a finding and fingerprints. Pure; any thread.

#pragma once

#include <vector>

#include "harness/record/logs/log_alarms.h"
#include "harness/record/logs/sanitizer_reports.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

// Call it when all other findings are final, because no fault excuses a report. A run that has failed otherwise keeps
// its fingerprint, which also stands for a report that ended a node or matches `alarms`.
void add_sanitizer_finding(const std::vector<SanitizerReport>& reports, const AlarmMatcher& alarms, Results& results);

}  // namespace ordeal::harness
