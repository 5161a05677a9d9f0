#include "harness/cluster/evidence_redaction.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "harness/cluster/printable.h"
#include "harness/cluster/secrets.h"

namespace ordeal::harness {

std::string without_credentials(std::string_view text, bool is_prose) {
  const auto pattern = [](const std::string& separator) {
    return R"((?i)((?:password|passwd|passphrase|requirepass|masterauth|secret|token|cookie|authorization|)"
           R"((?:api|access|secret|private)[-_]?key)["']?(?:)" +
           separator + R"()(?:bearer |basic )?)(?:"[^"\n]*"|'[^'\n]*'|[^\s"'&)-][^\s"'&)]*))";
  };
  static const re2::RE2 assigned(pattern(R"([ \t]*[=:][ \t]*)")), named(pattern(R"([ \t]*[=:][ \t]*|[ \t]+)"));
  static const re2::RE2 in_url(R"((://[^\s/:@,]*:)[^\s/@,]+@)");
  static const re2::RE2 private_key(R"((-----BEGIN [A-Z ]*PRIVATE KEY-----)[^-]*)");
  std::string result = redacted(text);
  re2::RE2::GlobalReplace(&result, is_prose ? assigned : named, R"(\1******)");
  re2::RE2::GlobalReplace(&result, in_url, R"(\1******@)");
  re2::RE2::GlobalReplace(&result, private_key, R"(\1******)");
  return result;
}

bool names_credential(const std::string& name) {
  return without_credentials(name + "=x").ends_with('*');
}

std::string without_middle(std::string text, std::size_t limit) {
  if (text.size() <= limit) return text;
  text = redacted(text);
  return fmt::format("{}[... {} bytes omitted ...]{}", text.substr(0, limit / 2), text.size() - limit,
                     text.substr(text.size() - limit / 2));
}

std::string printable_lines(std::string_view text) {
  const std::string clean = redacted(text);  // a secret may span lines
  std::string result;
  for (std::string_view rest = clean; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    result += printable_answer(line, line.size()) + (rest.empty() ? "" : "\n");
  }
  return result;
}

}  // namespace ordeal::harness
