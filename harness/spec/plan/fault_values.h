// The types of a fault's settings, by their description (nemesis/plan/description.h). Pure; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/schema/keys.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

template <nemesis::HasWords T>
ValueType<T> an_enum(std::string_view noun) {
  Shape shape(Shape::Kind::keyword);
  for (const auto& word : words(T{})) shape.keywords.emplace_back(word.name, word.value).help = word.description;
  return {shape,
          [noun](const Setting& setting) {
            return *nemesis::value_named<T>(one_of(setting, noun, nemesis::names_of<T>()));
          },
          [](T value) { return std::string(nemesis::name_of(value)); }};
}

ValueType<nemesis::Range<int>> an_integer_range(std::string_view noun, std::int64_t least, std::int64_t most);
ValueType<std::int64_t> a_clock_rate();  // 0.5 is 500,000 ppm

// The argument of of() only selects the type.
struct SettingTypes {
  const nemesis::About& about;
  int nodes;  // the size of the cluster

  ValueType<nemesis::Selector> of(const nemesis::Selector&) const;
  ValueType<std::string> of(const std::string&) const;  // the name of a program
  ValueType<nemesis::DurationRange> of(nemesis::DurationRange) const;
  ValueType<nemesis::Range<nemesis::ClockRate>> of(nemesis::Range<nemesis::ClockRate>) const;
  auto of(bool) const { return a_boolean(); }
  auto of(int) const { return an_integer(about.least, about.most, about.why_most); }
  auto of(std::uint64_t) const { return of(0); }
  auto of(std::chrono::nanoseconds) const { return a_duration(); }
  auto of(nemesis::Range<int>) const { return an_integer_range(about.noun, about.least, about.most); }
  auto of(nemesis::HasWords auto word) const { return an_enum<decltype(word)>(about.noun); }

  template <typename T>
  ValueType<std::vector<T>> of(const std::vector<T>&) const {
    const auto item = of(T{});
    if constexpr (std::is_integral_v<T>) {
      return a_list<T>({item, [item](const Setting& setting) { return static_cast<T>(item.read(setting)); },
                        [](T value) { return std::to_string(value); }},
                       about.example);
    } else {
      return a_list(item, about.example);
    }
  }
};

std::string plan_text(const nemesis::DurationRange& value);  // "1s..8s", or "3s" if both ends are the same
std::string plan_text(const nemesis::Range<int>& value);

}  // namespace ordeal::harness
