// Finds the time of a failure from the logs and samples in the run directory. Any thread.

#pragma once

#include "harness/record/directory/run_directory.h"
#include "harness/record/events/failure_window.h"
#include "harness/record/logs/timed_log.h"

namespace ordeal::harness {

LogTiming log_timing_of(const Results& results, const HistoryDigest& history, const RunDirectory& folder);
std::vector<FailureMoment> first_log_alarm(const Results& results, const RunDirectory& folder, const LogTiming& timing);

// Like failure_window(), with the time of the first log alarm.
FailureWindow locate_failure(const Results& results, const HistoryDigest& history, const RunDirectory& folder);

}  // namespace ordeal::harness
