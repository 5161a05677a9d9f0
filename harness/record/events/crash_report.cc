#include "harness/record/events/crash_report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <set>
#include <span>

#include <csignal>
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

enum class DumpLine : std::uint8_t { decoration, frame, indented, plain, error, signal, banner, message, exception };

// The function in a line of a stack trace; empty if the frame has no symbol.
std::optional<std::string> function_of_frame(const std::string& line) {
  static const RE2 formats[] = {{R"(\((\w*)\+0x[0-9a-f]+\) ?\[0x[0-9a-f]+\]$)"},          // backtrace_symbols()
                                {R"(^\s*(?:#\d+|@)\s+0x[0-9a-f]+\s+(?:in )?([\w:~]*))"},  // gdb, ASan, glog
                                {R"(^\s*#\d+\s+([\w:~]+))"},                              // TSan
                                {R"(^(?:[\w.\-]+/)*(\w+\.[\w.()*\[\]]*[\w\]]|panic)\([0-9a-fx{}?_,. ]*\)$)"},  // Go
                                {R"(^\s+\d+:\s+(?:0x[0-9a-f]+ - )?<?(\w+::[\w:]*\w))"},                        // Rust
                                {R"(^\s+at (?:[\w.@]+/+)?([\w.$<>]+) ?\()"},  // Java, Node.js
                                {R"(^\s+File ".*", line \d+, in (\S+))"}};    // Python
  std::string function;
  for (const RE2& format : formats) {
    if (RE2::PartialMatch(line, format, &function)) return function;
  }
  return std::nullopt;
}

DumpLine classify_dump_line(const std::string& line) {
  static const RE2 word("[A-Za-z]{2}"), lower_case_word(R"(\b[a-z]{2}|[a-z]{3})"),  // but not the name of a month
      exception(R"(^(Exception in thread ".*" |Caused by: )?[\w.$]*\w(Error|Exception)(:|$))"),
      message(
          R"((?i)^assertion\b|assert(ion)?\b.*\bfail|failed assert|check failed|' is not true|\bpanic(ked at|:|"|\W*$)|)"
          R"(\bfatal\b|what\(\):|terminate called|(error|warning): \w+sanitizer|: runtime error: |)"
          R"(double free|(free|malloc)\(\): |stack smashing|(?-i:\bPANIC\b))"),
      denial("(?i)no assertion|no[nt].fatal"), introduction(R"(:\s*$|^terminate called after)"),
      signal(R"((?i)crashed by signal|\bSIG(SEGV|ABRT|BUS|ILL|FPE)\b|segmentation fault|core dumped)"),
      error(R"((?i)error|exception|cannot|can't|could not|unable to|failed|corrupt|aborting)"), title(R"(^(===|---))");
  const auto has = [&](const RE2& pattern) { return RE2::PartialMatch(line, pattern); };
  if (function_of_frame(line)) return DumpLine::frame;
  if (!has(word) || has(denial)) return DumpLine::decoration;
  if (line.starts_with("    ") || line.starts_with('\t')) return DumpLine::indented;
  if (has(exception)) return DumpLine::exception;
  if (has(message)) return has(introduction) || !has(lower_case_word) ? DumpLine::banner : DumpLine::message;
  if (has(signal)) return DumpLine::signal;
  if (has(title)) return DumpLine::decoration;
  return has(error) ? DumpLine::error : DumpLine::plain;
}

// Such a line of a runtime states the cause by itself. An earlier line belongs to it only if it says the same.
bool is_complete_without(const std::string& earlier, const std::string& line) {
  static const RE2 of_runtime(R"((?:^panic: |^fatal error: |: Assertion `)(.{1,20}))");
  std::string message;
  return RE2::PartialMatch(line, of_runtime, &message) && earlier.find(message) == std::string::npos &&
         !RE2::PartialMatch(earlier, of_runtime);
}

class CrashDump {
 public:
  explicit CrashDump(const NodeExit& exit) : status_(exit.status), lines_(exit.last_lines) {
    for (const std::string& line : lines_) kinds_.push_back(classify_dump_line(line));
  }

  CrashReport report() && {
    const std::vector<std::size_t> found = announcements();
    const auto first = [&](DumpLine kind) {
      return std::ranges::find(found, kind, [&](std::size_t at) { return kinds_[at]; });
    };
    if (found.empty()) {
      blame_error_before(lines_.size());
    } else if (kinds_[found.back()] == DumpLine::exception) {  // earlier ones were handled, or wrap this one
      blame(found.back(), CrashReport::Kind::message);
    } else if (const auto message = first(DumpLine::message); message != found.end()) {
      blame(*message, CrashReport::Kind::message);
    } else if (const auto banner = first(DumpLine::banner); banner != found.end()) {
      std::size_t next = *banner + 1;
      while (next < lines_.size() && kinds_[next] == DumpLine::decoration) ++next;
      quoted_.insert(*banner);
      blame(next < lines_.size() && kinds_[next] != DumpLine::frame ? next : *banner, CrashReport::Kind::message);
    } else if (const std::size_t signal = *first(DumpLine::signal); !aborted() || !blame_error_before(signal)) {
      blame(signal, CrashReport::Kind::signal);
    }
    // A logger and the runtime may each announce the same crash.
    const auto last_few = std::span(found).last(std::min<std::size_t>(found.size(), 5));
    quoted_.insert(last_few.begin(), last_few.end());
    for (const std::size_t at : quoted_) report_.excerpt.push_back(lines_[at]);
    return std::move(report_);
  }

 private:
  static constexpr int longest_gap = 12;  // ordinary lines between two parts of one crash report

  bool aborted() const { return status_.means_signal(SIGABRT); }

  // The lines of the last crash report that announce it. None if the program went on logging, and so survived it.
  std::vector<std::size_t> announcements() const {
    static const RE2 timestamp(R"(\d\d:\d\d:\d\d)");
    constexpr int most_logged_afterwards = 100;
    std::vector<std::size_t> found;
    int gap = 0;
    for (std::size_t at = lines_.size(); at-- > 0 && gap <= (found.empty() ? most_logged_afterwards : longest_gap);) {
      if (kinds_[at] >= DumpLine::signal) {
        if (!found.empty() && is_complete_without(lines_[at], lines_[found.front()])) break;
        found.insert(found.begin(), at);
        gap = 0;
      } else if (found.empty() ? RE2::PartialMatch(lines_[at], timestamp) : kinds_[at] >= DumpLine::plain) {
        ++gap;
      }
    }
    return found;
  }

  // A program may shut down in good order after an error, but it aborts at once. Other signals come unannounced.
  bool blame_error_before(std::size_t end) {
    int reach = aborted() ? 1 : status_.signal() ? 0 : 50;
    for (std::size_t at = end; at-- > 0 && reach > 0;) {
      if (kinds_[at] == DumpLine::plain) --reach;
      if (kinds_[at] != DumpLine::error) continue;
      blame(at, CrashReport::Kind::error);
      return true;
    }
    return false;
  }

  void blame(std::size_t cause, CrashReport::Kind kind) {
    static const RE2 machinery(
        R"((?i)^$|sig\w*handler|stack_?trace|backtrace|assert|panic|rust_begin_unwind|^(raise|abort|gsignal|pthread_kill)$|)"
        R"(^(__[a-z]+_[a-z]|runtime\.|std::|core::|java\.|jdk\.))");
    constexpr std::size_t most_frames = 3, most_quoted = 20;
    report_.kind = kind;
    report_.cause = lines_[cause];
    quoted_.insert(cause);
    // Python prints the stack above the exception.
    std::size_t above = cause;
    while (above > 0 && (kinds_[above - 1] == DumpLine::indented || kinds_[above - 1] == DumpLine::decoration)) --above;
    const bool upwards = above > 0 && lines_[above - 1].starts_with("  File \"");
    int gap = upwards ? longest_gap : 0;
    for (std::size_t at = cause; (upwards ? at-- > 0 : ++at < lines_.size()) && gap <= longest_gap;) {
      // A second stack belongs to another thread.
      if (lines_[at].starts_with("goroutine ") && !report_.frames.empty()) break;
      if (kinds_[at] >= DumpLine::plain) ++gap;
      if (kinds_[at] != DumpLine::frame && kinds_[at] != DumpLine::indented) continue;
      const std::string function = function_of_frame(lines_[at]).value_or("");
      const bool counts = report_.frames.size() < most_frames && !RE2::PartialMatch(function, machinery) &&
                          std::ranges::count(report_.frames, function) == 0;
      if (counts) report_.frames.push_back(function);
      if (counts || quoted_.size() + most_frames < most_quoted) quoted_.insert(at);
    }
  }

  const os::ExitStatus& status_;
  const std::vector<std::string>& lines_;
  std::vector<DumpLine> kinds_;
  std::set<std::size_t> quoted_;
  CrashReport report_;
};

}  // namespace

CrashReport crash_report(const NodeExit& exit) {
  return exit.status.signal() == SIGKILL ? CrashReport() : CrashDump(exit).report();  // SIGKILL comes from outside
}

std::string crash_text(const NodeExit& exit) {
  const CrashReport report = crash_report(exit);
  std::string text = exit.status.text() + (report.cause.empty() ? "" : ": " + elided(report.cause, 300));
  if (!report.frames.empty()) text += fmt::format(" (stack: {})", fmt::join(report.frames, " < "));
  return text;
}

}  // namespace ordeal::harness
