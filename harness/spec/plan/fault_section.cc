// An entry of a plan's nemesis.faults, derived from the description of its kind.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/spec/plan/event_section.h"
#include "harness/spec/plan/fault_values.h"
#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/suggestion.h"
#include "harness/spec/schema/units.h"

namespace ordeal::harness {
namespace {

using nemesis::About;
using nemesis::FaultSpec;
using nemesis::RunSize;

void describe_setting(Keys& keys, const About& about, int nodes, auto& value) {
  KeyOptions options;
  if constexpr (requires { value.empty(); }) options.hidden = value.empty();
  keys.add(about.name, value, SettingTypes{about, nodes}.of(value), about.help, options);
}

void describe_setting(Keys& keys, const About& about, int nodes, nemesis::Repeat& repeat) {
  const KeyOptions options{.hidden = repeat.times == 1};
  keys.add(about.name, repeat.times, SettingTypes{about, nodes}.of(repeat.times),
           "Replace one long fault with up to this many short faults in a row", options);
  if (repeat.times == 1)
    keys.reject({"down", "up"}, "requires repeat; add repeat: 10, for example, or remove this key");
  keys.add("down", repeat.down, a_duration_range(), "With `repeat`: duration of each short fault", options);
  keys.add("up", repeat.up, a_duration_range(), "With `repeat`: gap before the next short fault", options);
}

template <typename Spec>
struct EntrySettings {
  Keys& keys;
  Spec& spec;
  int nodes;

  void choice(const About& about, auto list, auto) { plan_only(about, list); }
  void drawn(const About& about, auto range, auto) { plan_only(about, range); }
  void same(const About& about, auto value, auto) { plan_only(about, value); }
  void plan_only(const About& about, auto value) { describe_setting(keys, about, nodes, std::invoke(value, spec)); }
};

// Throws with the place of the setting that the mistake is about.
[[noreturn]] void refuse_mistake(const nemesis::Mistake& mistake, const Keys& keys) {
  const Given about = keys.find(mistake.setting);
  if (!about) refuse(keys.map(), mistake.what);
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

void describe_entry(Keys& keys, FaultSpec& fault, const RunSize& size) {
  const auto describe_kind = [&]<typename Spec>(Spec& spec) {
    EntrySettings<Spec> settings{keys, spec, size.nodes};
    Spec::describe(settings);
  };
  std::visit(describe_kind, fault.what);
  if (const Given duration = keys.add("duration", fault.lasting, a_duration_range(),
                                      "Duration of this fault, instead of `nemesis.duration`"))
    refuse_too_long(*duration, *fault.lasting, size.duration);
  const std::string end = plan_duration(size.duration);
  keys.add("at", fault.at, a_duration(), "Inject the fault once, at this time");
  keys.reject_key_if(fault.at >= size.duration, "must be before the end of the run (" + end + "); use an earlier time");
  describe_trigger(keys, fault.when, size.nodes);
  if (!keys.is_reading()) return;
  if (fault.when && fault.when->within > size.duration) {
    keys.reject({"within"}, "must not be longer than the run (" + end + ")");
    fault.when->within = size.duration;
  }
  validate_fault(keys, fault, size);
}

// Without settings, the defaults apply.
FaultSpec read_entry(std::string_view kind, const Given& settings, const Setting& entry, const RunSize& size) {
  const YamlNode empty = make_node(YamlNode::Kind::map, entry.node.place);
  const bool plain = !settings || settings->node.kind == YamlNode::Kind::null;
  FaultSpec fault = default_entry(kind, size);
  Keys::read(plain ? Setting{empty, entry.path} : *settings, [&](Keys& keys) { describe_entry(keys, fault, size); });
  return fault;
}

FaultSpec read_fault(const Setting& setting, const RunSize& size) {
  const std::vector<std::string_view> kinds = nemesis::kinds_of_faults();
  if (setting.node.kind != YamlNode::Kind::map) {
    return read_entry(one_of(setting, "fault", kinds), std::nullopt, setting, size);
  }
  if (setting.node.entries.size() != 1) {
    std::vector<std::string> keys;
    for (const Entry& entry : setting.node.entries) keys.push_back(quotable(entry.key));
    refuse(setting,
           fmt::format("expected one fault per list entry, got {} keys ({}); indent a fault's settings below its name",
                       keys.size(), fmt::join(keys, ", ")));
  }
  const Entry& entry = setting.node.entries.front();
  if (std::ranges::count(kinds, entry.key) > 0) return read_entry(entry.key, setting_of(setting, entry), setting, size);
  refuse(entry.place, setting.path,
         fmt::format("unknown fault \"{}\"; {}", quotable(entry.key), suggestion(entry.key, kinds)));
}

}  // namespace

ValueType<FaultSpec> a_fault(const RunSize& size) {
  const auto settings_of = [size](FaultSpec fault) -> Describe {
    return [=](Keys& keys) mutable { describe_entry(keys, fault, size); };
  };
  const auto describe = [=](Keys& keys) {
    const auto add = [&](std::string_view kind, std::string_view help) {
      keys.add_section(kind, settings_of(default_entry(kind, size)), help, {.nullable = true});
    };
    nemesis::FaultKinds::for_each(
        [&]<typename Spec>(std::type_identity<Spec>) { add(Spec::Fault::name, Spec::Fault::description); });
  };
  const auto print = [=](const FaultSpec& fault) {
    const std::string kind(nemesis::kinds_of_faults()[fault.what.index()]),
        settings = Keys::print_flow(settings_of(fault));
    return settings == "{}" ? kind : kind + ": " + settings;
  };
  return {a_word("fault", nemesis::kinds_of_faults()) | with_one_entry(section_shape(describe)),
          [size](const Setting& setting) { return read_fault(setting, size); }, print};
}

void validate_fault(const Keys& keys, const FaultSpec& fault, const RunSize& size) {
  const auto validate = [&](const auto& spec) {
    if constexpr (requires { spec.mistake(size); }) {
      if (const auto mistake = spec.mistake(size)) refuse_mistake(*mistake, keys);
    }
    if constexpr (requires { spec.targets; }) {
      keys.reject_map_if(
          !fault.when && std::ranges::count(spec.targets, nemesis::NodeChoice::event, &nemesis::Selector::target) > 0,
          "the target \"event\" requires a trigger; add one, such as when: {elected: 1}, or choose other targets");
    }
    if constexpr (requires { spec.repeat; }) {
      keys.reject_map_if(fault.when && spec.repeat.times > 1,
                         "when cannot be combined with repeat; remove one of them");
    }
  };
  std::visit(validate, fault.what);
}

void refuse_too_long(const Setting& setting, const nemesis::DurationRange& lasting, std::chrono::nanoseconds duration) {
  if (lasting.least <= duration) return;
  refuse(setting, fmt::format("{} is longer than the run ({}); shorten the faults, or increase the plan's duration",
                              plan_text(lasting), plan_duration(duration)));
}

}  // namespace ordeal::harness
