#include "harness/config/fault_section.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>

#include "harness/config/event_section.h"
#include "harness/config/fault_values.h"
#include "harness/config/plain_text.h"
#include "harness/config/suggestion.h"
#include "harness/config/units.h"

namespace ordeal::harness {
namespace {

using nemesis::About;
using nemesis::FaultSpec;
using nemesis::Repeat;
using nemesis::RunSize;

// Calls visit(about, value) for each setting of a plan's entry.
template <typename Spec, typename Visit>
struct EntrySettings {
  Spec& spec;
  Visit visit;

  void choice(const About& about, auto list, auto) { visit(about, std::invoke(list, spec)); }
  void drawn(const About& about, auto range, auto) { visit(about, std::invoke(range, spec)); }
  void same(const About& about, auto value, auto) { visit(about, std::invoke(value, spec)); }
  void plan_only(const About& about, auto repeat) { visit(about, std::invoke(repeat, spec)); }
};

template <typename Visit>
void for_each_entry_setting(auto& entry, Visit visit) {
  std::visit(
      [&]<typename Spec>(Spec& spec) {
        EntrySettings<Spec, Visit> settings{spec, visit};
        Spec::describe(settings);
      },
      entry.what);
}

void read_setting(const Section& section, const About& about, int nodes, auto& value) {
  if (const auto given = section.find(about.name)) read_value(*given, about, nodes, value);
}

void read_setting(const Section& section, const About& about, int nodes, Repeat& repeat) {
  read_setting(section, about, nodes, repeat.times);
  for (const auto& [key, range] : {std::pair{"down", &repeat.down}, std::pair{"up", &repeat.up}}) {
    const auto given = section.find(key);
    if (!given) continue;
    if (repeat.times == 1) refuse(*given, "requires repeat; add repeat: 10, for example, or remove this key");
    *range = duration_range_of(*given);
  }
}

// Begins with a comma. Empty for an empty list.
std::string setting_yaml(const About& about, const auto& value) {
  const std::string text = plan_text(value);
  return text == "[]" ? "" : fmt::format(", {}: {}", about.name, text);
}

std::string setting_yaml(const About& about, const Repeat& repeat) {
  if (repeat.times == 1) return "";
  return fmt::format(", {}: {}, down: {}, up: {}", about.name, repeat.times, plan_text(repeat.down),
                     plan_text(repeat.up));
}

// Throws with the place of the setting that the mistake is about. `whole` is the fault's entry.
[[noreturn]] void refuse_mistake(const nemesis::Mistake& mistake, const Section& section, const Setting& whole) {
  const auto about = mistake.setting.empty() ? std::nullopt : section.find(mistake.setting);
  if (!about) refuse(whole, mistake.what);
  if (!mistake.item) refuse(*about, mistake.what);
  refuse({about->node.items[*mistake.item], fmt::format("{}[{}]", about->path, *mistake.item)}, mistake.what);
}

FaultSpec default_entry(std::string_view kind, const RunSize& size) {
  FaultSpec fault;
  nemesis::FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if (Spec::Fault::name != kind) return;
    fault.what.emplace<Spec>();
    if constexpr (requires { Spec::usual_lasting; }) {
      const std::chrono::nanoseconds lasting = std::min<std::chrono::nanoseconds>(Spec::usual_lasting, size.duration);
      fault.lasting = {{lasting, lasting}};
    }
  });
  return fault;
}

// Reads the settings of the kind. If there are none, the defaults apply.
FaultSpec read_kind(std::string_view kind, const std::optional<Setting>& setting, const Setting& entry,
                    const RunSize& size) {
  static const YamlNode empty = make_node(YamlNode::Kind::map, {});
  const bool plain = !setting || setting->node.kind == YamlNode::Kind::null;
  FaultSpec fault = default_entry(kind, size);
  std::vector<std::string_view> keys;
  for_each_entry_setting(fault, [&](const About& about, const auto&) {
    keys.push_back(about.name);
    if (about.name == nemesis::repeated.name) keys.insert(keys.end(), {"down", "up"});
  });
  keys.insert(keys.end(), {"duration", "at", "when", "hold", "within"});
  const Section section(plain ? Setting{empty, ""} : *setting, keys);
  for_each_entry_setting(fault,
                         [&](const About& about, auto& value) { read_setting(section, about, size.nodes, value); });
  if (const auto lasting = section.find("duration")) {
    fault.lasting = duration_range_of(*lasting);
    refuse_too_long(*lasting, *fault.lasting, size.duration);
  }
  if (const auto at = section.find("at")) {
    fault.at = duration_of(*at);
    if (*fault.at >= size.duration) {
      refuse(*at,
             fmt::format("must be before the end of the run ({}); use an earlier time", plan_duration(size.duration)));
    }
  }
  fault.when = read_trigger(section, size.nodes);
  if (fault.when && fault.when->within > size.duration) {
    const auto within = section.find("within");
    if (within) refuse(*within, fmt::format("must not be longer than the run ({})", plan_duration(size.duration)));
    fault.when->within = size.duration;
  }
  validate_fault(fault, section, plain ? entry : *setting, size);
  return fault;
}

}  // namespace

void validate_fault(const FaultSpec& fault, const Section& section, const Setting& whole, const RunSize& size) {
  const auto validate = [&](const auto& spec) {
    if constexpr (requires { spec.mistake(size); }) {
      if (const auto mistake = spec.mistake(size)) refuse_mistake(*mistake, section, whole);
    }
    if constexpr (requires { spec.targets; }) {
      if (!fault.when && std::ranges::count(spec.targets, nemesis::NodeChoice::event, &nemesis::Selector::target) > 0) {
        refuse(whole,
               "the target \"event\" requires a trigger; add one, such as when: {elected: 1}, or choose other targets");
      }
    }
    if constexpr (requires { spec.repeat; }) {
      if (fault.when && spec.repeat.times > 1) refuse(whole, "when cannot be combined with repeat; remove one of them");
    }
  };
  std::visit(validate, fault.what);
}

FaultSpec read_fault(const Setting& setting, const RunSize& size) {
  const std::vector<std::string_view> kinds = nemesis::kinds_of_faults();
  if (setting.node.kind != YamlNode::Kind::map) {
    return read_kind(one_of(setting, "fault", kinds), std::nullopt, setting, size);
  }
  if (setting.node.entries.size() != 1) {
    std::vector<std::string> keys;
    for (const Entry& entry : setting.node.entries) keys.push_back(quotable(entry.key));
    refuse(setting,
           fmt::format("expected one fault per list entry, got {} keys ({}); indent a fault's settings below its name",
                       keys.size(), fmt::join(keys, ", ")));
  }
  const Entry& entry = setting.node.entries.front();
  if (std::ranges::count(kinds, entry.key) > 0) return read_kind(entry.key, setting_of(setting, entry), setting, size);
  refuse(entry.place, setting.path,
         fmt::format("unknown fault \"{}\"; {}", quotable(entry.key), suggestion(entry.key, kinds)));
}

std::string fault_yaml(const FaultSpec& fault) {
  const std::string_view kind = nemesis::kinds_of_faults()[fault.what.index()];
  std::string settings;
  for_each_entry_setting(fault, [&](const About& about, const auto& value) { settings += setting_yaml(about, value); });
  if (fault.lasting) settings += fmt::format(", duration: {}", plan_text(*fault.lasting));
  if (fault.at) settings += fmt::format(", at: {}", plan_duration(*fault.at));
  if (fault.when) settings += ", " + trigger_yaml(*fault.when);
  return settings.empty() ? std::string(kind) : fmt::format("{}: {{{}}}", kind, settings.substr(2));
}

void refuse_too_long(const Setting& setting, const nemesis::DurationRange& lasting, std::chrono::nanoseconds duration) {
  if (lasting.least <= duration) return;
  refuse(setting, fmt::format("{} is longer than the run ({}); shorten the faults, or increase the plan's duration",
                              plan_text(lasting), plan_duration(duration)));
}

}  // namespace ordeal::harness
