#include "harness/spec/schema/reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "checker/formats/text/characters.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/suggestion.h"
#include "harness/spec/schema/units.h"

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;

constexpr nanoseconds longest = std::chrono::hours(24 * 365);
constexpr std::string_view duration_examples = "200ms, 60s or 1m30s";

[[noreturn]] void refuse_as_not(const Setting& setting, std::string_view expected, std::string_view cure) {
  refuse(setting, fmt::format("expected {1}, got {0}; {2}", described(setting), expected, cure));
}

const std::string& scalar_of(const Setting& setting, std::string_view expected, std::string_view cure) {
  if (setting.node.kind != YamlNode::Kind::scalar) refuse_as_not(setting, expected, cure);
  return setting.node.text;
}

// Accepts only digits, without leading zeros, since YAML 1.1 would read those as octal.
template <typename T>
std::optional<T> whole(std::string_view text) {
  const std::string_view digits = text.starts_with('-') ? text.substr(1) : text;
  if (digits.size() > 1 && digits.front() == '0') return std::nullopt;
  return parse_decimal<T>(text);
}

nanoseconds duration_in(const Setting& setting, std::string_view text) {
  const auto refuse_since = [&](std::string_view mistake) {
    refuse(setting, fmt::format("\"{}\" {}; use a duration such as {}", quotable(text), mistake, duration_examples));
  };
  const std::optional<nanoseconds> duration = parse_duration(text);
  if (!duration) {
    if (!text.empty() && text.find_first_not_of("0123456789.") == std::string_view::npos) refuse_since("has no unit");
    if (text.starts_with('-') && parse_duration(text.substr(1))) refuse_since("is negative");
    refuse(setting,
           fmt::format("invalid duration \"{}\"; use a duration such as {}", quotable(text), duration_examples));
  }
  if (*duration == nanoseconds(0)) refuse_since("must be greater than zero");
  if (*duration > longest) refuse_since("is longer than a year");
  return *duration;
}

}  // namespace

void refuse(const Setting& setting, const std::string& what) {
  refuse(setting.node.place, setting.path, what);
}

std::string described(const Setting& setting) {
  switch (setting.node.kind) {
    case YamlNode::Kind::null:
      return "no value";
    case YamlNode::Kind::scalar:
      return fmt::format("\"{}\"", quotable(setting.node.text));
    case YamlNode::Kind::list:
      return "a list";
    case YamlNode::Kind::map:
      return setting.node.entries.empty() ? "an empty map" : "a map";
  }
  return "";
}

bool is_the_word(const Setting& setting, std::string_view word) {
  return setting.node.kind == YamlNode::Kind::scalar && setting.node.text == word;
}

Section::Section(Setting setting, const std::vector<std::string_view>& known) : setting_(std::move(setting)) {
  if (setting_.node.kind != YamlNode::Kind::map) {
    refuse(setting_, fmt::format("expected a map, got {}; use keys and values, such as {}: ...", described(setting_),
                                 known.front()));
  }
  for (const Entry& entry : setting_.node.entries) {
    if (std::ranges::find(known, entry.key) != known.end()) continue;
    refuse(entry.place, path_of(quotable(entry.key)), fmt::format("unknown key; {}", suggestion(entry.key, known)));
  }
}

std::optional<Setting> Section::find(std::string_view key) const {
  const YamlNode* node = harness::find(setting_.node, key);
  if (node == nullptr) return std::nullopt;
  return Setting{*node, path_of(key)};
}

Setting Section::require(std::string_view key, std::string_view what) const {
  const YamlNode* node = harness::find(setting_.node, key);
  if (node == nullptr) refuse(setting_.node.place, path_of(key), fmt::format("missing required key; {}", what));
  return {*node, path_of(key)};
}

std::string Section::path_of(std::string_view key) const {
  return setting_.path.empty() ? std::string(key) : fmt::format("{}.{}", setting_.path, key);
}

std::string text_of(const Setting& setting) {
  const std::string& text = scalar_of(setting, "a string", "specify one value, quoted if it contains YAML syntax");
  if (text.empty()) refuse(setting, "must not be empty");
  return text;
}

std::int64_t whole_number_of(const Setting& setting, std::int64_t least, std::int64_t most, std::string_view why_most) {
  const std::string cure = fmt::format("use a value from {} to {}", least, most);
  const std::optional<std::int64_t> number = whole<std::int64_t>(scalar_of(setting, "an integer", cure));
  if (!number) refuse_as_not(setting, "an integer", cure);
  if (*number < least || *number > most) {
    const bool explain = *number > most && !why_most.empty();
    refuse(setting,
           fmt::format("{} is out of range{}; {}", *number, explain ? fmt::format(" ({})", why_most) : "", cure));
  }
  return *number;
}

std::uint64_t seed_of(const Setting& setting) {
  const std::string cure = fmt::format("use an integer from 0 to {}", std::numeric_limits<std::uint64_t>::max());
  const std::optional<std::uint64_t> seed = whole<std::uint64_t>(scalar_of(setting, "a seed", cure));
  if (!seed) refuse_as_not(setting, "a seed", cure);
  return *seed;
}

double rate_of(const Setting& setting) {
  constexpr std::string_view cure = "use a number such as 2000, or 0 for no limit";
  const std::string& text = scalar_of(setting, "a number", cure);
  const std::optional<double> rate = parse_decimal<double>(text);
  if (!rate || !std::isfinite(*rate)) refuse_as_not(setting, "a number", cure);
  if (std::signbit(*rate)) refuse(setting, fmt::format("{} is negative; {}", text, cure));
  return *rate;
}

nanoseconds duration_of(const Setting& setting) {
  return duration_in(setting,
                     scalar_of(setting, "a duration", fmt::format("use a value such as {}", duration_examples)));
}

nemesis::DurationRange duration_range_of(const Setting& setting) {
  const std::string& text = scalar_of(setting, "a duration range", "use a range such as 1s..8s");
  const std::size_t dots = text.find("..");
  if (dots == std::string::npos) {
    const nanoseconds duration = duration_in(setting, text);
    return {duration, duration};
  }
  const std::string least = text.substr(0, dots);
  const std::string most = text.substr(dots + 2);
  const nemesis::DurationRange range{duration_in(setting, least), duration_in(setting, most)};
  if (range.least > range.most) {
    refuse(setting, fmt::format("the range \"{}\" is reversed; use {}..{}", quotable(text), most, least));
  }
  return range;
}

std::uint64_t size_of(const Setting& setting) {
  constexpr std::string_view cure = "use a size such as 512MiB or 4GiB";
  const std::optional<std::uint64_t> size = parse_size(scalar_of(setting, "a size", cure));
  if (!size) refuse_as_not(setting, "a size", cure);
  if (*size == 0) refuse(setting, fmt::format("{} must be greater than zero; {}", described(setting), cure));
  return *size;
}

bool truth_of(const Setting& setting) {
  constexpr std::pair<std::string_view, std::string_view> words[] = {{"true", "false"}, {"yes", "no"}, {"on", "off"}};
  const std::string text = checker::in_lower_case(scalar_of(setting, "a boolean", "use true or false"));
  for (const auto& [yes, no] : words) {
    if (text == yes || text == no) return text == yes;
  }
  refuse_as_not(setting, "a boolean", suggestion(text, {"true", "false"}));
}

std::string one_of(const Setting& setting, std::string_view kind, const std::vector<std::string_view>& known) {
  const std::string& text = scalar_of(setting, "a single value", suggestion("", known));
  if (std::ranges::find(known, text) == known.end())
    refuse(setting, fmt::format("unknown {} {}; {}", kind, described(setting), suggestion(text, known)));
  return text;
}

std::vector<Setting> items_of(const Setting& setting, std::string_view example) {
  if (setting.node.kind != YamlNode::Kind::list) {
    refuse(setting, fmt::format("expected a list, got {}; use a list such as {}", described(setting), example));
  }
  if (setting.node.items.empty())
    refuse(setting, fmt::format("the list must not be empty; use a list such as {}", example));
  std::vector<Setting> items;
  for (const YamlNode& item : setting.node.items) {
    items.push_back({item, fmt::format("{}[{}]", setting.path, items.size())});
  }
  return items;
}

std::vector<Setting> items_or_none_of(const Setting& setting, std::string_view example) {
  if (setting.node.kind == YamlNode::Kind::list && setting.node.items.empty()) return {};
  return items_of(setting, example);
}

std::vector<Setting> one_or_list_of(const Setting& setting, std::string_view example) {
  if (setting.node.kind != YamlNode::Kind::list) return {setting};
  return items_of(setting, example);
}

const std::vector<Entry>& entries_of(const Setting& map, std::string_view cure) {
  if (map.node.kind != YamlNode::Kind::map || map.node.entries.empty()) {
    refuse(map, fmt::format("expected a non-empty map, got {}; {}", described(map), cure));
  }
  return map.node.entries;
}

Setting setting_of(const Setting& map, const Entry& entry) {
  return {entry.value, map.path + "." + entry.key};
}

}  // namespace ordeal::harness
