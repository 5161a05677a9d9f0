#include "checker/formats/foreign/field_mapping.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <stdexcept>

#include "checker/formats/text/characters.h"
#include "checker/formats/text/cursor.h"

namespace ordeal::checker {
namespace {

constexpr std::array<std::string_view, 18> names_of_roles = {
    "client", "id",  "type", "op",   "key",     "value",   "expected", "new",   "result",
    "start",  "end", "node", "time", "version", "outcome", "error",    "found", "ignore"};

void check_meaning(Role role, std::string_view meaning) {
  std::vector<std::string_view> allowed;
  if (meaning.empty() || meaning == "MEANING") throw std::invalid_argument("replace MEANING by the value's meaning");
  if (role == Role::op) return;
  if (role == Role::type) allowed = {"invoke", "ok", "fail", "info"};
  if (role == Role::outcome || role == Role::error || role == Role::result || role == Role::value)
    allowed = {"ok", "fail", "info", "absent", "mismatch"};
  if (role == Role::expected) allowed = {"ok", "absent"};
  if (role == Role::found) allowed = {"true", "false"};
  if (allowed.empty()) {
    throw std::invalid_argument(fmt::format("the role {} has no VALUE=MEANING", name_of(role)));
  }
  if (std::ranges::find(allowed, meaning) != allowed.end()) return;
  throw std::invalid_argument(
      fmt::format("the meaning `{}` is unknown; use one of {}", printable(meaning), fmt::join(allowed, ", ")));
}

}  // namespace

const std::string* FieldMapping::meaning_of(std::string_view word, bool exactly) const {
  const std::pair<std::string, std::string>* best = nullptr;
  for (const auto& one : meanings) {
    const std::string_view pattern = one.first;
    if (pattern == word) return &one.second;
    const bool matches = pattern.ends_with('*') && word.starts_with(pattern.substr(0, pattern.size() - 1));
    if (matches && !exactly && !word.empty() && (best == nullptr || pattern.size() > best->first.size())) best = &one;
  }
  return best == nullptr ? nullptr : &best->second;
}

FieldMapping parse_field_mapping(std::string_view text) {
  const std::size_t equals = text.find('=');
  const auto* const role = std::ranges::find(names_of_roles, text.substr(0, equals));
  if (equals == text.npos || equals + 1 == text.size() || role == names_of_roles.end()) {
    throw std::invalid_argument(fmt::format("`{}` is not ROLE=FIELD, such as outcome=Output.Ok; the roles are {}",
                                            printable(text), role_names()));
  }
  text.remove_prefix(equals + 1);
  const std::size_t colon = text.find('=') == text.npos ? text.npos : text.find(':');
  FieldMapping mapping{.role = static_cast<Role>(role - names_of_roles.begin()),
                       .path = std::string(text.substr(0, colon))};
  for (std::size_t at = colon; at < text.size();) {
    // The value may contain commas, and also a '=' that no single word follows, as in "code = 5, retry".
    std::size_t middle = text.find('=', at), end = 0;
    while ((end = text.find_first_of(",= ", middle == text.npos ? middle : middle + 1)) != text.npos &&
           text[end] != ',')
      middle = text.find('=', middle + 1);
    if (middle == text.npos) {
      throw std::invalid_argument(fmt::format("`{}` is not VALUE=MEANING", printable(text.substr(at + 1))));
    }
    mapping.meanings.emplace_back(text.substr(at + 1, middle - at - 1), text.substr(middle + 1, end - middle - 1));
    check_meaning(mapping.role, mapping.meanings.back().second);
    at = end;
  }
  return mapping;
}

std::string to_string(const FieldMapping& mapping) {
  std::string text = fmt::format("{}={}", name_of(mapping.role), mapping.path);
  char separator = ':';
  for (const auto& [value, meaning] : mapping.meanings) {
    text += fmt::format("{}{}={}", std::exchange(separator, ','), value, meaning);
  }
  return text;
}

std::string field_flag(const FieldMapping& mapping) {
  return field_flag(to_string(mapping));
}

std::string field_flag(std::string_view argument) {
  const std::string text = printable(argument);
  const auto is_plain = [](char c) {
    return is_letter(c) || is_digit(c) || std::string_view("=:,._-").find(c) != std::string_view::npos;
  };
  if (std::ranges::all_of(text, is_plain)) return "--field " + text;
  std::string quoted = "--field '";
  for (const char c : text) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

std::string_view name_of(Role role) {
  return names_of_roles[static_cast<std::size_t>(role)];
}

std::string role_names() {
  return fmt::format("{}", fmt::join(names_of_roles, ", "));
}

}  // namespace ordeal::checker
