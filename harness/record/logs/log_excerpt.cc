#include "harness/record/logs/log_excerpt.h"

#include <re2/re2.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <optional>
#include <system_error>
#include <tuple>
#include <utility>

#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/raft_line.h"

namespace ordeal::harness {
namespace {

// The same for lines that differ only in numbers, except for the number of a server that leads or gets a vote.
std::string pattern_of(const LogLine& line) {
  static const RE2 server(R"((?i)\b((?:server|node|member|peer|leader|id|by|for|is|n)\W{0,3}\w*\d))");
  std::string pattern = line.text, name;
  std::erase_if(pattern, [](unsigned char c) { return std::isdigit(c) != 0; });
  if (line.topic != LogLine::Topic::role && line.topic != LogLine::Topic::election) return pattern;
  for (re2::StringPiece rest(line.text); RE2::FindAndConsume(&rest, server, &name);) pattern += name;
  return pattern;
}

// Chooses among the lines of one log.
class LogChoice {
 public:
  LogChoice(const FailureWindow& window, const std::vector<std::string>& quoted, std::chrono::nanoseconds ready)
      : window_(window), quoted_(quoted), ready_(ready) {}

  void add(LogLine& line) {
    static const RE2 word(R"(\pL)");
    const bool is_early = line.time<window_.from, is_late = line.earliest> window_.to;
    if ((is_late && after_) || !RE2::PartialMatch(line.text, word)) return;
    line.topic = topic_of(line);
    if (is_early || is_late) {
      if (line.topic == Topic::role) (is_early ? before_ : after_) = std::move(line);
      return;
    }
    std::vector<Entry>& entries = chosen_[line.topic];
    std::string pattern = pattern_of(line);
    // The order of roles, starts and exits matters, so only an immediate repeat of a role is folded.
    const auto same =
        std::find_if(entries.rbegin(), entries.rend(), [&](const Entry& one) { return one.pattern == pattern; });
    if (same != entries.rend() && line.topic != Topic::harness &&
        (line.topic != Topic::role || same == entries.rbegin())) {
      ++same->line.repeats;
      same->line.repeated_until = line.time;
      same->distance = std::min(same->distance, window_.distance(line.time));
      return;
    }
    if (entries.size() > 100) keep_nearest(entries, 50);
    entries.push_back({std::move(pattern), window_.distance(line.time), std::move(line)});
  }

  void append_to(std::vector<LogLine>& all) && {
    if (before_ && !chosen_.contains(Topic::role)) all.push_back(*before_);
    if (after_) all.push_back(*after_);
    for (auto& [topic, entries] : chosen_) {
      keep_nearest(entries, topic >= Topic::other ? 15 : topic == Topic::role ? 6 : 3);
      for (Entry& entry : entries) all.push_back(std::move(entry.line));
    }
  }

 private:
  using Topic = LogLine::Topic;
  struct Entry {
    std::string pattern;
    std::chrono::nanoseconds distance;
    LogLine line;
  };

  Topic topic_of(const LogLine& line) const {
    static const RE2 role(
        R"((?i)(bec[oa]m\w+|entering|now|term \d+:|(switch|transition|chang)\w* to) (an? |the )?)"
        R"((leader|follower|(pre-?)?candidate|active (node|mode)|standby|primary|secondary)\b|step\w*[ -]?down|)"
        R"((lost|acquired|gained|won) (\w+ )?(leader|election)|(leadership|election) (lost|acquired|won)|)"
        R"((?-i:\b(LEADING|FOLLOWING|LOOKING)$))");
    static const RE2 election(R"((?i)\belect(ed|ion)\b|\bvot(ed|ing) for|new leader|leader change|leadership)");
    static const RE2 severe(R"((?i)\b(fatal|panic\w*|assertion|corrupt\w*|shut(ting)? ?down)\b|)"
                            R"((?-i:\b(ERR|ERROR)\b|[a-z](Error|Exception)\b|^error\b|level"?[:=]"?error))");
    static const RE2 complaint(R"((?i)\b(error|warn|warning|failed|cannot|unable)\b)");
    const auto has = [&](const RE2& pattern) { return RE2::PartialMatch(line.text, pattern); };
    if (std::ranges::any_of(quoted_, [&](const std::string& text) { return text.ends_with(line.text); }))
      return Topic::failure;
    if (line.time < ready_ && !has(severe)) return Topic::startup;
    if (line.topic == Topic::harness) return line.topic;
    // Without a timestamp or samples, it may be from long after the failure, such as the final shutdown.
    if (line.earliest <= window_.to && line.time > window_.to + std::chrono::seconds(1) && !has(role))
      return Topic::other;
    if (line.text.starts_with("  ") || line.text.starts_with('\t')) return line.topic;  // a stack or a table
    if (has(role)) return Topic::role;
    if (has(severe)) return Topic::error;
    if (line.topic == Topic::startup) return line.topic;  // which lists election settings and warns of defaults
    return has(complaint) ? Topic::warning : has(election) ? Topic::election : Topic::other;
  }

  static void keep_nearest(std::vector<Entry>& entries, std::size_t count) {
    std::ranges::stable_sort(entries, {}, &Entry::distance);
    entries.resize(std::min(entries.size(), count));
  }

  const FailureWindow& window_;
  const std::vector<std::string>& quoted_;
  const std::chrono::nanoseconds ready_;
  std::map<Topic, std::vector<Entry>> chosen_;
  std::optional<LogLine> before_, after_;
};

}  // namespace

std::vector<LogLine> log_excerpt(const std::filesystem::path& run_folder, const FailureWindow& window,
                                 const LogTiming& timing, const std::vector<std::string>& quoted) {
  std::vector<LogLine> all;
  std::error_code error;
  if (window.moments.empty()) return all;
  for (const auto& node : std::filesystem::directory_iterator(run_folder / "nodes", error)) {
    for (const char* file : {standard_error, standard_output}) {
      LogChoice choice(window, quoted, timing.ready);
      read_timed_log(node.path() / file, timing, [&](LogLine& line) {
        if (is_raft_event(line.text)) return;
        // The lines of the harness are in both files.
        if (line.topic != LogLine::Topic::harness || line.file == standard_error) choice.add(line);
      });
      std::move(choice).append_to(all);
    }
  }
  std::ranges::sort(all, {}, [](const LogLine& line) {
    return std::tuple(line.time, line.node, line.file == standard_error, line.number);
  });
  return all;
}

}  // namespace ordeal::harness
