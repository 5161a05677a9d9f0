// report.html: one file that opens offline, without a server or a second file, and explains a run. Pure; any thread.
//
// The order is that of a reader's questions: the verdict and the broken promise; what each check found; the witness as
// a timeline of the few operations that matter; a sequence diagram; the nodes' logs; the run on one time
// axis (leaders, faults, throughput, latencies); tables; how to repeat it. The file stays below 2 MB however long the
// history is, since operations are drawn as quantiles per slice of time. Everything that comes from the target, the
// plan or the history is escaped.

#pragma once

#include <string>
#include <vector>

#include "harness/record/events/history_digest.h"
#include "harness/record/results/exchange.h"
#include "harness/record/results/log_line.h"
#include "harness/record/results/node_start.h"
#include "harness/record/results/results.h"
#include "harness/record/results/run_samples.h"
#include "harness/verdict/diagnosis/causality.h"

namespace ordeal::harness {

// What the page shows or links besides the results. Paths are relative to the folder of report.html; an empty one is
// not linked.
struct ReportLinks {
  std::string plan_yaml;  // the text of plan.yaml itself
  std::string plan = "plan.yaml";
  std::string schedule = "schedule.jsonl";
  std::string history = "history.jsonl";
  std::string results = "results.json";
  std::string log = "ordeal.log";
  std::string nodes = "nodes";             // nodes/n1/stderr.log
  std::vector<LogLine> log_lines = {};     // of the nodes, around the failure
  std::vector<FailureMoment> alarms = {};  // for failure_window()
  RunSamples samples = {};
  std::string pcap = {};
  checker::History operations = {};  // to be looked at one by one: operation_window.h
  std::vector<OperationExchanges> exchanges{};
  std::vector<NodeStart> starts{};
  CausalityCurve causality{};
  checker::History requests_at_broken_rule{};
  bool has_logs_page = false;  // so that log_line_url() leads somewhere
  std::string log_legend{};    // "Time 0 is 09:06:56.335 UTC. Server 1 is n1. Server 8 is n2."
  std::string directory{};     // of the run, for commands
};

std::string to_html(const Results& results, const HistoryDigest& history, const ReportLinks& links);

}  // namespace ordeal::harness
