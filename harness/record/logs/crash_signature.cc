#include "harness/record/logs/crash_signature.h"

#include <re2/re2.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include "harness/record/events/crash_report.h"

namespace ordeal::harness {
namespace {

// Each word counts once, so that lists of any length are equal.
std::string signature_slug(const std::string& text, std::size_t longest) {
  static const RE2 letters("([A-Za-z]{2,})");
  std::string slug, word;
  std::set<std::string> seen;
  for (re2::StringPiece rest(text); slug.size() < longest && RE2::FindAndConsume(&rest, letters, &word);) {
    std::ranges::transform(word, word.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    if (seen.insert(word).second) slug += (slug.empty() ? "" : "-") + word.substr(0, longest);
  }
  return slug;
}

std::string status_signature(const os::ExitStatus& status) {
  static const std::map<int, std::string> names{{4, "sigill"},  {6, "sigabrt"},  {7, "sigbus"},  {8, "sigfpe"},
                                                {9, "sigkill"}, {11, "sigsegv"}, {13, "sigpipe"}};
  for (const auto& [number, name] : names) {
    if (status.means_signal(number)) return name;
  }
  return status.signal() ? "signal" : "exit";
}

// Rust prints no stack by default. The line number counts only for the standard library's own messages, since any edit
// of the file changes it.
std::string place_of_rust_panic(const CrashReport& report) {
  static const RE2 place(R"(panicked at .*?(?:(\w+)/)?(\w+)\.rs:(\d+))");
  static const RE2 standard(
      R"(unwrap\(\)|explicit panic|unreachable code$|`left .= right` failed$|attempt to |out of bounds)");
  for (const std::string& line : report.excerpt) {
    std::string directory, file, number;
    if (!RE2::PartialMatch(line, place, &directory, &file, &number)) continue;
    return "-in-" + signature_slug(file == "mod" ? directory : file, 40) +
           (RE2::PartialMatch(report.cause, standard) ? "-" + number : "");
  }
  return "";
}

}  // namespace

std::string line_signature(std::string_view log_line) {
  static const RE2 structured(R"re(\b(?:msg|message)(?:": ?|=)"((?:[^"\\]|\\.)+))re");
  static const RE2 variable_parts[] = {
      {R"(^\.\.\.\w*)"},                                                   // a word that was cut
      {R"((\\x1b|\x1b)\[[\d;]*m)"},                                        // colors
      {R"(thread ['"][^'"]*['"]|[ =]"[^"]*")"},                            // quoted values
      {R"([\w.@+\-]*(/[\w.@+\-]+)+|[\w\-]+\.\w+:\d+)"},                    // paths and source locations
      {R"(\b[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}|\b[[:xdigit:]]{6,}\b)"},  // identifiers that may lack digits
      {R"([A-Za-z]*\d[A-Za-z\d]*)"},
      {R"(\b(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun|AM|PM|UTC)\b)"}};
  std::string text(log_line), message, error;
  static const RE2 structured_error(R"re(\berr(?:or)?(?:": ?|=)"((?:[^"\\]|\\.)+))re");
  RE2::PartialMatch(text, structured_error, &error);
  if (RE2::PartialMatch(text, structured, &message)) text = message + " " + error;
  for (const RE2& part : variable_parts) RE2::GlobalReplace(&text, part, " ");
  return signature_slug(text, 160);
}

std::string crash_signature(const NodeExit& exit) {
  // Many bugs share these messages. What follows them is mostly data, except in an exception or an error value.
  static const RE2 generic(R"((\w+(?:Error|Exception)\b.*|\w+Sanitizer: [\w\-]+|runtime error: \w+ \w+|)"
                           R"(unwrap\(\)(?:` on an .*)?|index out of bounds|concurrent map|double free|SIG[A-Z]+))");
  static const RE2 quoted(R"( '[^']*')");
  static const RE2 qualifiers(R"(::h[0-9a-f]{16}$|\.func[\d.]+$)"), scope(R"(^.*[.:])");
  // A program's name differs between builds, and the parameters of a C++ function would crowd out the assertion.
  static const RE2 c_assertion(R"(^.*?:\d+: (?:.*?(\w+)\(.*|(\w+)): Assertion )");
  CrashReport report = crash_report(exit);
  std::string name;
  if (report.kind != CrashReport::Kind::signal &&
      (report.frames.empty() || !RE2::PartialMatch(report.cause, generic, &name))) {
    RE2::Replace(&report.cause, c_assertion, R"(\1\2 assertion )");
    if (std::string signature = line_signature(report.cause); !signature.empty())
      return signature + place_of_rust_panic(report);
  }
  RE2::GlobalReplace(&name, quoted, " ");
  name = line_signature(name);
  if (name.empty()) name = status_signature(exit.status);
  if (!report.frames.empty()) name += "-in";
  for (std::string& frame : report.frames) {
    RE2::Replace(&frame, qualifiers, "");
    RE2::Replace(&frame, scope, "");
    name += "-" + signature_slug(frame, 40);
  }
  return name;
}

bool continues_panic_report(const std::vector<std::string>& report, const std::string& line) {
  static const RE2 header(R"(panic(ked at| serving|:)|Traceback \(most|Exception\b)"),
      rust_header(R"(panicked at .*:$)");
  static const RE2 of_stack(
      R"(^($|\s|goroutine \d+ \[|stack backtrace:|note: |Caused by: |\[signal |[\w./()*\[\]-]+\(.*\)$))");
  static const RE2 exception(R"(^([\w.$]+(Exception|Error)(:|$)|Traceback \(most))");
  if (report.empty() || report.size() >= 200) return false;
  if (report.size() == 1 && !RE2::PartialMatch(report.front(), header)) return RE2::PartialMatch(line, exception);
  // Rust prints its message below the header, and Python below the stack.
  return RE2::PartialMatch(line, of_stack) || RE2::PartialMatch(report.back(), rust_header) ||
         (report.back().starts_with("  ") && !line.starts_with("Traceback") && RE2::PartialMatch(line, exception));
}

std::string alarm_signature(const std::vector<std::string>& report) {
  const NodeExit survived{.node = {}, .status = "exit status 1", .last_lines = report};
  const bool has_cause = report.size() > 1 && crash_report(survived).kind == CrashReport::Kind::message;
  return has_cause ? crash_signature(survived) : line_signature(report.front());
}

}  // namespace ordeal::harness
