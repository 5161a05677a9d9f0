#include "harness/record/events/reason_for_end.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <csignal>
#include <span>
#include <string_view>

#include "harness/text/json_field.h"

namespace ordeal::harness {
namespace {

// In lower case. Written by Go, C, C++, Java, and loggers of text or JSON.
constexpr std::array<std::string_view, 8> announcements = {"panic: ", "fatal error",      "assertion",
                                                           "what():", "terminate called", "exception in thread",
                                                           "fatal:",  R"("fatal")"};
constexpr std::array<std::string_view, 4> complaints = {"error", "exception", "cannot", "failed"};
// How Python, Java, Go, Rust and the sanitizers report a crash. They then exit with an ordinary status.
constexpr std::array<std::string_view, 5> runtime_crashes = {"assertionerror",
                                                             "panic: ", "fatal error: ", "panicked at", "sanitizer:"};
constexpr std::array<std::string_view, 14> usage_or_environment = {"usage:",
                                                                   "unknown option",
                                                                   "unknown flag",
                                                                   "unrecognized option",
                                                                   "invalid option",
                                                                   "unrecognised option",
                                                                   "flag provided but not",
                                                                   "address already in use",
                                                                   "address in use",
                                                                   "cannot assign requested address",
                                                                   "permission denied",
                                                                   "no such file or directory",
                                                                   "out of memory",
                                                                   "too many open files"};
// Lines that a program may write while it shuts down in good order after an error. MongoDB writes thirty.
constexpr std::size_t orderly_end = 50;

std::optional<std::size_t> last_with(const std::vector<std::string>& lines, std::span<const std::string_view> words) {
  for (std::size_t at = lines.size(); at-- > 0;) {
    std::string line = lines[at];
    std::ranges::transform(line, line.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    if (std::ranges::any_of(words, [&](std::string_view word) { return line.find(word) != std::string::npos; })) {
      return at;
    }
  }
  return std::nullopt;
}

constexpr int max_ordinary_lines = 10;  // other threads may log until the process ends

bool is_of_stack(const std::string& line) {
  static const RE2 of_stack(R"(^($|\s|goroutine |created by |\S+\(.*\)$))");
  return RE2::PartialMatch(line, of_stack);
}

}  // namespace

std::optional<std::size_t> line_that_says_why(const std::vector<std::string>& lines) {
  if (const auto announced = last_with(lines, announcements)) return announced;
  const auto complaint = last_with(lines, complaints);
  return complaint && lines.size() - *complaint <= orderly_end ? complaint : std::nullopt;
}

bool crashed_during_setup(const os::ExitStatus& status, const std::vector<std::string>& last_lines) {
  // Only from the line that gives the reason on: a starting server may well mention a missing file before it.
  const auto reason = static_cast<std::ptrdiff_t>(line_that_says_why(last_lines).value_or(last_lines.size()));
  const std::vector<std::string> ending(last_lines.begin() + reason, last_lines.end());
  return !last_with(ending, usage_or_environment) && is_crash_exit(status, last_lines);
}

bool is_crash_exit(const os::ExitStatus& status, const std::vector<std::string>& last_lines) {
  for (const int signal : {SIGABRT, SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP}) {
    if (status.means_signal(signal)) return true;
  }
  return status.code() && last_with(last_lines, runtime_crashes).has_value();
}

bool is_programming_error(const std::string& cause) {
  static const RE2 mistake(
      R"(^Exception in thread ".*" java\.lang\.(NullPointer|\w*IndexOutOfBounds|ClassCast|Arithmetic)Exception\b|)"
      R"(^panic: (runtime error: |assignment to entry in nil map|interface conversion: )|Assertion `.*' failed|)"
      R"(^(panic|fatal error): (send on closed channel|close of (closed|nil) channel|sync: |concurrent map )|)"
      R"((?i:\bassertion (`.*` )?failed)|Option::unwrap\(\)` on a `None`|entered unreachable code|index out of bounds: |)"
      R"(attempt to \w+ with overflow|^(free|malloc)\(\): |^double free |stack smashing detected|)"
      R"(what\(\): +(bad optional access|std::get: |vector::_M_range_check|(unordered_)?map::at)|)"
      R"(^(Assertion|Attribute|Index|Key|Name|Reference|Type|UnboundLocal|ZeroDivision)Error\b)");
  return RE2::PartialMatch(cause, mistake);
}

bool mentions_disk_error(std::string_view line) {
  static const RE2 error(
      R"((?i:input/output error|\bi/o error|no space left|disk is full)|\b(EIO|ENOSPC)\b|(os error|[Ee]rrno) (5|28)\b)");
  return RE2::PartialMatch({line.data(), line.size()}, error);
}

bool ends_with_message(std::span<const std::vector<std::string>> streams, const std::string& message) {
  static const RE2 crash(R"(Assertion `|^Traceback \(most recent call last\)|^Exception in thread ")");
  bool is_logged = false;
  for (const std::vector<std::string>& lines : streams) {
    int ordinary_lines = 0;
    for (auto line = lines.rbegin(); line != lines.rend() && ordinary_lines < max_ordinary_lines; ++line) {
      if (line->find(message) != std::string::npos) {
        is_logged = true;
        break;
      }
      if (last_with({*line}, runtime_crashes) || RE2::PartialMatch(*line, crash)) return false;
      if (!is_of_stack(*line)) ++ordinary_lines;
    }
  }
  return is_logged;
}

std::optional<std::string> final_crash_line(const std::vector<std::string>& lines,
                                            const std::vector<std::string>& other_stream, const std::string& pattern) {
  const auto announces_crash = [&](const std::string& line) {
    return !RE2::PartialMatch(line, compiled_pattern(pattern)) &&
           (last_with({line}, announcements) || last_with({line}, runtime_crashes));
  };
  // A launcher only passes the exit on.
  static const RE2 of_launcher(
      R"((?i)\b(exit(ed)?|ended|terminated|failed)\b.*(status|code|signal):? \d+\)?\.?$|\] error \d+$|^\S+\.(sh|py): )");
  int ordinary_lines = 0;
  for (auto line = lines.rbegin(); line != lines.rend(); ++line) {
    if (RE2::PartialMatch(*line, compiled_pattern(pattern)))
      return std::ranges::any_of(other_stream, announces_crash) ? std::nullopt : std::optional(*line);
    if (is_of_stack(*line)) continue;
    if (line == lines.rbegin() && RE2::PartialMatch(*line, of_launcher) && !last_with({*line}, runtime_crashes))
      continue;
    if (announces_crash(*line)) break;
    const bool is_other_cause = line == lines.rbegin() && last_with({*line}, complaints);
    if (++ordinary_lines > max_ordinary_lines || is_other_cause) break;
  }
  return std::nullopt;
}

std::string reason_for_end(const std::vector<std::string>& lines) {
  if (const auto line = line_that_says_why(lines)) return lines[*line];
  return lines.empty() ? "" : lines.back();
}

}  // namespace ordeal::harness
