#include "harness/record/logs/crash_lines.h"

#include <deque>
#include <map>
#include <string>
#include <utility>

#include <re2/re2.h>
#include "harness/record/events/crash_report.h"
#include "harness/record/events/reason_for_end.h"
#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/log_tail.h"
#include "harness/record/logs/raft_line.h"
#include "harness/record/redaction/printable.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t max_crash_lines = 5000;

// The better report of the two logs for each of a node's `exits`.
std::vector<CrashReport> crash_reports_in(const std::filesystem::path& node, const std::vector<NodeExit*>& exits) {
  constexpr std::size_t longest_line = 2000;
  const auto worth = [](const CrashReport& report) { return std::pair(report.kind, report.frames.size()); };
  std::vector<CrashReport> best(exits.size());
  for (const char* file : {standard_error, standard_output}) {
    std::deque<std::string> life;
    std::size_t next = 0;
    for_each_log_line(node / file, [&](std::string_view line) {
      if (next == exits.size() || is_raft_event(line)) return;
      if (!line.starts_with(harness_mark)) {
        life.emplace_back(line.substr(0, longest_line));
        if (life.size() > max_crash_lines) life.pop_front();
      } else if (line.substr(harness_mark.size()).starts_with(starting_mark)) {
        life.clear();
      } else if (line.ends_with(exits[next]->status.text() + std::string(unexpected_mark))) {
        NodeExit whole = *exits[next];
        whole.last_lines.clear();
        for (const std::string& text : life) whole.last_lines.push_back(printable(text));
        if (CrashReport report = crash_report(whole); worth(report) > worth(best[next])) best[next] = std::move(report);
        ++next;
      }
    });
  }
  return best;
}

}  // namespace

std::optional<NodeExit> crash_of_restarted_role(const std::filesystem::path& node_directory, const LogTiming& timing) {
  static const RE2 restart(R"(the role \S+ ended: (exit status [1-9]\d*))" + std::string(role_restart_mark));
  static const RE2 of_stack(R"(^(\s|\\t|\\x09|goroutine ))");
  constexpr std::size_t max_ordinary_lines = 20;
  std::optional<NodeExit> crash;
  std::deque<std::string> lines;
  bool may_end = false;
  std::size_t ordinary_lines = 0;  // in a row; a program that goes on logging has survived its stack trace
  const auto read = [&](const LogLine& line) {
    if (line.topic == LogLine::Topic::harness) may_end = line.text.find(may_end_mark) != std::string::npos;
    if (std::string status; !crash && !may_end && RE2::PartialMatch(line.text, restart, &status)) {
      NodeExit exit{line.node, line.time, /*expected=*/false, status, {lines.begin(), lines.end()}};
      exit.last_lines = crash_report(exit).excerpt;
      if (is_crash_exit(status, exit.last_lines) && (!timing.cutoff || line.time < *timing.cutoff)) crash = exit;
    }
    lines.push_back(line.text);
    ordinary_lines = RE2::PartialMatch(line.text, of_stack) ? 0 : ordinary_lines + 1;
    while (lines.size() > (ordinary_lines < max_ordinary_lines ? max_crash_lines : max_ordinary_lines))
      lines.pop_front();
    if (line.topic == LogLine::Topic::harness || line.text.ends_with(role_restart_mark)) lines.clear();
  };
  for (const char* log : {standard_error, standard_output}) read_timed_log(node_directory / log, timing, read);
  return crash;
}

std::vector<NodeExit> with_crash_lines(std::vector<NodeExit> exits, const std::filesystem::path& run_directory) {
  constexpr std::size_t most_crashes = 20;
  std::map<std::string, std::vector<NodeExit*>> by_node;
  for (NodeExit& exit : exits) {
    if (!exit.expected && by_node[exit.node].size() < most_crashes) by_node[exit.node].push_back(&exit);
  }
  for (const auto& [node, crashes] : by_node) {
    const std::vector<CrashReport> found = crash_reports_in(run_directory / "nodes" / node, crashes);
    for (std::size_t at = 0; at < crashes.size(); ++at) {
      const CrashReport recorded = crash_report(*crashes[at]);
      const bool differs = found[at].cause != recorded.cause || found[at].frames != recorded.frames;
      if (differs && !found[at].cause.empty()) crashes[at]->last_lines = found[at].excerpt;
    }
  }
  return exits;
}

}  // namespace ordeal::harness
