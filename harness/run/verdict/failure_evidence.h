// Reads what a report shows of a failure from the logs and samples in the run directory. Any thread.

#pragma once

#include "harness/report/html/report_html.h"
#include "harness/report/model/failure_window.h"
#include "harness/run/directory/run_folder.h"

namespace ordeal::harness {

// Like failure_window(), with the time of the first log alarm.
FailureWindow locate_failure(const Results& results, const HistoryDigest& history, const RunFolder& folder);

// Sets the alarms, log lines, samples and pcap of `links`.
FailureWindow add_failure_evidence(const Results& results, const HistoryDigest& history, const RunFolder& folder,
                                   ReportLinks& links);

}  // namespace ordeal::harness
