#include "harness/config/fault_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "harness/config/nemesis_section.h"
#include "harness/config/units.h"

namespace ordeal::harness {
namespace {

using nemesis::About;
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

template <typename T>
std::string range_of(const Range<T>& range, const auto& text_of_one) {
  const std::string least = text_of_one(range.least), most = text_of_one(range.most);
  return least == most ? least : least + ".." + most;
}

}  // namespace

void read_value(const Setting& setting, const About& about, int nodes, Selector& value) {
  if (setting.node.kind == YamlNode::Kind::list) {
    value = named_nodes_of(setting, nodes);
    return;
  }
  if (setting.node.text.starts_with('n') && parse_decimal<int>(setting.node.text.substr(1))) {
    refuse(setting,
           fmt::format("the node name {} must be in a nested list; use [{}]", described(setting), setting.node.text));
  }
  value = {};
  read_value(setting, about, nodes, value.target);
}

void read_value(const Setting& setting, const About& about, int, std::string& value) {
  value = text_of(setting);
  if (nemesis::is_program_name(value)) return;
  refuse(setting, fmt::format("invalid {1} name {0}; use letters and digits", described(setting), about.noun));
}

void read_value(const Setting& setting, const About&, int, bool& value) {
  value = truth_of(setting);
}

void read_value(const Setting& setting, const About& about, int, int& value) {
  value = static_cast<int>(whole_number_of(setting, about.least, about.most, about.why_most));
}

void read_value(const Setting& setting, const About& about, int, std::uint64_t& value) {
  value = static_cast<std::uint64_t>(whole_number_of(setting, about.least, about.most, about.why_most));
}

void read_value(const Setting& setting, const About&, int, std::chrono::nanoseconds& value) {
  value = duration_of(setting);
}

void read_value(const Setting& setting, const About& about, int, DurationRange& value) {
  value = duration_range_of(setting);
  const std::chrono::nanoseconds least(about.least), most(about.most);
  if (value.most > most) {
    refuse(setting,
           fmt::format("{} exceeds the maximum of {} ({})", plan_text(value), plan_duration(most), about.why_most));
  }
  if (value.least < least) {
    refuse(setting,
           fmt::format("{} is below the minimum of {} ({})", plan_text(value), plan_duration(least), about.why_least));
  }
}

void read_value(const Setting& setting, const About& about, int, Range<int>& value) {
  const auto [first, last] = ends_of(text_of(setting));
  const std::optional<int> least = parse_decimal<int>(first), most = parse_decimal<int>(last);
  const std::string cure = fmt::format("use a value from {} to {}, or a range such as 2..6", about.least, about.most);
  if (!least || !most) refuse(setting, fmt::format("invalid {1} {0}; {2}", described(setting), about.noun, cure));
  if (*least < about.least || *most > about.most || *least > *most) {
    refuse(setting, fmt::format("{} is out of range or reversed; {}", described(setting), cure));
  }
  value = {*least, *most};
}

void read_value(const Setting& setting, const About&, int, Range<ClockRate>& value) {
  const auto [first, last] = ends_of(text_of(setting));
  value = {rate_in(setting, first), rate_in(setting, last)};
  if (value.least.ppm > value.most.ppm) {
    refuse(setting, fmt::format("the range {} is reversed; {}", described(setting), rate_cure));
  }
}

ClockRate clock_rate_of(const Setting& setting) {
  return rate_in(setting, text_of(setting));
}

std::string plan_text(const Selector& value) {
  return to_string(value);
}
std::string plan_text(const std::string& value) {
  return value;
}
std::string plan_text(bool value) {
  return value ? "true" : "false";
}
std::string plan_text(int value) {
  return std::to_string(value);
}
std::string plan_text(std::uint64_t value) {
  return std::to_string(value);
}
std::string plan_text(std::chrono::nanoseconds value) {
  return plan_duration(value);
}
std::string plan_text(const DurationRange& value) {
  return range_of(value, plan_duration);
}
std::string plan_text(const Range<int>& value) {
  return range_of(value, [](int one) { return std::to_string(one); });
}
std::string plan_text(const Range<ClockRate>& value) {
  return range_of(value, [](ClockRate one) { return fmt::format("{}", static_cast<double>(one.ppm) / one_rate_ppm); });
}

}  // namespace ordeal::harness
