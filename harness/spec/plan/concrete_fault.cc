#include "harness/spec/plan/concrete_fault.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/spec/plan/fault_values.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/schema/units.h"
#include "nemesis/plan/schedule_text.h"
#include "nemesis/plan/settings.h"

namespace ordeal::harness {
namespace {

using nemesis::About;
using std::chrono::nanoseconds;

nanoseconds time_of(const Setting& setting, Notation notation, bool may_be_negative = false) {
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

// The types of a plan, except for those whose notation differs.
struct ConcreteTypes : SettingTypes {
  Notation notation;

  using SettingTypes::of;

  ValueType<nanoseconds> of(nanoseconds) const {
    return a_time(notation, about.negative).read_by([*this](const Setting& setting) {
      const nanoseconds value = time_of(setting, notation, about.negative);
      // A generated amount may have been rounded down.
      const nanoseconds least(notation == Notation::step ? about.least : about.least > 1 ? 1 : 0);
      if (std::chrono::abs(value) < least) refuse(setting, "must be at least " + plan_duration(least));
      return value;
    });
  }

  ValueType<nemesis::DurationRange> of(nemesis::DurationRange range) const {
    if (notation == Notation::step) return SettingTypes::of(range);
    return a_duration_range().read_by([](const Setting& setting) {
      const std::vector<Setting> ends = items_of(setting, "[min,max]");
      const nemesis::DurationRange value{time_of(ends.front(), Notation::schedule),
                                         time_of(ends.back(), Notation::schedule)};
      if (ends.size() == 2 && value.least <= value.most && value.least.count() > 0) return value;
      refuse(setting, "invalid range; expected [min,max] in nanoseconds, with 0 < min <= max");
    });
  }

  auto of(std::int64_t) const {
    return notation == Notation::step ? a_clock_rate() : an_integer(about.least, about.most);
  }

  ValueType<nemesis::Torn> of(nemesis::Torn torn) const {
    const auto read = [word = notation == Notation::schedule ? "draw" : "random"](const Setting& setting) {
      const bool is_random = is_the_word(setting, word);
      return is_random ? nemesis::Torn::draw : truth_of(setting) ? nemesis::Torn::yes : nemesis::Torn::no;
    };
    return {SettingTypes::of(torn) | a_boolean(), read, SettingTypes::of(torn).print};
  }

  template <typename T>
  auto of(const std::optional<T>&) const {
    return of(T{});
  }
};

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

void describe_aim(Keys& keys, nemesis::Aim& aim, int nodes, std::string_view only_key) {
  keys.reject_map_if(keys.is_reading() && keys.map().node.entries.size() != 1,
                     "expected exactly one of nodes, grudge and links");
  const auto add = [&](std::string_view name, const Shape& shape, std::string_view help) {
    return only_key.empty() || only_key == name ? keys.add(name, shape, help) : std::nullopt;
  };
  const auto read_nodes = [&](const Setting& list, bool or_clients) {
    nemesis::Nodes names;
    for (const Setting& item : items_or_none_of(list, "[n1]")) {
      names.insert(or_clients && is_the_word(item, nemesis::clients_name) ? text_of(item) : node_of(item, nodes));
    }
    return names;
  };
  const auto read_links = [&](const Given& map, auto& links) {
    if (!map) return;
    for (const Entry& row : entries_of(*map, "list the senders by receiver, such as {n1: [n2]}")) {
      if (row.key != nemesis::clients_name) require_node(*map, row.key, nodes);
      links[row.key] = read_nodes(setting_of(*map, row), true);
    }
  };
  const Shape names = list_shape(a_string(), true);
  if (const Given list = add("nodes", names, "Nodes that the fault affected")) aim.nodes = read_nodes(*list, false);
  read_links(add("grudge", map_shape(names), "For `partition`: the blocked senders, by receiver"), aim.grudge);
  read_links(add("links", map_shape(names), "For `packets`: the affected senders, by receiver"), aim.links);
  keys.reject_map_if(aim.empty(), "contains no nodes or links; remove it");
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

void describe_settings(Keys& keys, nemesis::Fault& fault, Notation notation, int nodes, bool has_targets) {
  const bool is_step = notation == Notation::step;
  const std::vector<nemesis::Mistake> required = required_settings(fault);
  const auto options = [&](const About& about, bool is_default, bool is_optional) -> KeyOptions {
    const bool is_target = about.name == nemesis::struck_nodes.in_schedule;
    const bool is_required = is_target || std::ranges::count(required, about.name, &nemesis::Mistake::setting) > 0;
    return {.always = true,
            .by_default = is_required ? "none" : "",
            .hidden = (is_default && !is_required) || (has_targets && (is_target || about.name == "links")),
            .hint = schedule_hint,
            .needed = !is_step && !about.often_unsaid && !is_optional};
  };
  for_each_setting(fault, [&](const About& about, auto& value, const auto& initial) {
    keys.add(is_step ? about.name : about.in_schedule, value, ConcreteTypes{{about, nodes}, notation}.of(value),
             about.help, options(about, value == step_default(initial), requires { value.has_value(); }));
  });
  if (!keys.is_reading()) return;
  if (is_step) {
    for (const nemesis::Mistake& missing : required_settings(fault)) keys.require(missing.setting, missing.what);
  }
  const auto find_mistake = [](const auto& one) -> std::optional<nemesis::Mistake> {
    if constexpr (requires { one.mistake(); }) return one.mistake();
    return std::nullopt;
  };
  if (const auto mistake = std::visit(find_mistake, fault)) {
    keys.require(mistake->setting, mistake->what);
    keys.reject({mistake->setting}, mistake->what);
  }
}

std::vector<std::string> settings_yaml(const nemesis::Fault& fault) {
  return Keys::print([copy = fault](Keys& keys) mutable { describe_settings(keys, copy, Notation::step, 0); });
}

ValueType<nanoseconds> a_time(Notation notation, bool may_be_negative) {
  static const std::string with_sign = fmt::format(R"("type":"string","pattern":"^-?{}$")", duration_pattern());
  return {Shape(Shape::Kind::scalar, "duration", may_be_negative ? with_sign : a_duration().constraints),
          [=](const Setting& setting) { return time_of(setting, notation, may_be_negative); },
          [](nanoseconds value) { return (value.count() < 0 ? "-" : "") + plan_duration(std::chrono::abs(value)); }};
}

ValueType<nemesis::Aim> an_aim(int nodes, std::uint64_t seed, std::string_view only_key) {
  const auto section = a_section<nemesis::Aim>([=](Keys& keys, nemesis::Aim& aim) {
    aim.draw = seed;
    describe_aim(keys, aim, nodes, only_key);
  });
  return {section, section.read, [](const nemesis::Aim& aim) { return aim.empty() ? "" : nemesis::to_json(aim); }};
}

}  // namespace ordeal::harness
