// Runs that never happened, but might have: for tests of the reports, and for looking at them. Only tests link this.

#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "checker/event.h"
#include "checker/verdict.h"
#include "harness/record/results/results.h"
#include "harness/report/html/report_html.h"

namespace ordeal::harness {

struct SampleRun {
  Results results;
  checker::History history;
  ReportLinks links;
};

struct SampleOptions {
  checker::Verdict verdict = checker::Verdict::valid;
  std::chrono::seconds load{60};
  std::size_t operations = 20'000;
  std::size_t faults = 14;
};

// The same options give the same run, byte for byte.
SampleRun sample_run(const SampleOptions& options);

checker::Finding sample_finding(const std::string& check, checker::Verdict verdict, const std::string& summary,
                                const std::vector<std::string>& details = {},
                                const std::optional<checker::Witness>& witness = std::nullopt);

// A small violation by hand: process 3 reads a value that was overwritten before.
checker::Witness sample_witness();

HistoryDigest digest_of(const checker::History& history);

}  // namespace ordeal::harness
