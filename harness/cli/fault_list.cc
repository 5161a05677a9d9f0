#include "harness/cli/fault_list.h"

#include <fmt/format.h>

#include <functional>

#include "harness/config/fault_values.h"
#include "harness/config/units.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {
namespace {

using nemesis::About;
using Rows = std::vector<ListRow>;

template <nemesis::HasWords T>
void add_words(Rows& rows, const std::string& group) {
  for (const nemesis::Word<T>& word : nemesis::words(T{})) {
    rows.push_back({group, std::string(word.name), std::string(word.description)});
  }
}

// Lists the settings of a kind of fault with their defaults, after the words that they may contain.
template <typename Spec>
struct SettingRows {
  Rows& rows;
  Rows settings{};
  const Spec defaults{};

  void choice(const About& about, auto list, auto) { add(about, std::invoke(list, defaults)); }
  void drawn(const About& about, auto range, auto) {
    add_setting(about, plan_text(std::invoke(range, defaults)) + ", chosen for each fault");
  }
  void same(const About& about, auto value, auto) { add(about, std::invoke(value, defaults)); }
  void plan_only(const About& about, auto) {
    add_setting({.name = about.name, .help = "Replace one long fault with up to this many short faults in a row"}, "1");
    add_setting(
        {.name = "down, up", .help = "With `repeat`: duration of each short fault, and the gap before the next"},
        fmt::format("{}, {}", plan_text(defaults.repeat.down), plan_text(defaults.repeat.up)));
  }

 private:
  template <typename T>
  void add(const About& about, const std::vector<T>& list) {
    if constexpr (nemesis::HasWords<T>) add_words<T>(rows, group_of(about));
    add_setting(about, list.empty() ? "none" : plan_text(list));
  }
  template <typename T>
  void add(const About& about, const T& value) {
    if constexpr (nemesis::HasWords<T>) add_words<T>(rows, group_of(about));
    add_setting(about, plan_text(value));
  }

  static std::string group_of(const About& about) {
    return fmt::format("values of `{}.{}`", Spec::Fault::name, about.name);
  }
  void add_setting(const About& about, const std::string& usual) {
    settings.push_back({fmt::format("{} settings", Spec::Fault::name), std::string(about.name),
                        fmt::format("{}{}(default: {})", about.help, about.help.empty() ? "" : " ", usual)});
  }
};

// The events for which any fault may wait instead of a time.
void add_events(Rows& rows) {
  add_words<nemesis::EventKind>(rows, "events for `when`");
  add_words<nemesis::Place>(rows, "values of `at` in an event");
  const std::string group = "settings of event-triggered faults";
  rows.push_back({group, "when", "Inject the fault after this event, or after a list of events in order"});
  rows.push_back(
      {group, "within",
       fmt::format("Maximum time to wait for the event (default: {})", plan_duration(nemesis::Trigger().within))});
  rows.push_back({group, "hold",
                  "Delay between the event and the injection; a blocked sync or packet stays blocked (default: 0s)"});
}

}  // namespace

Rows fault_rows() {
  Rows rows;
  nemesis::FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    rows.push_back({"fault", std::string(Spec::Fault::name), std::string(Spec::Fault::description)});
  });
  nemesis::FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    SettingRows<Spec> of_kind{rows};
    Spec::describe(of_kind);
    rows.insert(rows.end(), of_kind.settings.begin(), of_kind.settings.end());
  });
  add_words<nemesis::NodeChoice>(rows, "values of `targets`");
  add_events(rows);
  return rows;
}

}  // namespace ordeal::harness
