#include "harness/record/logs/crash_lines.h"

#include <deque>
#include <map>
#include <string>
#include <utility>

#include "harness/record/events/crash_report.h"
#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/log_tail.h"
#include "harness/record/redaction/printable.h"

namespace ordeal::harness {
namespace {

// The better report of the two logs for each of a node's `exits`.
std::vector<CrashReport> crash_reports_in(const std::filesystem::path& node, const std::vector<NodeExit*>& exits) {
  constexpr std::size_t most_lines = 5000, longest_line = 2000;
  const auto worth = [](const CrashReport& report) { return std::pair(report.kind, report.frames.size()); };
  std::vector<CrashReport> best(exits.size());
  for (const char* file : {standard_error, standard_output}) {
    std::deque<std::string> life;
    std::size_t next = 0;
    for_each_log_line(node / file, [&](std::string_view line) {
      if (next == exits.size() || is_raft_event(line)) return;
      if (!line.starts_with(harness_mark)) {
        life.emplace_back(line.substr(0, longest_line));
        if (life.size() > most_lines) life.pop_front();
      } else if (line.substr(harness_mark.size()).starts_with(starting_mark)) {
        life.clear();
      } else if (line.ends_with(exits[next]->status + std::string(unexpected_mark))) {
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
