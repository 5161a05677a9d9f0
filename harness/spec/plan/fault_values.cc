#include "harness/spec/plan/fault_values.h"

#include <fmt/format.h>

#include <cmath>

#include <re2/re2.h>
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/schema/units.h"

namespace ordeal::harness {
namespace {

using nemesis::ClockRate;
using nemesis::DurationRange;
using nemesis::Range;
using nemesis::Selector;

constexpr double one_rate_ppm = 1e6;
constexpr double least_rate = 0.01, most_rate = 100;
constexpr std::string_view rate_cure =
    "use rates from 0.01 to 100, such as 0.5..2 (to stop a clock, use the kind freeze)";

Selector named_nodes_of(const Setting& setting, int nodes) {
  Selector selector{nemesis::NodeChoice::named};
  for (const Setting& item : items_of(setting, "[n1, n3]")) {
    if (!selector.named.insert(node_of(item, nodes)).second) {
      refuse(item, fmt::format("duplicate entry {}; remove one of them", described(item)));
    }
  }
  return selector;
}

// The two ends of a range such as 2..6. A single number is both ends.
std::pair<std::string, std::string> ends_of(const std::string& text) {
  const std::size_t dots = text.find("..");
  if (dots == std::string::npos) return {text, text};
  return {text.substr(0, dots), text.substr(dots + 2)};
}

ClockRate rate_in(const Setting& setting, std::string_view text) {
  const std::optional<double> rate = parse_decimal<double>(text);
  if (!rate || !std::isfinite(*rate) || *rate < least_rate || *rate > most_rate) {
    refuse(setting, fmt::format("invalid clock rate {}; {}", described(setting), rate_cure));
  }
  return {std::llround(*rate * one_rate_ppm)};
}

std::string joined_ends(const std::string& least, const std::string& most) {
  return least == most ? least : least + ".." + most;
}

std::string clock_rate_text(std::int64_t ppm) {
  return fmt::format("{}", static_cast<double>(ppm) / one_rate_ppm);
}

}  // namespace

ValueType<Range<int>> an_integer_range(std::string_view noun, std::int64_t least, std::int64_t most) {
  const auto read = [=](const Setting& setting) {
    const auto [first, last] = ends_of(text_of(setting));
    const std::optional<int> from = parse_decimal<int>(first), to = parse_decimal<int>(last);
    const std::string hint = fmt::format("use a value from {} to {}, or a range such as 2..6", least, most);
    if (!from || !to) refuse(setting, fmt::format("invalid {} {}; {}", noun, described(setting), hint));
    if (*from < least || *to > most || *from > *to)
      refuse(setting, fmt::format("{} is out of range or reversed; {}", described(setting), hint));
    return Range<int>{*from, *to};
  };
  const Shape range(Shape::Kind::scalar, "range", R"("type":"string","pattern":"^[0-9]+[.][.][0-9]+$")");
  return {an_integer(least, most) | range, read, [](const Range<int>& value) { return plan_text(value); }};
}

ValueType<std::int64_t> a_clock_rate() {
  return {a_number(), [](const Setting& setting) { return rate_in(setting, text_of(setting)).ppm; }, clock_rate_text};
}

ValueType<Selector> SettingTypes::of(const Selector&) const {
  const auto choice = an_enum<nemesis::NodeChoice>(about.noun);
  const auto read = [count = nodes, read_choice = choice.read](const Setting& setting) {
    if (setting.node.kind == YamlNode::Kind::list) return named_nodes_of(setting, count);
    if (setting.node.text.starts_with('n') && parse_decimal<int>(setting.node.text.substr(1))) {
      refuse(setting,
             fmt::format("the node name {} must be in a nested list; use [{}]", described(setting), setting.node.text));
    }
    YamlNode word = setting.node;
    const std::size_t at = word.text.find('@');
    if (at == std::string::npos) return Selector{read_choice(setting)};
    const std::string group = word.text.substr(at + 1);
    if (!RE2::FullMatch(group, R"([\w.-]+)"))
      refuse(setting,
             fmt::format("invalid role or group in {}; use a target such as leader@controller", described(setting)));
    word.text.resize(at);
    return Selector{read_choice({word, setting.path}), {}, group};
  };
  const Shape in_group(Shape::Kind::scalar, "target@group", R"("type":"string","pattern":"^[a-z-]+@.+$")");
  return {choice | in_group | list_shape(a_string()), read, [](const Selector& value) { return to_string(value); }};
}

ValueType<std::string> SettingTypes::of(const std::string&) const {
  return a_string([noun = about.noun](const Setting& setting) {
    if (nemesis::is_program_name(text_of(setting))) return setting.node.text;
    refuse(setting, fmt::format("invalid {} name {}; use letters and digits", noun, described(setting)));
  });
}

ValueType<DurationRange> SettingTypes::of(DurationRange) const {
  return a_duration_range().read_by([limits = about](const Setting& setting) {
    const DurationRange value = duration_range_of(setting);
    const auto reject = [&](std::string_view how, std::chrono::nanoseconds limit, std::string_view why) {
      refuse(setting, fmt::format("{} {} of {} ({})", plan_text(value), how, plan_duration(limit), why));
    };
    const std::chrono::nanoseconds least(limits.least), most(limits.most);
    if (value.most > most) reject("exceeds the maximum", most, limits.why_most);
    if (value.least < least) reject("is below the minimum", least, limits.why_least);
    return value;
  });
}

ValueType<Range<ClockRate>> SettingTypes::of(Range<ClockRate>) const {
  const auto read = [](const Setting& setting) {
    const auto [first, last] = ends_of(text_of(setting));
    const Range<ClockRate> value{rate_in(setting, first), rate_in(setting, last)};
    if (value.least.ppm <= value.most.ppm) return value;
    refuse(setting, fmt::format("the range {} is reversed; {}", described(setting), rate_cure));
  };
  return {a_number(), read, [](const Range<ClockRate>& value) {
            return joined_ends(clock_rate_text(value.least.ppm), clock_rate_text(value.most.ppm));
          }};
}

std::string plan_text(const DurationRange& value) {
  return joined_ends(plan_duration(value.least), plan_duration(value.most));
}

std::string plan_text(const Range<int>& value) {
  return joined_ends(std::to_string(value.least), std::to_string(value.most));
}

}  // namespace ordeal::harness
