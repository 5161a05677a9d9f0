#include "harness/config/concrete_fault.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "harness/config/fault_values.h"
#include "harness/config/nemesis_section.h"
#include "harness/config/units.h"
#include "nemesis/plan/settings.h"

namespace ordeal::harness {
namespace {

using nemesis::About;
using std::chrono::nanoseconds;

// Reads values as a plan does, except for the types whose notation differs.
struct ValueReader {
  const Setting& setting;
  const About& about;
  Notation notation;
  int nodes;

  void read(auto& value) const { read_value(setting, about, nodes, value); }
  template <typename T>
  void read(std::optional<T>& value) const {
    read(value.emplace());
  }
  void read(nanoseconds& value) const {
    value = time_of(setting, notation, about.negative);
    // A generated amount may have been rounded down.
    const nanoseconds least(notation == Notation::step ? about.least : about.least > 1 ? 1 : 0);
    if (std::chrono::abs(value) < least) refuse(setting, "must be at least " + plan_duration(least));
  }
  void read(nemesis::DurationRange& value) const {
    if (notation == Notation::step) return read_value(setting, about, nodes, value);
    const std::vector<Setting> ends = items_of(setting, "[min,max]");
    value = {time_of(ends.front(), notation), time_of(ends.back(), notation)};
    if (ends.size() != 2 || value.least > value.most || value.least.count() == 0) {
      refuse(setting, "invalid range; expected [min,max] in nanoseconds, with 0 < min <= max");
    }
  }
  void read(std::int64_t& ppm) const {
    ppm = notation == Notation::step ? clock_rate_of(setting).ppm : whole_number_of(setting, about.least, about.most);
  }
  void read(nemesis::Torn& torn) const {
    const bool is_random = is_the_word(setting, "random") || is_the_word(setting, "draw");  // the name in a schedule
    torn = is_random ? nemesis::Torn::draw : truth_of(setting) ? nemesis::Torn::yes : nemesis::Torn::no;
  }
};

std::string setting_text(const auto& value) {
  return plan_text(value);
}
template <typename T>
std::string setting_text(const std::optional<T>& value) {
  return plan_text(*value);
}
std::string setting_text(nanoseconds value) {
  return (value.count() < 0 ? "-" : "") + plan_duration(std::chrono::abs(value));
}
std::string setting_text(std::int64_t ppm) {
  return plan_text(nemesis::Range<nemesis::ClockRate>{{ppm}, {ppm}});
}

// A step tears writes only on request, unlike a plan.
nemesis::Torn step_default(nemesis::Torn) {
  return nemesis::Torn::no;
}
auto step_default(const auto& value) {
  return value;
}

std::vector<nemesis::Mistake> required_settings(const nemesis::Fault& fault) {
  return std::visit(
      [](const auto& one) -> std::vector<nemesis::Mistake> {
        if constexpr (requires { one.required(); }) return one.required();
        return {};
      },
      fault);
}

std::string_view key_of(const About& about, Notation notation) {
  return notation == Notation::step ? about.name : about.in_schedule;
}

}  // namespace

nemesis::Fault default_fault(std::string_view kind) {
  nemesis::Fault fault;
  nemesis::FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if (Spec::Fault::name == kind) fault.emplace<typename Spec::Fault>();
  });
  if (auto* failure = std::get_if<nemesis::PowerFailure>(&fault)) failure->torn = step_default(failure->torn);
  return fault;
}

std::vector<std::string_view> setting_keys(const nemesis::Fault& fault, Notation notation) {
  std::vector<std::string_view> keys;
  for_each_setting(fault, [&](const About& about, const auto&...) { keys.push_back(key_of(about, notation)); });
  return keys;
}

void read_settings(const Section& section, Notation notation, int nodes, nemesis::Fault& fault) {
  for_each_setting(fault, [&](const About& about, auto& value, const auto&) {
    const std::string_view key = key_of(about, notation);
    const bool is_optional = notation == Notation::step || about.often_unsaid || requires {
      value.has_value();
    };
    if (is_optional && !section.find(key)) return;
    ValueReader{section.require(key, schedule_hint), about, notation, nodes}.read(value);
  });
  if (notation == Notation::step) {
    for (const nemesis::Mistake& missing : required_settings(fault)) section.require(missing.setting, missing.what);
  }
  const auto validate = [&](const auto& one) {
    if constexpr (requires { one.mistake(); }) {
      if (const auto mistake = one.mistake()) refuse(section.require(mistake->setting, mistake->what), mistake->what);
    }
  };
  std::visit(validate, fault);
}

std::vector<std::string> settings_yaml(const nemesis::Fault& fault) {
  const std::vector<nemesis::Mistake> required = required_settings(fault);
  std::vector<std::string> settings;
  for_each_setting(fault, [&](const About& about, const auto& value, const auto& default_value) {
    const bool is_required = std::ranges::count(required, about.name, &nemesis::Mistake::setting) > 0 ||
                             about.name == nemesis::struck_nodes.in_schedule;
    if (!is_required && value == step_default(default_value)) return;
    settings.push_back(fmt::format("{}: {}", about.name, setting_text(value)));
  });
  return settings;
}

nanoseconds time_of(const Setting& setting, Notation notation, bool may_be_negative) {
  if (notation == Notation::schedule) {
    constexpr std::int64_t most = std::int64_t{1} << 60;  // more than a run can last and a clock can show
    if (setting.node.quoted) refuse(setting, "expected a number of nanoseconds, got a string");
    return nanoseconds(whole_number_of(setting, may_be_negative ? -most : 0, most));
  }
  if (parse_duration(setting.node.text) == nanoseconds(0)) return {};
  if (!may_be_negative || !setting.node.text.starts_with('-')) return duration_of(setting);
  YamlNode amount = setting.node;
  amount.text.erase(0, 1);
  return -duration_of({amount, setting.path});
}

nemesis::Aim read_aim(const Setting& setting, int nodes, std::uint64_t seed) {
  const Section section(setting, {"nodes", "grudge", "links"});
  if (setting.node.entries.size() != 1) refuse(setting, "expected exactly one of nodes, grudge and links");
  const auto read_nodes = [&](const Setting& list, bool or_clients) {
    nemesis::Nodes names;
    for (const Setting& item : items_or_none_of(list, "[n1]")) {
      names.insert(or_clients && is_the_word(item, nemesis::clients_name) ? text_of(item) : node_of(item, nodes));
    }
    return names;
  };
  nemesis::Aim aim{.draw = seed};
  const Setting value = setting_of(setting, setting.node.entries.front());
  if (section.find("nodes")) {
    aim.nodes = read_nodes(value, false);
  } else {
    for (const Entry& row : entries_of(value, "list the senders by receiver, such as {n1: [n2]}")) {
      if (row.key != nemesis::clients_name) require_node(value, row.key, nodes);
      (section.find("links") ? aim.links : aim.grudge)[row.key] = read_nodes(setting_of(value, row), true);
    }
  }
  if (aim.empty()) refuse(setting, "contains no nodes or links; remove it");
  return aim;
}

}  // namespace ordeal::harness
