// Reads typed values from a document, strictly. If anything is wrong, throws ConfigError with the place, the key, what
// is wrong and what would be right. Any thread.

#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/spec/schema/document.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::harness {

// A value and the path that leads to it: `nemesis.faults[1].kill`.
struct Setting {
  const YamlNode& node;
  std::string path;
};

[[noreturn]] void refuse(const Setting& setting, const std::string& what);

// Describes the value for a message: "a list", "no value", "\"abc\"".
std::string described(const Setting& setting);

bool is_the_word(const Setting& setting, std::string_view word);

// A map in which only known keys are allowed.
class Section {
 public:
  // Throws if the setting is no map, or has a key that is not in `known`.
  Section(Setting setting, const std::vector<std::string_view>& known);

  std::optional<Setting> find(std::string_view key) const;
  // Throws if the key is missing: "missing required key; " followed by `what`.
  Setting require(std::string_view key, std::string_view what) const;

 private:
  std::string path_of(std::string_view key) const;

  Setting setting_;
};

std::string text_of(const Setting& setting);  // not empty
// `why_most` explains the upper limit where it is not obvious.
std::int64_t whole_number_of(const Setting& setting, std::int64_t least, std::int64_t most,
                             std::string_view why_most = {});
std::uint64_t seed_of(const Setting& setting);
double rate_of(const Setting& setting);                            // not negative
std::chrono::nanoseconds duration_of(const Setting& setting);      // more than zero, at most a year
nemesis::DurationRange duration_range_of(const Setting& setting);  // 1s..8s, or 3s for 3s..3s
std::uint64_t size_of(const Setting& setting);                     // more than zero
bool truth_of(const Setting& setting);                             // also accepts yes and no, on and off

// Accepts one of `known`; `kind` names them in messages: "read mode".
std::string one_of(const Setting& setting, std::string_view kind, const std::vector<std::string_view>& known);

// The items of a list, which must not be empty; `example` shows a valid one: "[one, leader]".
std::vector<Setting> items_of(const Setting& setting, std::string_view example);
std::vector<Setting> items_or_none_of(const Setting& setting, std::string_view example);  // the list may be empty
std::vector<Setting> one_or_list_of(const Setting& setting, std::string_view example);    // `a` stands for [a]

// The entries of a map with keys of the user's choice, which must not be empty; `cure` says what to write.
const std::vector<Entry>& entries_of(const Setting& map, std::string_view cure);
Setting setting_of(const Setting& map, const Entry& entry);

}  // namespace ordeal::harness
