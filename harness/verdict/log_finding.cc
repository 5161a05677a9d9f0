#include "harness/verdict/log_finding.h"

#include <fmt/format.h>

#include <map>
#include <string>
#include <vector>

#include "harness/record/logs/log_alarms.h"

namespace ordeal::harness {

checker::Finding check_logs(const Target& target, const RunDirectory& folder, const LogTiming& timing,
                            std::vector<Violation>& violations) {
  const std::string name = check_name(checker::CheckKind::log_alarms);
  if (target.log_alarms.empty() && target.log_alarm_patterns.empty())
    return checker::skipped_finding(name, fmt::format("target {} does not define `log-alarms`", target.name));
  checker::Finding finding{name, checker::Verdict::valid, "no log line matched an alarm pattern"};
  std::map<std::string, std::uint64_t> last_lines;  // by file
  for (const LogAlarm& alarm :
       scan_logs(folder.path(), target.log_alarms, max_alarms_per_node, target.log_alarm_patterns)) {
    if (!last_lines.contains(alarm.file))
      last_lines[alarm.file] = last_line_before_cutoff(folder.path() / alarm.file, timing);
    if (alarm.line > last_lines[alarm.file]) continue;
    const std::string place = fmt::format("{}:{}", alarm.file, alarm.line);
    if (alarm.permitted_because.empty()) {
      const std::string sentence =
          fmt::format("{} logged \"{}\" ({}, line {})", alarm.node, alarm.text, alarm.file, alarm.line);
      violations.push_back({.check = name,
                            .anomaly = alarm.signature,
                            .node = alarm.node,
                            .lines = {alarm.text},
                            .evidence = {name, checker::Verdict::invalid, sentence, {place + ": " + alarm.text}},
                            .log_file = alarm.file,
                            .log_line = alarm.line});
    } else if (finding.details.size() < max_alarms_per_node) {
      finding.details.push_back(fmt::format("{}: expected because {}: {}", place, alarm.permitted_because, alarm.text));
    }
  }
  return finding;
}

}  // namespace ordeal::harness
