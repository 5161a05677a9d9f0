#include "harness/verdict/raft_finding.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "checker/pipeline/check.h"
#include "checker/pipeline/check_kind.h"
#include "checker/raft/raft_check.h"
#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/log_tail.h"
#include "harness/record/logs/raft_line.h"
#include "harness/record/redaction/printable.h"
#include "harness/spec/target/target_variables.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

using checker::RaftViolation;

using RaftChecks = std::map<std::string, checker::RaftCheck>;  // by group

// Passes the lines of one node's log to the checks. `group` is that of the events that name none.
class RaftLogReader {
 public:
  RaftLogReader(const RaftEventsSpec& spec, std::string node, bool is_damaged, std::string group, RaftChecks& checks)
      : parser_(spec.lines),
        node_(std::move(node)),
        is_damaged_(is_damaged),
        default_group_(std::move(group)),
        checks_(checks) {}

  // A group learns of the node's restarts only when it is needed, since the node may not belong to it.
  checker::RaftCheck& check_of(const std::string& group) {
    checker::RaftCheck& check = checks_[group];
    for (std::size_t& seen = marks_seen_[group]; seen < marks_.size(); ++seen) marks_[seen](check);
    return check;
  }

  void skip_events() { marks_.emplace_back(&checker::RaftCheck::gap); }

  void skip_rest() { marks_.emplace_back(&checker::RaftCheck::restart); }  // which may include a crash

  void finish() {
    check_of(default_group_);
    for (const auto& [group, seen] : marks_seen_) check_of(group);
  }

  void read(std::string_view text) {
    ++number_;
    if (was_rearranged_) return;
    if (text.starts_with(harness_mark)) return read_mark(text.substr(harness_mark.size()));
    if (!has_server_) return;
    if (doubtful_) accept(*doubtful_);
    doubtful_.reset();
    std::optional<RaftLine> line = parser_.parse(text);
    if (!line) return;
    line->event.line = number_;
    if (!line->may_be_cut) return accept(*line);
    doubtful_ = std::move(line);
  }

  bool has_server() const { return has_server_; }
  std::uint64_t lines() const { return number_; }
  bool was_trimmed() const { return was_trimmed_; }
  bool was_rearranged() const { return was_rearranged_; }
  const std::optional<RaftLine>& first_malformed() const { return malformed_; }

 private:
  // A mark ends an unfinished line, in which "term 1" may be the beginning of "term 12".
  void read_mark(std::string_view mark) {
    const bool was_cut = std::exchange(doubtful_, std::nullopt).has_value();
    if (mark.starts_with(new_server_mark)) {
      marks_.emplace_back([this, id = std::string(mark.substr(new_server_mark.size()))](checker::RaftCheck& check) {
        check.begin_server(node_, id, is_damaged_);
      });
      has_server_ = true;
    }
    was_rearranged_ = mark.starts_with(rearranged_mark);
    if (!has_server_) return;
    if (was_rearranged_) skip_rest();
    was_trimmed_ |= mark.starts_with("dropped ");
    if (was_cut || mark.starts_with("dropped ")) skip_events();
    if (mark.starts_with(starting_mark)) marks_.emplace_back(&checker::RaftCheck::restart);
  }

  void accept(const RaftLine& line) {
    if (line.error.empty()) return check_of(line.group.empty() ? default_group_ : line.group).observe(line.event);
    if (!malformed_) malformed_ = line;
    skip_events();
  }

  RaftLineParser parser_;
  const std::string node_;
  const bool is_damaged_;
  const std::string default_group_;
  RaftChecks& checks_;
  std::vector<std::function<void(checker::RaftCheck&)>> marks_;
  std::map<std::string, std::size_t> marks_seen_;
  std::uint64_t number_ = 0;
  bool has_server_ = false, was_trimmed_ = false;
  bool was_rearranged_ = false;  // the later events belong to another cluster, or continue another node's log
  std::optional<RaftLine> doubtful_, malformed_;
};

class RaftEventLogs {
 public:
  RaftEventLogs(const std::filesystem::path& run, const RaftEventsSpec& spec, const LogTiming& timing,
                const std::vector<Role>& roles)
      : run_(run), spec_(spec), timing_(timing), roles_(roles) {
    std::error_code no_nodes;
    for (const auto& node : std::filesystem::directory_iterator(run / "nodes", no_nodes))
      nodes_.insert(node.path().filename());
    nodes_.erase(std::string(commands_directory));
  }

  RaftFinding check(const nemesis::Nodes& damaged, const checker::LinearizableOptions& limits) && {
    RaftChecks checks;
    for (const std::string& node : nodes_) {
      if (!has_reached_limit_)
        read(node, RaftLogReader(spec_, node, damaged.contains(node), voting_role(node), checks), limits);
    }
    std::vector<std::string_view> rules;
    std::uint64_t count = 0;
    std::optional<RaftFinding> failed;
    for (auto& [group, check] : checks) {
      const checker::RaftVerdict verdict = std::move(check).finish();
      if (!failed && !verdict.violations.empty()) failed = explain(group, verdict.violations);
      for (const RaftViolation& one : verdict.violations)
        add_if_new(failed->anomalies, {std::string(rule_name(one.rule)), in_group(group) + sentence(one)});
      count += verdict.events;
      for (const auto rule : verdict.checked) {
        if (std::ranges::count(rules, rule_name(rule)) == 0) rules.push_back(rule_name(rule));
      }
    }
    if (failed) return *failed;
    if (!incomplete_.empty()) return conclude(checker::Verdict::unknown, incomplete_);
    const std::string events = counted(count, "event");
    if (!rules.empty())
      return conclude(checker::Verdict::valid, fmt::format("{} agree with {}", events, fmt::join(rules, ", ")));
    return conclude(
        checker::Verdict::not_exercised,
        fmt::format("no rule applies to the {} in {}; check `raft-events` in the target file", events, log_of("*")));
  }

 private:
  void read(const std::string& node, RaftLogReader&& reader, const checker::LinearizableOptions& limits) {
    constexpr std::uint64_t limit_interval = 1024;  // lines
    const std::uint64_t end = last_line_before_cutoff(run_ / log_of(node), timing_);
    for_each_log_line(run_ / log_of(node), [&](std::string_view line) {
      if (has_reached_limit_ || reader.lines() == end) return;
      reader.read(line);
      const std::string_view limit = reader.lines() % limit_interval == 0 ? reached_limit(limits) : "";
      has_reached_limit_ = !limit.empty();
      if (has_reached_limit_) incomplete_ = fmt::format("{} at {}:{}", limit, log_of(node), reader.lines());
    });
    if (reader.has_server() && (has_reached_limit_ || timing_.cutoff)) reader.skip_rest();
    reader.finish();
    if (const std::optional<RaftLine>& line = reader.first_malformed(); line && incomplete_.empty())
      incomplete_ = fmt::format("{}:{}: malformed Raft event: {}", log_of(node), line->event.line,
                                elided(printable(line->error), 200));
    const std::string unchecked = "the events after the first restore, recovery or move were not checked";
    if (reader.was_rearranged() && std::ranges::count(finding_.not_checked, unchecked) == 0)
      finding_.not_checked.push_back(unchecked);
    if (reader.was_trimmed())
      finding_.not_checked.push_back(log_of(node) + " exceeded its size limit, so some events were dropped");
  }

  std::string log_of(const std::string& node) const { return fmt::format("nodes/{}/{}.log", node, spec_.log); }

  std::string voting_role(const std::string& node) const {
    const auto role = std::ranges::find_if(roles_, [&](const Role& one) { return one.votes && one.runs_on(node); });
    return role == roles_.end() ? "" : role->name;
  }

  RaftFinding conclude(checker::Verdict verdict, std::string summary) {
    finding_.verdict = verdict;
    finding_.summary = std::move(summary);
    return {finding_};
  }

  static std::string sentence(const RaftViolation& one) {
    return fmt::format("{}: {}", rule_name(one.rule), printable(one.fact));
  }
  static std::string in_group(const std::string& group) {
    return group.empty() ? "" : fmt::format("in group {}, ", printable(group, 100));
  }

  RaftFinding explain(const std::string& group, const std::vector<RaftViolation>& violations) {
    const RaftViolation& first = violations.front();
    BrokenRule broken{.rule = std::string(rule_name(first.rule)),
                      .statement = std::string(rule_statement(first.rule)),
                      .index = first.index};
    std::set<std::string> others = nodes_;
    std::vector<LogLine> shown;  // the last line that counts for each row of the picture
    for (const RaftViolation::Citation& event : first.events) {
      LogLine line = last_line(event.node, [&](const LogLine& one) { return one.number == event.line; });
      finding_.details.push_back(fmt::format("{}:{}: {}", log_of(event.node), event.line, elided(line.text, 300)));
      broken.time = std::max(broken.time, line.time);
      others.erase(event.node);
      if (line.time - line.earliest > std::chrono::milliseconds(250)) {
        finding_.not_checked = {
            "the events have no timestamps, so the rule may have been broken long before the time shown"};
        others.clear();
      }
      if (event.removes_entries) {
        shown.push_back(line);
        --shown.back().number;
        shown.back().text = fmt::format("before line {}", event.line);
      }
      line.text = fmt::format("after line {}", event.line);
      shown.push_back(line);
    }
    for (const std::string& node : others) {
      const LogLine line = last_line(node, [&](const LogLine& one) { return one.time <= broken.time; });
      shown.push_back({.time = broken.time, .node = node, .number = line.number});
    }
    std::ranges::stable_sort(shown, {}, [](const LogLine& line) { return std::pair(line.node, line.number); });
    if (!has_reached_limit_) add_logs(group, shown, broken);
    if (!incomplete_.empty()) finding_.not_checked.push_back(incomplete_);
    for (std::size_t i = 1; i < violations.size(); ++i) finding_.details.push_back("also " + sentence(violations[i]));
    return {conclude(checker::Verdict::invalid, in_group(group) + sentence(first)).finding, broken};
  }

  LogLine last_line(const std::string& node, const std::function<bool(const LogLine&)>& is_wanted) const {
    LogLine last;
    read_timed_log(run_ / log_of(node), timing_, [&](const LogLine& line) {
      if (is_wanted(line)) last = line;
    });
    return last;
  }

  void add_logs(const std::string& group, const std::vector<LogLine>& last_lines, BrokenRule& broken) const {
    constexpr std::uint64_t before = 9, after = 6;
    std::vector<checker::TermLog> logs;
    std::uint64_t end = 0;
    for (const LogLine& last : last_lines) {
      RaftChecks checks;
      RaftLogReader reader(spec_, last.node, /*is_damaged=*/false, voting_role(last.node), checks);
      for_each_log_line(run_ / log_of(last.node), [&](std::string_view line) {
        if (reader.lines() < last.number) reader.read(line);
      });
      const checker::RaftCheck& check = reader.check_of(group);
      if (!reader.has_server() || !check.reports_log()) continue;
      logs.push_back(check.log());
      end = std::max(end, check.log().last().index);
      broken.logs.push_back({last.node, last.text, last.time, check.log().last().index, check.committed()});
    }
    if (broken.index > 0) end = std::clamp(end, broken.index, broken.index + after);
    broken.first_index = std::max(end, before + after + 1) - before - after;
    for (std::size_t row = 0; row < logs.size(); ++row) {
      for (std::uint64_t index = broken.first_index; index <= end; ++index)
        broken.logs[row].terms.push_back(logs[row].term_at(index));
    }
  }

  const std::filesystem::path& run_;
  const RaftEventsSpec& spec_;
  const LogTiming& timing_;
  const std::vector<Role>& roles_;
  std::set<std::string> nodes_;
  std::string incomplete_;  // why some events were not checked
  bool has_reached_limit_ = false;
  checker::Finding finding_{.check = check_name(checker::CheckKind::raft)};
};

}  // namespace

RaftFinding check_raft_events(const std::filesystem::path& run, const RaftEventsSpec& spec,
                              const nemesis::Nodes& damaged, const LogTiming& timing, const std::vector<Role>& roles,
                              const checker::LinearizableOptions& limits) {
  return RaftEventLogs(run, spec, timing, roles).check(damaged, limits);
}

}  // namespace ordeal::harness
