#include "harness/report/write_reports.h"

#include <fmt/chrono.h>

#include "checker/status/status_check.h"
#include "harness/cluster/nodes/start_log.h"
#include "harness/cluster/probes/packet_recorder.h"
#include "harness/record/directory/exchanges_file.h"
#include "harness/record/events/crash_report.h"
#include "harness/record/events/operation_window.h"
#include "harness/record/history/history_source.h"
#include "harness/record/logs/log_excerpt.h"
#include "harness/record/results/results_json.h"
#include "harness/report/html/log_tables.h"
#include "harness/report/html/report_html.h"
#include "harness/report/junit.h"
#include "harness/spec/plan/plan.h"
#include "harness/verdict/diagnosis/find_suspects.h"
#include "harness/verdict/failure_evidence.h"

namespace ordeal::harness {
namespace {

// Sets the alarms, log lines, samples and pcap of `links`.
FailureWindow add_failure_evidence(const Results& results, const HistoryDigest& history, const RunDirectory& folder,
                                   const LogTiming& timing, ReportLinks& links) {
  links.alarms = first_log_alarm(results, folder, timing);
  FailureWindow window = failure_window(results, history, links.alarms);
  std::vector<std::string> quoted;
  for (const FailureMoment& alarm : links.alarms) quoted.push_back(alarm.text);
  for (const NodeExit& exit : unexpected_exits(results)) quoted.push_back(crash_report(exit).cause);
  links.log_lines = log_excerpt(folder.path(), window, timing, quoted);
  links.samples = timing.samples;
  if (std::filesystem::exists(folder.path() / pcap_file)) links.pcap = pcap_file;
  return window;
}

std::string log_legend(const Results& results, const std::set<std::pair<std::uint64_t, std::string>>& servers) {
  const std::time_t ms = results.zero_unix / std::chrono::milliseconds(1);
  std::string text = ms <= 0 ? "" : fmt::format("Time 0 is {:%H:%M:%S}.{:03} UTC.", fmt::gmtime(ms / 1000), ms % 1000);
  for (const auto& [id, node] : servers)  // servers log a random ID in hexadecimal
    text += fmt::format(" Server {}{} is {}.", id, id > UINT32_MAX ? fmt::format(" ({:x})", id) : "", node);
  return text;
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
  links.directory = results.folder == "." ? "." : std::filesystem::weakly_canonical(folder.path());  // "." in a bundle
  const LogTiming timing = log_timing_of(results, history, folder);
  const FailureWindow failure = add_failure_evidence(results, history, folder, timing, links);
  if (!at && failure.witness != nullptr) at = failure.witness->completion.time;
  if (!at && !failure.moments.empty()) at = failure.moments.front().time;
  std::set<std::pair<std::uint64_t, std::string>> servers;
  const auto operations_in = [&](OperationWindow window) {
    if (links.history.empty()) return window.events();
    for_each_event(folder, [&](const checker::Event& event) {
      window.observe(event);
      const auto id = event.f == checker::status_observation ? event.value.integer_at("server") : std::nullopt;
      if (id) servers.emplace(*id, event.value.text_at("node"));
    });
    return window.events();
  };
  if (at) links.operations = operations_in(OperationWindow(*at));
  if (results.broken_rule)
    links.requests_at_broken_rule = operations_in(OperationWindow(results.broken_rule->time, 16));
  links.log_legend = log_legend(results, servers);
  links.has_logs_page = at && !links.nodes.empty();
  const std::string report = to_html(results, history, links);
  write_file(folder.report(), report);
  const std::filesystem::path logs = folder.path() / "logs.html";
  std::filesystem::remove(logs);  // a bundle that omits the logs for their secrets must not keep them here
  if (links.has_logs_page)
    write_file(logs, logs_page(folder.path() / links.nodes, timing, *at, report, links.log_legend));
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
