#include "harness/report/write_reports.h"

#include "harness/cluster/nodes/start_log.h"
#include "harness/cluster/probes/packet_recorder.h"
#include "harness/record/directory/exchanges_file.h"
#include "harness/record/events/crash_report.h"
#include "harness/record/events/operation_window.h"
#include "harness/record/history/history_source.h"
#include "harness/record/logs/log_excerpt.h"
#include "harness/record/results/results_json.h"
#include "harness/report/html/report_html.h"
#include "harness/report/junit.h"
#include "harness/spec/plan/plan.h"
#include "harness/verdict/diagnosis/find_suspects.h"
#include "harness/verdict/failure_evidence.h"

namespace ordeal::harness {
namespace {

// Sets the alarms, log lines, samples and pcap of `links`.
FailureWindow add_failure_evidence(const Results& results, const HistoryDigest& history, const RunDirectory& folder,
                                   ReportLinks& links) {
  LogTiming timing = log_timing_of(results, history, folder);
  links.alarms = first_log_alarm(results, folder, timing);
  FailureWindow window = failure_window(results, history, links.alarms);
  std::vector<std::string> quoted;
  for (const FailureMoment& alarm : links.alarms) quoted.push_back(alarm.text);
  for (const NodeExit& exit : unexpected_exits(results)) quoted.push_back(crash_report(exit).cause);
  links.log_lines = log_excerpt(folder.path(), window, timing, quoted);
  links.samples = std::move(timing.samples);
  if (std::filesystem::exists(folder.path() / pcap_file)) links.pcap = pcap_file;
  return window;
}

}  // namespace

void write_reports(const Results& results, const HistoryDigest& history, const RunDirectory& folder,
                   std::optional<std::chrono::nanoseconds> at) {
  write_file(folder.results(), to_json(results));
  write_file(folder.junit(), to_junit(results));
  ReportLinks links;
  links.exchanges = load_exchanges(folder.path());
  links.starts = load_starts(folder.path());
  links.causality = causality_in(folder).curve;
  links.plan_yaml = read_file(folder.plan());
  links.history = folder.history().filename().string();
  for (std::string* link : {&links.schedule, &links.history, &links.log, &links.nodes}) {
    if (!std::filesystem::exists(folder.path() / *link)) link->clear();
  }
  const FailureWindow failure = add_failure_evidence(results, history, folder, links);
  if (!at && failure.witness != nullptr) at = failure.witness->completion.time;
  if (!at && !failure.moments.empty()) at = failure.moments.front().time;
  const auto operations_in = [&](OperationWindow window) {
    if (!links.history.empty()) for_each_event(folder, [&](const checker::Event& event) { window.observe(event); });
    return window.events();
  };
  if (at) links.operations = operations_in(OperationWindow(*at));
  if (results.broken_rule)
    links.requests_at_broken_rule = operations_in(OperationWindow(results.broken_rule->time, 16));
  write_file(folder.report(), to_html(results, history, links));
}

void refresh_suspects(const RunDirectory& folder) {
  if (!exists(folder.history())) return;
  Results results = results_in(folder);
  HistoryDigest digest;
  for_each_event(folder, [&](const checker::Event& event) { digest.observe(event); });
  diagnose(results, digest, folder, load_plan(folder.plan(), {}));
  write_reports(results, digest, folder);
}

}  // namespace ordeal::harness
