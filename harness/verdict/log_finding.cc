#include "harness/verdict/log_finding.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "harness/record/logs/log_alarms.h"
#include "harness/record/redaction/secrets.h"

namespace ordeal::harness {

checker::Finding check_logs(const Target& target, const RunDirectory& folder, const nemesis::Nodes& damaged,
                            const LogTiming& timing, std::vector<std::string>& signatures) {
  checker::Finding finding{.check = "log-alarms", .verdict = checker::Verdict::valid};
  std::vector<LogAlarm> alarms =
      scan_logs(folder.path(), target.log_alarms, max_alarms_per_node, target.log_alarm_patterns);
  std::map<std::string, std::uint64_t> last_lines;  // by file
  std::erase_if(alarms, [&](const LogAlarm& alarm) {
    if (!last_lines.contains(alarm.file))
      last_lines[alarm.file] = last_line_before_cutoff(folder.path() / alarm.file, timing);
    return alarm.line > last_lines[alarm.file];
  });
  for (LogAlarm& alarm : alarms) {
    const auto said = [&](const std::string& refusal) {
      return alarm.text.find(redacted(refusal)) != std::string::npos;
    };
    const bool refuses = damaged.contains(alarm.node) && std::ranges::any_of(target.refusals, said);
    if (refuses && alarm.permitted_because.empty()) alarm.permitted_because = "a file was corrupted";
    if (alarm.permitted_because.empty() || finding.details.size() >= max_alarms_per_node) continue;
    finding.details.push_back(
        fmt::format("{}:{}: expected because {}: {}", alarm.file, alarm.line, alarm.permitted_because, alarm.text));
  }
  std::erase_if(alarms, [](const LogAlarm& alarm) { return !alarm.permitted_because.empty(); });
  if (alarms.empty()) {
    const bool has_patterns = !target.log_alarms.empty() || !target.log_alarm_patterns.empty();
    finding.skipped = !has_patterns;
    finding.summary = has_patterns ? "no log line matched an alarm pattern"
                                   : fmt::format("target {} does not define `log-alarms`", target.name);
    return finding;
  }
  finding.verdict = checker::Verdict::invalid;
  finding.summary =
      fmt::format("{} logged \"{}\" ({}, line {})", alarms[0].node, alarms[0].text, alarms[0].file, alarms[0].line);
  finding.details.clear();
  for (const LogAlarm& alarm : alarms) {
    finding.details.push_back(fmt::format("{}:{}: {}", alarm.file, alarm.line, alarm.text));
    signatures.push_back(alarm.signature);
  }
  return finding;
}

}  // namespace ordeal::harness
