// Visits the settings of one concrete fault, using the description of its kind (description.h). Pure; any thread.

#pragma once

#include <functional>
#include <type_traits>
#include <variant>

#include "nemesis/plan/fault.h"

namespace ordeal::nemesis {

template <typename Visit>
struct SettingMembers : PassOver {
  Visit& visit;

  void choice(About about, auto, auto member) {
    about.name = about.in_schedule;  // a fault has one `kind`, where a plan lists `kinds`
    visit(about, member);
  }
  void drawn(const About& about, auto, auto member) { visit(about, member); }
  void same(const About& about, auto, auto member) { visit(about, member); }
};

// Calls visit(about, value, default_value) for each setting. `SomeFault` is Fault or const Fault.
template <typename SomeFault>
void for_each_setting(SomeFault& fault, auto visit) {
  std::visit(
      [&]<typename One>(One& one) {
        const One defaults{};
        auto visit_member = [&](const About& about, auto member) {
          visit(about, std::invoke(member, one), std::invoke(member, defaults));
        };
        SettingMembers<decltype(visit_member)> members{{}, visit_member};
        One::Spec::describe(members);
      },
      fault);
}

}  // namespace ordeal::nemesis
