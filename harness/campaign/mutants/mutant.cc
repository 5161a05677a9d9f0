#include "harness/campaign/mutants/mutant.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <sstream>

#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/suggestion.h"

namespace ordeal::harness {
namespace {

constexpr std::array<std::string_view, 6> tier_names = {"T1", "T2", "T3", "T4", "-", "control"};
constexpr std::array<std::string_view, 3> kind_names = {"bug", "equivalent", "slow"};

std::string_view trimmed(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r");
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(" \t\r") - first + 1);
}

struct PatchField {
  std::string place;  // FILE:LINE
  std::string value{};

  [[noreturn]] void reject(const std::string& reason) const { throw ConfigError(place + ": " + reason); }
};

// The fields by key. All required keys are present.
std::map<std::string, PatchField> read_patch_header(std::string_view text, const std::string& file) {
  const std::vector<std::string_view> keys{"Tier", "Kind", "Mechanism", "Rule", "Real", "Plan", "Evidence", "Note"};
  std::map<std::string, PatchField> fields;
  std::istringstream lines{std::string(text)};
  PatchField here{.place = file};
  std::string line, key;
  for (int number = 1; std::getline(lines, line); ++number) {
    here.place = fmt::format("{}:{}", file, number);
    if (line.starts_with("--- ")) break;
    if (trimmed(line).empty()) {
      key.clear();
    } else if (line.front() == ' ' || line.front() == '\t') {
      if (key.empty()) here.reject("this indented line has no value to continue; start it with a key such as `Rule:`");
      fields[key].value += fmt::format(" {}", trimmed(line));
    } else {
      key = line.substr(0, line.find(':'));
      if (key == line || std::ranges::count(keys, key) == 0) {
        here.reject(fmt::format("`{}` is not a valid header key; {}", quotable(key), suggestion(key, keys)));
      }
      here.value = trimmed(line.substr(key.size() + 1));
      if (here.value.empty()) here.reject(key + " is empty; specify a value or `none`");
      if (!fields.emplace(key, here).second) here.reject(key + " appears twice; remove one");
    }
  }
  if (!lines) here.reject("the diff is missing; the header must be followed by `--- a/FILE` and `+++ b/FILE`");
  for (const std::string_view name : keys) {
    if (fields.contains(std::string(name)) || name == "Evidence" || name == "Note") continue;
    here.reject(fmt::format("the header has no {0}; add a line `{0}: ...` above the diff", name));
  }
  return fields;
}

}  // namespace

std::string to_string(Tier tier) {
  return std::string(tier_names.at(static_cast<std::size_t>(tier)));
}

std::string to_string(MutantKind kind) {
  return std::string(kind_names.at(static_cast<std::size_t>(kind)));
}

Mutant parse_mutant(std::string_view text, const std::string& name, const std::string& file) {
  auto fields = read_patch_header(text, file);
  const PatchField& kind = fields["Kind"];
  const auto known = std::ranges::find(kind_names, kind.value);
  if (known == kind_names.end())
    kind.reject(fmt::format("Kind is `{}`; it must be bug, equivalent or slow", quotable(kind.value)));
  Mutant mutant{.name = name,
                .tier = parse_tier(fields["Tier"].value, fields["Tier"].place),
                .kind = static_cast<MutantKind>(known - kind_names.begin()),
                .mechanism = fields["Mechanism"].value,
                .rule = fields["Rule"].value,
                .real = fields["Real"].value,
                .plan = fields["Plan"].value};
  if ((mutant.tier == Tier::control) == (mutant.kind == MutantKind::bug)) {
    kind.reject("Tier and Kind disagree; a control is equivalent or slow, and everything else is a bug");
  }
  const char* prefix = mutant.kind == MutantKind::equivalent ? "equiv-" : "slow-";
  if (mutant.tier == Tier::control && !name.starts_with(prefix)) {
    kind.reject(fmt::format("a control of kind {} must be named {}NAME.patch", kind.value, prefix));
  }
  return mutant;
}

Tier parse_tier(std::string_view text, const std::string& place) {
  const auto known = std::ranges::find(tier_names, trimmed(text));
  if (known != tier_names.end()) return static_cast<Tier>(known - tier_names.begin());
  throw ConfigError(fmt::format("{}: unknown tier `{}`; use T1, T2, T3, T4 or control", place, quotable(text)));
}

}  // namespace ordeal::harness
