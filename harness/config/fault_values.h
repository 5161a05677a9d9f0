// Reads and writes the values of a fault's settings. Each function throws ConfigError if the value does not fit the
// setting's description (nemesis/plan/description.h). Any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/config/reader.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

// `nodes`: the number of nodes in the plan.
void read_value(const Setting& setting, const nemesis::About& about, int nodes, nemesis::Selector& value);
void read_value(const Setting& setting, const nemesis::About& about, int nodes, std::string& value);  // a name
void read_value(const Setting& setting, const nemesis::About& about, int nodes, bool& value);
void read_value(const Setting& setting, const nemesis::About& about, int nodes, int& value);
void read_value(const Setting& setting, const nemesis::About& about, int nodes, std::uint64_t& value);
void read_value(const Setting& setting, const nemesis::About& about, int nodes, std::chrono::nanoseconds& value);
void read_value(const Setting& setting, const nemesis::About& about, int nodes, nemesis::DurationRange& value);
void read_value(const Setting& setting, const nemesis::About& about, int nodes, nemesis::Range<int>& value);
void read_value(const Setting& setting, const nemesis::About& about, int nodes,
                nemesis::Range<nemesis::ClockRate>& value);

template <nemesis::HasWords T>
void read_value(const Setting& setting, const nemesis::About& about, int, T& value) {
  value = *nemesis::value_named<T>(one_of(setting, about.noun, nemesis::names_of<T>()));
}

template <typename T>
void read_value(const Setting& setting, const nemesis::About& about, int nodes, std::vector<T>& values) {
  values.clear();
  for (const Setting& item : items_of(setting, about.example)) read_value(item, about, nodes, values.emplace_back());
}

// The rate of a clock, such as 0.5.
nemesis::ClockRate clock_rate_of(const Setting& setting);

std::string plan_text(const nemesis::Selector& value);
std::string plan_text(const std::string& value);
std::string plan_text(bool value);
std::string plan_text(int value);
std::string plan_text(std::uint64_t value);
std::string plan_text(std::chrono::nanoseconds value);
std::string plan_text(const nemesis::DurationRange& value);  // "1s..8s", or "3s" if both ends are the same
std::string plan_text(const nemesis::Range<int>& value);
std::string plan_text(const nemesis::Range<nemesis::ClockRate>& value);

template <nemesis::HasWords T>
std::string plan_text(T value) {
  return std::string(nemesis::name_of(value));
}

template <typename T>
std::string plan_text(const std::vector<T>& values) {
  std::string text;
  for (const T& value : values) text += (text.empty() ? "" : ", ") + plan_text(value);
  return "[" + text + "]";
}

}  // namespace ordeal::harness
