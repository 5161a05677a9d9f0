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

std::string status_signature(const std::string& status) {
  static const std::map<int, std::string> names{{4, "sigill"},  {6, "sigabrt"},  {7, "sigbus"},  {8, "sigfpe"},
                                                {9, "sigkill"}, {11, "sigsegv"}, {13, "sigpipe"}};
  for (const auto& [number, name] : names) {
    if (status == "signal " + std::to_string(number) || status == "exit status " + std::to_string(128 + number))
      return name;
  }
  return status.starts_with("signal") ? "signal" : "exit";
}

}  // namespace

std::string line_signature(std::string_view log_line) {
  static const RE2 structured(R"re(\b(?:msg|message)(?:": ?|=)"((?:[^"\\]|\\.)+))re");
  static const RE2 variable_parts[] = {
      {R"((\\x1b|\x1b)\[[\d;]*m)"},                                        // colors
      {R"(thread ['"][^'"]*['"]|[ =]"[^"]*")"},                            // quoted values
      {R"([\w.@+\-]*(/[\w.@+\-]+)+|[\w\-]+\.\w+:\d+)"},                    // paths and source locations
      {R"(\b[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}|\b[[:xdigit:]]{6,}\b)"},  // identifiers that may lack digits
      {R"([A-Za-z]*\d[A-Za-z\d]*)"},
      {R"(\b(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun|AM|PM|UTC)\b)"}};
  std::string text(log_line), message;
  if (RE2::PartialMatch(text, structured, &message)) text = message;
  for (const RE2& part : variable_parts) RE2::GlobalReplace(&text, part, " ");
  return signature_slug(text, 80);
}

std::string crash_signature(const NodeExit& exit) {
  // What follows these in a message is mostly data.
  static const RE2 generic(R"((\w+(?:Error|Exception)\b|\w+Sanitizer: [\w\-]+|runtime error: \w+ \w+|unwrap\(\)|)"
                           R"(index out of bounds|concurrent map|double free|SIG[A-Z]+))");
  static const RE2 qualifiers(R"(::h[0-9a-f]{16}$|\.func[\d.]+$)"), scope(R"(^.*[.:])");
  // A program's name differs between builds, and the parameters of a C++ function would crowd out the assertion.
  static const RE2 c_assertion(R"(^.*?:\d+: (?:.*?(\w+)\(.*|(\w+)): Assertion )");
  CrashReport report = crash_report(exit);
  std::string name;
  if (report.kind != CrashReport::Kind::signal &&
      (report.frames.empty() || !RE2::PartialMatch(report.cause, generic, &name))) {
    RE2::Replace(&report.cause, c_assertion, R"(\1\2 assertion )");
    if (std::string signature = line_signature(report.cause); !signature.empty()) return signature;
  }
  name = name.empty() ? status_signature(exit.status) : signature_slug(name, 40);
  if (!report.frames.empty()) name += "-in";
  for (std::string& frame : report.frames) {
    RE2::Replace(&frame, qualifiers, "");
    RE2::Replace(&frame, scope, "");
    name += "-" + signature_slug(frame, 40);
  }
  return name;
}

}  // namespace ordeal::harness
