// Each log is read in blocks. A line is searched when it is complete; a line that is longer than a block is searched in
// pieces. Two pieces overlap by one byte less than the longest alarm, so that an alarm across their border is found:
//
//   alarm "panic:", pieces of one line "....pan" + "ic: nil"  ->  the second is searched as "..pan" "ic: nil"

#include "harness/record/logs/log_alarms.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <iomanip>
#include <memory>
#include <set>
#include <span>
#include <stdexcept>
#include <string_view>

#include "harness/record/events/reason_for_end.h"
#include "harness/record/logs/crash_signature.h"
#include "harness/record/logs/log_marks.h"
#include "harness/record/redaction/printable.h"
#include "harness/record/redaction/secrets.h"
#include "harness/spec/target/target_variables.h"
#include "os/descriptor.h"

namespace ordeal::harness {

namespace {

constexpr std::size_t block_size = 64 * 1024;
constexpr std::size_t max_distinct_alarms = 100;  // in one file
constexpr std::size_t longest_match = 4096;       // length of a match that can be found across the border of two pieces

bool in_path(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
         std::string_view("/._-+~%@").find(c) != std::string_view::npos;
}

// Whether [begin, end) lies within a path, that is, within a run of characters used in paths that contains a slash.
// Looks no further than a path can be long, since a line may be megabytes of junk.
bool within_path(std::string_view text, std::size_t begin, std::size_t end) {
  if (!std::ranges::all_of(text.substr(begin, end - begin), in_path)) return false;
  constexpr std::size_t longest = 4096;
  const std::size_t first = begin - std::min(begin, longest);
  const std::size_t last = std::min(text.size(), end + longest);
  while (begin > first && in_path(text[begin - 1])) --begin;
  while (end < last && in_path(text[end])) ++end;
  return text.substr(begin, end - begin).find('/') != std::string_view::npos;
}

// A folder may have any name: "recovered from /store/wal-corrupt/n1" is no alarm for "corrupt".
std::size_t find_outside_paths(std::string_view text, const std::string& alarm) {
  const bool names_path = alarm.find('/') != std::string::npos;
  std::size_t at = text.find(alarm);
  while (at != std::string_view::npos && !names_path && within_path(text, at, at + alarm.size())) {
    at = text.find(alarm, at + 1);
  }
  return at;
}

// Takes the bytes of one log and collects its alarms.
class Scanner {
 public:
  Scanner(const AlarmMatcher& alarms, std::size_t at_most)
      : alarms_(alarms), at_most_(at_most), overlap_(alarms.overlap()) {}

  bool wants_more() const { return !alarms_.empty() && signatures_.size() < max_distinct_alarms; }

  void feed(std::string_view bytes) {
    while (!bytes.empty() && wants_more()) {
      const std::size_t newline = bytes.find('\n');
      pending_.append(bytes.substr(0, newline));
      if (newline == std::string_view::npos) break;
      end_line();
      bytes.remove_prefix(newline + 1);
    }
    if (pending_.size() > block_size) {
      search(pending_, true);
      pending_.erase(0, pending_.size() - overlap_);
      in_pieces_ = true;
    }
  }

  void end_line() {
    const bool is_in_report = !in_pieces_ && !line_found_ && continues_panic_report(report_, pending_);
    if (is_in_report) report_.push_back(printable(redacted(pending_)));
    if (!is_in_report) end_report();
    const bool is_mark = !in_pieces_ && pending_.starts_with(harness_mark);
    if (!is_mark) note_explanation();
    if (is_mark) {
      read_mark(std::string_view(pending_).substr(harness_mark.size()));
    } else if (std::ranges::any_of(expected_crashes_,
                                   [&](const auto& one) { return RE2::PartialMatch(pending_, *one); })) {
      end_report();
      forget_panic_header();
      after_expected_crash_ = line_ + 1;
    } else if (line_ == after_expected_crash_ && pending_.starts_with("\tpanic: ")) {
      ++after_expected_crash_;  // Go lists what deferred functions raised during the expected panic
    } else if (wants_more() && !is_in_report) {
      search(pending_, false);
    }
    pending_.clear();
    in_pieces_ = false;
    line_found_ = false;
    ++line_;
  }

  std::vector<LogAlarm> take() {
    end_report();
    return std::move(found_);
  }

 private:
  // Rust announces a panic on the line before its message.
  void forget_panic_header() {
    if (found_.empty() || found_.back().line + 1 != line_ ||
        found_.back().text.find("panicked at") == std::string::npos)
      return;
    if (found_.back().permitted_because.empty()) --counted_;
    found_.pop_back();
  }

  // A report of a disk error may begin a few lines before it names the error.
  void note_explanation() {
    constexpr std::size_t heading = 3;
    const auto is_logged = [&](const std::string& message) { return pending_.find(message) != std::string::npos; };
    if (std::ranges::any_of(exit_messages_, is_logged)) explained_from_ = line_;
    if (has_survived_ && mentions_disk_error(pending_)) explained_from_ = line_ - std::min(line_, heading);
  }

  // Reads a line of the harness. If the node crashed, nothing in that life is excused, whatever was done to it.
  void read_mark(std::string_view mark) {
    if (mark.starts_with(starting_mark)) {
      permitted_because_.clear();
      life_began_ = found_.size();
      has_survived_ = false;
      explained_from_ = SIZE_MAX;
    } else if (mark == survival_mark) {
      has_survived_ |= std::exchange(permitted_because_, "") == disk_error_injected;
      life_began_ = found_.size();  // a later crash has nothing to do with the alarms so far
    } else if (mark.starts_with(exit_message_mark)) {
      exit_messages_.emplace(mark.substr(exit_message_mark.size()));
    } else if (mark.ends_with(explained_mark)) {
      for (LogAlarm& alarm : std::span(found_).subspan(life_began_)) {
        if (alarm.line >= explained_from_ && alarm.permitted_because.empty())
          alarm.permitted_because = "it announces an expected exit";
      }
    } else if (mark.starts_with(expected_crash_mark)) {
      expected_crashes_.push_back(
          std::make_shared<RE2>(std::string(mark.substr(expected_crash_mark.size())), RE2::Quiet));
    } else if (mark.ends_with(unexpected_mark)) {
      for (std::size_t i = life_began_; i < found_.size(); ++i) found_[i].permitted_because.clear();
      counted_ = static_cast<std::size_t>(std::ranges::count(found_, std::string(), &LogAlarm::permitted_because));
    } else if (const std::size_t may_end = mark.find(may_end_mark); may_end != std::string_view::npos) {
      permitted_because_ = mark.substr(may_end + may_end_mark.size());
    }
  }

  // Keeps or drops the last alarm, once all of its lines are known.
  void end_report() {
    const std::vector<std::string> lines = std::exchange(report_, {});
    if (lines.empty()) return;
    // Signatures are too slow for a million alarms, most of which differ only in their numbers.
    std::string letters = fmt::to_string(fmt::join(lines, ""));
    std::erase_if(letters, [](unsigned char c) { return std::isdigit(c) != 0; });
    if (seen_.size() > 10'000) seen_.clear();
    // Excused alarms count after all if the node crashes before its next start, and have a limit of their own.
    const bool counts = found_.back().permitted_because.empty();
    const bool has_room = (counts ? counted_ : found_.size() - 1 - life_began_) < at_most_;
    const bool may_be_new = counts && seen_.insert(std::hash<std::string>()(letters)).second;
    if (has_room || may_be_new) found_.back().signature = alarm_signature(lines);
    const bool is_new = may_be_new && signatures_.insert(found_.back().signature).second;
    if (!is_new && !has_room) return found_.pop_back();
    if (counts) ++counted_;
  }

  void search(std::string_view piece, bool continues) {
    if (line_found_ || (!in_pieces_ && piece.starts_with(harness_mark))) return;
    const std::size_t first = alarms_.find(piece, in_pieces_);
    if (first == std::string_view::npos) return;
    line_found_ = true;
    constexpr std::size_t shown_before = 100;
    const std::size_t begin = first > shown_before ? first - shown_before : 0;
    const bool cut = begin > 0 || in_pieces_;
    std::string text = (cut ? "..." : "") + printable(redacted(piece).substr(begin));
    if (continues && !text.ends_with("...")) text += "...";
    end_report();
    report_ = {text};
    const bool is_late_disk_error = has_survived_ && mentions_disk_error(piece);
    std::string excuse = is_late_disk_error ? std::string(disk_error_injected) : permitted_because_;
    if (!excuse.empty() && is_programming_error(text)) excuse.clear();  // no fault asks for one
    found_.push_back(
        {.node = {}, .file = {}, .line = line_, .text = std::move(text), .permitted_because = std::move(excuse)});
  }

  const AlarmMatcher& alarms_;
  std::size_t at_most_;
  std::size_t overlap_;
  std::string pending_;
  std::size_t line_ = 1;
  bool in_pieces_ = false;   // `pending_` continues a line whose first part was searched already
  bool line_found_ = false;  // a line counts only once
  std::vector<std::shared_ptr<RE2>> expected_crashes_;
  std::size_t after_expected_crash_ = 0;  // the number of the line that follows its report
  std::vector<LogAlarm> found_;
  std::vector<std::string> report_;  // the lines of the last alarm, while more may follow
  std::set<std::size_t> seen_;
  std::set<std::string> signatures_;
  std::size_t counted_ = 0;        // how many of found_ are not permitted
  std::size_t life_began_ = 0;     // index in found_ of the first alarm in the node's present life
  std::string permitted_because_;  // applies to what the node writes now
  bool has_survived_ = false;      // a disk error, in this life
  std::set<std::string> exit_messages_;
  std::size_t explained_from_ = SIZE_MAX;  // the line at which the node last began to announce such an exit
};

std::vector<LogAlarm> scan_file(const std::filesystem::path& file, Scanner scanner) {
  std::ifstream in(file, std::ios::binary);
  if (!in) throw std::runtime_error(fmt::format("{}: cannot be read: {}", file.native(), std::strerror(errno)));
  std::vector<char> block(block_size);
  while (scanner.wants_more() && in) {
    in.read(block.data(), static_cast<std::streamsize>(block.size()));
    scanner.feed({block.data(), static_cast<std::size_t>(in.gcount())});
  }
  if (in.bad()) throw std::runtime_error(fmt::format("{}: read error before the end of the file", file.native()));
  scanner.end_line();
  return scanner.take();
}

// The file begins with the number of alarms, so that a full disk cannot lose one unnoticed.
std::filesystem::path stored_alarms_file(std::filesystem::path log) {
  return log.replace_extension("alarms");
}

std::vector<LogAlarm> alarms_in_log(const std::filesystem::path& log, Scanner scanner) {
  std::ifstream stored(stored_alarms_file(log));
  if (!stored) return scan_file(log, std::move(scanner));
  std::size_t count = 0;
  const bool has_count = static_cast<bool>(stored >> count);
  std::vector<LogAlarm> alarms;
  for (LogAlarm alarm; stored >> alarm.line >> std::quoted(alarm.permitted_because) >> std::quoted(alarm.text);)
    alarms.push_back(alarm);
  if (!has_count || alarms.size() != count)
    throw std::runtime_error(stored_alarms_file(log).string() + " is incomplete; the disk may have been full");
  return alarms;
}

// Puts n2 before n10.
bool in_order_of_number(const std::string& a, const std::string& b) {
  return a.size() != b.size() ? a.size() < b.size() : a < b;
}

std::vector<std::string> node_folders(const std::filesystem::path& nodes) {
  std::vector<std::string> names;
  if (std::filesystem::is_directory(nodes))
    for (const auto& entry : std::filesystem::directory_iterator(nodes)) names.push_back(entry.path().filename());
  std::erase(names, commands_directory);
  std::sort(names.begin(), names.end(), in_order_of_number);
  return names;
}

}  // namespace

AlarmMatcher::AlarmMatcher(const std::vector<std::string>& alarms, const std::vector<std::string>& patterns) {
  for (const std::string& alarm : alarms)
    if (!alarm.empty()) alarms_.push_back(alarm);
  for (const std::string& pattern : patterns) patterns_.push_back(std::make_shared<re2::RE2>(pattern, re2::RE2::Quiet));
}

AlarmMatcher AlarmMatcher::with_texts(const std::vector<std::string>& more) const {
  AlarmMatcher extended = *this;
  extended.alarms_.insert(extended.alarms_.end(), more.begin(), more.end());
  return extended;
}

std::size_t AlarmMatcher::overlap() const {
  std::size_t overlap = patterns_.empty() ? 0 : longest_match;
  for (const std::string& alarm : alarms_) overlap = std::max(overlap, alarm.size() - 1);
  return overlap;
}

std::size_t AlarmMatcher::find(std::string_view piece, bool continues_line) const {
  // The Antithesis SDK for Python prints this only because ordeal asks for its output, and "Assertion" is a usual
  // alarm.
  if (piece.starts_with("Assertion output will be sent to: ")) return std::string_view::npos;
  std::size_t first = std::string_view::npos;
  for (const std::string& alarm : alarms_) first = std::min(first, find_outside_paths(piece, alarm));
  const re2::StringPiece text(piece.data(), piece.size());
  const std::size_t from = continues_line && !piece.empty() ? 1 : 0;
  for (const auto& pattern : patterns_) {
    re2::StringPiece match;
    if (!pattern->Match(text, from, text.size(), re2::RE2::UNANCHORED, &match, 1)) continue;
    first = std::min(first, static_cast<std::size_t>(match.data() - text.data()));
  }
  return first;
}

bool AlarmMatcher::may_be_in(std::string_view lines) const {
  return !patterns_.empty() || std::ranges::any_of(alarms_, [&](const std::string& alarm) {
    return ::memmem(lines.data(), lines.size(), alarm.data(), alarm.size()) != nullptr;
  });
}

std::vector<LogAlarm> scan_logs(const std::filesystem::path& run_folder, const std::vector<std::string>& alarms,
                                std::size_t per_node, const std::vector<std::string>& patterns) {
  const AlarmMatcher matcher(alarms, patterns);
  std::vector<LogAlarm> all;
  for (const std::string& node : node_folders(run_folder / "nodes")) {
    std::size_t left = per_node;
    std::set<std::string> signatures;
    for (const char* name : {standard_error, standard_output}) {
      const std::filesystem::path file = std::filesystem::path("nodes") / node / name;
      if (!std::filesystem::exists(run_folder / file)) continue;
      for (LogAlarm& alarm : alarms_in_log(run_folder / file, Scanner(matcher, left))) {
        alarm.node = node;
        alarm.file = file;
        const bool counts = alarm.permitted_because.empty();
        if (alarm.signature.empty()) alarm.signature = line_signature(alarm.text);  // a stored alarm has none
        if (counts && !signatures.insert(alarm.signature).second && left == 0) continue;
        if (counts && left > 0) --left;
        all.push_back(std::move(alarm));
      }
    }
  }
  return all;
}

void redact_log(const std::filesystem::path& log, const AlarmMatcher& alarms) {
  if (!has_secrets() || !std::filesystem::is_regular_file(log) || !std::ifstream(log)) return;
  const Scanner scanner(alarms, max_alarms_per_node);
  const std::vector<LogAlarm> original = scan_file(log, scanner);
  const bool has_raft_events = os::open_file(log).read_at(0, 4096).find(new_server_mark) != std::string::npos;
  redact_file(log, /*numbers_secrets=*/has_raft_events);
  if (scan_file(log, scanner) == original) return;
  std::ofstream stored(stored_alarms_file(log));
  stored << original.size() << '\n';
  for (const LogAlarm& alarm : original)
    stored << alarm.line << ' ' << std::quoted(alarm.permitted_because) << ' ' << std::quoted(alarm.text) << '\n';
}

}  // namespace ordeal::harness
