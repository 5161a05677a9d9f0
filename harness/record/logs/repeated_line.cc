#include "harness/record/logs/repeated_line.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/log_template.h"
#include "harness/record/logs/raft_line.h"

namespace ordeal::harness {

std::vector<RepeatedLogLine> repeated_log_lines(const std::filesystem::path& run_directory, const Outage& outage,
                                                const LogTiming& timing) {
  constexpr std::size_t max_templates = 10'000;  // a target may log random words
  constexpr std::uint64_t min_times = 3;
  std::vector<RepeatedLogLine> repeated;
  std::error_code error;
  for (const auto& node : std::filesystem::directory_iterator(run_directory / "nodes", error)) {
    std::map<std::string, RepeatedLogLine> by_template;
    for (const char* file : {standard_error, standard_output}) {
      read_timed_log(node.path() / file, timing, [&](LogLine& line) {
        if (line.earliest < outage.from || line.time > outage.to) return;
        if (line.topic == LogLine::Topic::harness || is_raft_event(line.text)) return;
        const std::string key = log_template(line.text);
        if (key.empty() || (by_template.size() == max_templates && !by_template.contains(key))) return;
        RepeatedLogLine& entry = by_template[key];
        entry = {.node = line.node, .text = std::move(line.text), .times = entry.times + 1};
      });
    }
    const auto most = std::ranges::max_element(by_template, {}, [](const auto& entry) { return entry.second.times; });
    if (most != by_template.end() && most->second.times >= min_times) repeated.push_back(most->second);
  }
  std::ranges::sort(repeated, {}, [&](const RepeatedLogLine& line) {
    return std::tuple(line.node != outage.lagging, ~line.times, line.node);
  });
  return repeated;
}

}  // namespace ordeal::harness
