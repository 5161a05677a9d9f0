#include "harness/verdict/diagnosis/traits.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <map>
#include <utility>

#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/log_tail.h"
#include "harness/record/logs/log_template.h"
#include "harness/record/logs/raft_line.h"
#include "harness/record/redaction/secrets.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using Traits = std::map<std::string, Trait>;  // by text

void add_trait(const Trait& trait, Traits& traits) {
  const auto [entry, is_new] = traits.try_emplace(trait.text, trait);
  if (is_new) return;
  const std::uint64_t times = entry->second.times + trait.times;
  if (trait.time < entry->second.time) entry->second = trait;
  entry->second.times = times;
}

// The report of a panic that a fault has asked for is rare, but has nothing to do with any failure.
class ExcusedPanics {
 public:
  // If this line ends a life with such a report, returns the number of the report's first line, and otherwise 0.
  std::uint64_t observe(std::string_view line, std::uint64_t number) {
    static const RE2 header(R"(^(panic: |Traceback \(|Exception in thread |terminate called)|panicked at)");
    if (!line.starts_with(harness_mark)) {
      if (first_ == 0 && RE2::PartialMatch({line.data(), line.size()}, header)) first_ = number;
      return 0;
    }
    const std::uint64_t first = std::exchange(first_, 0);
    if (line.find(starting_mark) == harness_mark.size()) may_end_ = false;
    may_end_ |= line.find(may_end_mark) != line.npos || line.find(expected_crash_mark) != line.npos;
    const bool is_excused = line.ends_with(explained_mark) || (may_end_ && !line.ends_with(unexpected_mark));
    return is_excused && line.find(ended_mark) != line.npos ? first : 0;
  }

 private:
  std::uint64_t first_ = 0;
  bool may_end_ = false;
};

void add_log_traits(const fs::path& log, const LogTiming* timing, Traits& traits) {
  constexpr std::size_t most_templates = 2'000;  // a target may log random words
  Traits own;
  std::uint64_t number = 0, begin = 0;
  ExcusedPanics panics;
  for_each_log_line_with_end(log, [&](std::string_view line, std::uint64_t end) {
    if (const std::uint64_t first = panics.observe(line, ++number); first > 0)
      std::erase_if(own, [&](const auto& one) { return one.second.line >= first; });
    const bool is_cut = end - std::exchange(begin, end) <= line.size();
    const std::string text = is_cut ? "" : trait_text(line);
    if (text.empty() || (own.size() == most_templates && !own.contains(text))) return;
    Trait& trait = own[text];
    if (trait.times++ > 0) return;
    trait = {.text = text, .times = 1, .node = log.parent_path().filename(), .file = log.filename(), .line = number};
  });
  std::map<std::uint64_t, Trait*> by_line;
  for (auto& [text, trait] : own) by_line[trait.line] = &trait;
  if (timing != nullptr && !own.empty()) {
    read_timed_log(log, *timing, [&](const LogLine& line) {
      if (const auto first = by_line.find(line.number); first != by_line.end())
        std::tie(first->second->time, first->second->example) = std::tie(line.earliest, line.text);
    });
  }
  for (const auto& [text, trait] : own) add_trait(trait, traits);
}

void add_event_traits(const Plan& plan, const HistoryDigest& history, Traits& traits) {
  const auto add = [&](const std::string& text, std::chrono::nanoseconds time, const std::string& node = "") {
    add_trait({.text = event_trait_prefix + text, .times = 1, .time = time, .node = node}, traits);
  };
  for (const auto& [knob, value] : plan.knobs) add(fmt::format("the knob {} is {}", knob, value), {});
  for (const FaultSpan& fault : history.faults()) {
    if (!fault.effect) continue;
    add("fault: " + fault.kind + (fault.action.empty() ? "" : " " + fault.action), fault.injected);
    if (!fault.during.empty()) add("a fault during " + fault.during, fault.injected);
    if (!fault.losses.empty()) add("a power failure discards unsynced data", fault.injected, fault.losses[0].node);
  }
  std::map<std::string, const RoleSpan*> last;
  for (const RoleSpan& span : history.roles().spans()) {
    for (const auto& [node, other] : last) {
      if (node != span.node && span.leads() && other->leads() && other->last > span.first)
        add("two nodes claim to lead at the same time", span.first, span.node);
    }
    const RoleSpan* before = std::exchange(last[span.node], &span);
    if (before == nullptr || before->is_down() || span.is_down()) continue;
    if (span.term > 0 && span.term < before->term) add("a node reports a lower term", span.first, span.node);
    // Nodes are polled, so which other roles are seen to follow each other is chance.
    if (span.leads() && !before->leads()) add(fmt::format("a {} becomes leader", before->role), span.first, span.node);
  }
}

}  // namespace

std::vector<Trait> traits_of(const fs::path& run, const Plan& plan, const HistoryDigest& history,
                             const LogTiming* timing) {
  Traits traits;
  for (const fs::path& log : node_logs_of(run)) add_log_traits(log, timing, traits);
  add_event_traits(plan, history, traits);
  std::vector<Trait> all;
  for (auto& [text, trait] : traits) all.push_back(std::move(trait));
  return all;
}

std::vector<fs::path> node_logs_of(const fs::path& run) {
  std::vector<fs::path> logs;
  std::error_code no_nodes;
  for (const fs::directory_entry& node : fs::directory_iterator(run / "nodes", no_nodes))
    logs.insert(logs.end(), {node.path() / standard_error, node.path() / standard_output});
  std::ranges::sort(logs);
  return logs;
}

std::string trait_text(std::string_view line) {
  constexpr std::size_t longest = 4096;  // the message comes before any dump of data
  static const RE2 event(R"re("raft"\s*:\s*"([a-z_-]+)")re");
  if (line.find(harness_mark) != line.npos) return "";
  if (!is_raft_event(line)) return log_template(redacted(line).substr(0, longest));
  std::string name;
  return RE2::PartialMatch(line, event, &name) ? fmt::format("{}Raft event {}", event_trait_prefix, name) : "";
}

}  // namespace ordeal::harness
