#include "harness/record/logs/log_template.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <set>
#include <vector>

namespace ordeal::harness {
namespace {

// The position of the first `quote` from `at` on that is not escaped, or the end of the text.
std::size_t closing_quote(std::string_view text, std::size_t at, char quote) {
  while (at < text.size() && text[at] != quote) at += text[at] == '\\' ? 2U : 1U;
  return std::min(at, text.size());
}

// JSON, logfmt, and formats that put every field in brackets. A message ends where it starts to quote something.
std::string_view log_message(std::string_view line) {
  for (const std::string_view key : {R"(msg":")", R"(msg": ")", R"(message":")", R"(message": ")", "msg=\"", "] [\""}) {
    if (const std::size_t at = line.find(key); at != std::string_view::npos) {
      line.remove_prefix(at + key.size());
      return line.substr(0, line.find_first_of("\\\""));
    }
  }
  return line;
}

// A token ends at a space outside of quotes and brackets.
std::size_t log_token_length(std::string_view text) {
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at], before = at == 0 ? ' ' : text[at - 1];
    if ((c == ' ' || c == '\t') && depth == 0) return at;
    if (c == '"' || (c == '\'' && (at == 0 || before == '='))) at = closing_quote(text, at + 1, c);
    if (c == '(' || c == '{' || (c == '[' && before != '\x1b')) ++depth;  // not a terminal's color code
    if ((c == ')' || c == '}' || c == ']') && depth > 0) --depth;
  }
  return text.size();
}

bool is_constant_word(std::string_view word) {
  constexpr std::size_t longest_word = 24, shortest_id = 6;
  static const std::set<std::string_view> dates{"Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct",
                                                "Nov", "Dec", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"};
  const auto is_letter = [](unsigned char c) { return std::isalpha(c) != 0; };
  if (word.empty() || word.size() > longest_word || !is_letter(static_cast<unsigned char>(word.front()))) return false;
  if (!std::ranges::all_of(word, [&](unsigned char c) { return is_letter(c) || c == '-' || c == '_' || c == '\''; }))
    return false;
  const bool is_hex = word.size() >= shortest_id && word.find_first_not_of("abcdefABCDEF") == std::string_view::npos;
  return !is_hex && !dates.contains(word);
}

std::string masked_token(std::string_view token) {
  token = token.substr(0, token.find_last_not_of(".,:;!?") + 1);
  const std::string_view name = token.substr(0, token.find('='));
  if (!is_constant_word(name)) return "*";
  return std::string(name) + (name == token ? "" : "=*");
}

}  // namespace

std::string log_template(std::string_view line) {
  constexpr std::size_t max_tokens = 14;  // the rest tends to be a chain of causes, with many combinations
  if (line.starts_with("  ") || line.starts_with('\t')) return "";
  std::vector<std::string> tokens;
  for (line = log_message(line); !line.empty() && tokens.size() < max_tokens;) {
    const std::size_t length = log_token_length(line);
    std::string token = masked_token(line.substr(0, length));
    line.remove_prefix(std::min(length + 1, line.size()));
    // Each word counts once, so that lists of any length are equal.
    const bool repeats = token == "*" ? tokens.empty() || tokens.back() == "*" : std::ranges::count(tokens, token) > 0;
    if (length > 0 && !repeats) tokens.push_back(std::move(token));
  }
  return fmt::to_string(fmt::join(tokens, " "));
}

bool contains_pattern(std::string_view text, std::string_view pattern) {
  const std::string_view part = pattern.substr(0, pattern.find('*'));
  const std::size_t at = text.find(part);
  if (at == text.npos || part.size() == pattern.size()) return at != text.npos;
  return contains_pattern(text.substr(at + part.size()), pattern.substr(part.size() + 1));
}

}  // namespace ordeal::harness
