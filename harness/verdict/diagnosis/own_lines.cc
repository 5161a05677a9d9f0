#include "harness/verdict/diagnosis/own_lines.h"

#include <algorithm>
#include <set>

#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/log_tail.h"
#include "harness/record/logs/log_template.h"
#include "harness/verdict/diagnosis/clues.h"
#include "harness/verdict/diagnosis/traits.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

checker::Interval time_of(const Violation& violation, const std::filesystem::path& run, const LogTiming& timing,
                          const std::vector<FaultSpan>& faults) {
  if (const auto& witness = violation.evidence.witness) {
    const checker::Event* missed = newest_change(*witness);
    return {std::min(witness->call.time, missed != nullptr ? missed->time : timing.end), witness->completion.time};
  }
  if (violation.interval.to != checker::Interval().to) return violation.interval;
  if (violation.time) return {*violation.time, *violation.time};
  checker::Interval time{faults.empty() ? 0ns : faults.back().injected, timing.end};
  if (violation.log_file.empty()) return time;
  read_timed_log(run / violation.log_file, timing, [&](const LogLine& line) {
    if (line.number == violation.log_line) time = {line.earliest, line.time};
  });
  return time;
}

}  // namespace

std::vector<std::string> own_lines_of(const Violation& violation, const std::filesystem::path& run,
                                      const LogTiming& timing, const std::vector<FaultSpan>& faults) {
  const checker::Interval time = time_of(violation, run, timing, faults);
  std::vector<std::string> lines;
  for (const std::filesystem::path& log : node_logs_of(run)) {
    if (!violation.node.empty() && log.parent_path().filename() != violation.node) continue;
    std::set<std::uint64_t> numbers;
    bool is_later_life = false;
    read_timed_log(log, timing, [&](const LogLine& line) {
      if (line.topic != LogLine::Topic::harness) {
        if (!is_later_life && line.time >= time.from - 2s && line.earliest <= time.to) numbers.insert(line.number);
      } else if (!violation.node.empty() && line.text.starts_with(starting_mark)) {
        is_later_life = line.time >= std::chrono::floor<std::chrono::milliseconds>(time.to);
        if (line.time <= time.from && !is_later_life) numbers.clear();
      }
    });
    std::uint64_t number = 0;  // a timed line lacks its timestamp, and is cut short
    for_each_log_line(log, [&](std::string_view line) {
      if (numbers.contains(++number)) lines.emplace_back(line);
    });
  }
  return lines;
}

void match_known(const std::vector<KnownPattern>& known, const std::vector<std::string>& own_lines,
                 RunFailure& failure) {
  constexpr std::size_t most_templates = 100;
  std::set<std::string> templates;
  for (auto line = own_lines.rbegin(); line != own_lines.rend(); ++line) {
    const auto [text, is_new] = templates.insert(trait_text(*line));
    if (is_new && !text->empty() && failure.nearby.size() < most_templates) failure.nearby.push_back(*text);
  }
  for (const KnownPattern& entry : known) {
    const auto matches = [&](const std::string& text) { return contains_pattern(text, entry.log); };
    if (!entry.log.empty() && std::ranges::none_of(own_lines, matches) && std::ranges::none_of(templates, matches))
      continue;
    if (!entry.log.empty()) failure.logged.push_back(entry.log);
    failure.is_known |= fingerprint_matches(entry.failure, failure.fingerprint);
  }
}

}  // namespace ordeal::harness
