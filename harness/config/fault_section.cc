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

// The keys that are allowed below a kind of fault.
struct Keys {
  std::vector<std::string_view> names{};

  void choice(const About& about, auto, auto) { names.push_back(about.name); }
  void drawn(const About& about, auto, auto) { names.push_back(about.name); }
  void same(const About& about, auto, auto) { names.push_back(about.name); }
  void plan_only(const About& about, auto) {
    names.push_back(about.name);  // for a fault with repetitions, also their settings
    names.insert(names.end(), {"down", "up"});
  }
};

void read_repeat(const Section& section, const About& about, Repeat& repeat) {
  if (const auto times = section.find(about.name)) read_value(*times, about, 0, repeat.times);
  for (const auto& [key, range] : {std::pair{"down", &repeat.down}, std::pair{"up", &repeat.up}}) {
    const auto given = section.find(key);
    if (!given) continue;
    if (repeat.times == 1) refuse(*given, "requires repeat; add repeat: 10, for example, or remove this key");
    *range = duration_range_of(*given);
  }
}

template <typename Spec>
struct Reader {
  Spec& spec;
  const Section& section;
  int nodes;

  void choice(const About& about, auto list, auto) { read(about, std::invoke(list, spec)); }
  void drawn(const About& about, auto range, auto) { read(about, std::invoke(range, spec)); }
  void same(const About& about, auto value, auto) { read(about, std::invoke(value, spec)); }
  void plan_only(const About& about, auto repeat) { read_repeat(section, about, std::invoke(repeat, spec)); }

 private:
  void read(const About& about, auto& value) {
    if (const auto given = section.find(about.name)) read_value(*given, about, nodes, value);
  }
};

// Writes each setting, preceded by a comma.
template <typename Spec>
struct Writer {
  const Spec& spec;
  std::string text{};

  void choice(const About& about, auto list, auto) {
    if (!std::invoke(list, spec).empty()) write(about, std::invoke(list, spec));
  }
  void drawn(const About& about, auto range, auto) { write(about, std::invoke(range, spec)); }
  void same(const About& about, auto value, auto) { write(about, std::invoke(value, spec)); }
  void plan_only(const About& about, auto member) {
    const Repeat& repeat = std::invoke(member, spec);
    if (repeat.times == 1) return;
    write(about, repeat.times);
    text += fmt::format(", down: {}, up: {}", value_text(repeat.down), value_text(repeat.up));
  }

 private:
  void write(const About& about, const auto& value) { text += fmt::format(", {}: {}", about.name, value_text(value)); }
};

// Whether the fault strikes the node of an event.
bool strikes_event(const FaultSpec& fault) {
  const auto is_event = [](const nemesis::Selector& one) { return one.target == nemesis::NodeChoice::event; };
  return std::visit(
      [&](const auto& spec) {
        if constexpr (requires { spec.targets; }) {
          return std::ranges::any_of(spec.targets, is_event);
        } else {
          return false;
        }
      },
      fault.what);
}

bool repeats(const FaultSpec& fault) {
  return std::visit(
      [](const auto& spec) {
        if constexpr (requires { spec.repeat; }) {
          return spec.repeat.times > 1;
        } else {
          return false;
        }
      },
      fault.what);
}

void refuse_event_mistakes(const Setting& setting, const FaultSpec& fault) {
  if (!fault.when && strikes_event(fault)) {
    refuse(setting,
           "the target \"event\" requires a trigger; add one, such as when: {elected: 1}, or choose other targets");
  }
  if (fault.when && repeats(fault)) refuse(setting, "when cannot be combined with repeat; remove one of them");
}

// Throws with the place of the setting that the mistake is about. `whole` is the fault's entry.
[[noreturn]] void refuse_mistake(const nemesis::Mistake& mistake, const Section& section, const Setting& whole) {
  const auto about = mistake.setting.empty() ? std::nullopt : section.find(mistake.setting);
  if (!about) refuse(whole, mistake.what);
  if (!mistake.item) refuse(*about, mistake.what);
  refuse({about->node.items[*mistake.item], fmt::format("{}[{}]", about->path, *mistake.item)}, mistake.what);
}

template <typename Spec>
Spec read_spec(const Section& section, const Setting& whole, const RunSize& size) {
  Spec spec;
  Reader<Spec> reader{spec, section, size.nodes};
  Spec::describe(reader);
  if constexpr (requires { spec.mistake(size); }) {
    if (const auto mistake = spec.mistake(size)) refuse_mistake(*mistake, section, whole);
  }
  return spec;
}

// Reads the settings of the kind. If there are none, the defaults apply.
template <typename Spec>
FaultSpec read_settings(const std::optional<Setting>& setting, const Setting& entry, const RunSize& size) {
  static const YamlNode empty = make_node(YamlNode::Kind::map, {});
  const bool plain = !setting || setting->node.kind == YamlNode::Kind::null;
  const Setting& whole = plain ? entry : *setting;
  Keys keys;
  Spec::describe(keys);
  keys.names.insert(keys.names.end(), {"duration", "at", "when", "hold", "within"});
  const Section section(plain ? Setting{empty, ""} : *setting, keys.names);
  FaultSpec fault{.what = read_spec<Spec>(section, whole, size)};
  if constexpr (requires { Spec::usual_lasting; }) {
    const std::chrono::nanoseconds lasting = std::min<std::chrono::nanoseconds>(Spec::usual_lasting, size.duration);
    fault.lasting = {{lasting, lasting}};
  }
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
  fault.when = read_trigger(section, size);
  refuse_event_mistakes(whole, fault);
  return fault;
}

// Nullopt: there is no such kind.
std::optional<FaultSpec> read_kind(std::string_view kind, const std::optional<Setting>& setting, const Setting& entry,
                                   const RunSize& size) {
  std::optional<FaultSpec> fault;
  nemesis::FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if (Spec::Fault::name == kind) fault = read_settings<Spec>(setting, entry, size);
  });
  return fault;
}

}  // namespace

FaultSpec read_fault(const Setting& setting, const RunSize& size) {
  const std::vector<std::string_view> kinds = nemesis::kinds_of_faults();
  if (setting.node.kind != YamlNode::Kind::map) {
    return *read_kind(one_of(setting, "fault", kinds), std::nullopt, setting, size);
  }
  if (setting.node.entries.size() != 1) {
    std::vector<std::string> keys;
    for (const Entry& entry : setting.node.entries) keys.push_back(quotable(entry.key));
    refuse(setting,
           fmt::format("expected one fault per list entry, got {} keys ({}); indent a fault's settings below its name",
                       keys.size(), fmt::join(keys, ", ")));
  }
  const Entry& entry = setting.node.entries.front();
  if (const auto fault = read_kind(entry.key, setting_of(setting, entry), setting, size)) return *fault;
  refuse(entry.place, setting.path,
         fmt::format("unknown fault \"{}\"; {}", quotable(entry.key), suggestion(entry.key, kinds)));
}

std::string fault_yaml(const FaultSpec& fault) {
  const auto write = []<typename Spec>(const Spec& spec) {
    Writer<Spec> settings{spec};
    Spec::describe(settings);
    return std::pair{Spec::Fault::name, settings.text};
  };
  auto [kind, settings] = std::visit(write, fault.what);
  if (fault.lasting) settings += fmt::format(", duration: {}", value_text(*fault.lasting));
  if (fault.at) settings += fmt::format(", at: {}", plan_duration(*fault.at));
  if (fault.when) settings += ", " + trigger_yaml(*fault.when);
  return settings.empty() ? std::string(kind) : fmt::format("{}: {{{}}}", kind, settings.substr(2));
}

void refuse_too_long(const Setting& setting, const nemesis::DurationRange& lasting, std::chrono::nanoseconds duration) {
  if (lasting.least <= duration) return;
  refuse(setting, fmt::format("{} is longer than the run ({}); shorten the faults, or increase the plan's duration",
                              value_text(lasting), plan_duration(duration)));
}

}  // namespace ordeal::harness
