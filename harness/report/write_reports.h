// Writes the files of a run directory that derive from its verdict. One thread at a time.
#pragma once

#include <chrono>
#include <optional>

#include "harness/record/directory/run_directory.h"
#include "harness/record/events/history_digest.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

// Writes results.json, junit.xml, report.html and logs.html. The pages show every operation and log line around the
// time `at`; nullopt: around the failure. A run with neither has no logs.html.
void write_reports(const Results& results, const HistoryDigest& history, const RunDirectory& folder,
                   std::optional<std::chrono::nanoseconds> at = std::nullopt);

// Writes the reports of a run again after experiments, unless its history is gone.
void refresh_suspects(const RunDirectory& folder);

}  // namespace ordeal::harness
