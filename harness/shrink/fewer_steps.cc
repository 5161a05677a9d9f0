#include "harness/shrink/fewer_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>

#include "harness/config/aliases.h"
#include "harness/config/config_error.h"
#include "harness/config/document.h"
#include "harness/scenario/scenario.h"

namespace ordeal::harness {
namespace {

constexpr std::array keys_of_cluster{"nodes", "spares", "workload", "extra-args", "knobs", "join-args"};

// The lines of `text` from `first` on and before `end`, counted from 1.
std::string lines_between(std::string_view text, int first, int end) {
  std::string lines;
  for (int number = 1; number < end && !text.empty(); ++number) {
    const std::size_t length = std::min(text.find('\n'), text.size());
    if (number >= first) lines.append(text.substr(0, length)).append("\n");
    text.remove_prefix(std::min(length + 1, text.size()));
  }
  return lines;
}

WrittenSteps::Step written_step(const YamlNode& item, std::string lines) {
  const Entry& step = item.entries.front();
  const YamlNode* begins = find(step.value, "as");
  const YamlNode* ends = step.key == "heal" ? &step.value : step.key == "receive" ? find(step.value, "to") : nullptr;
  return {.lines = std::move(lines),
          .begins = begins == nullptr ? "" : begins->text,
          .ends = ends == nullptr ? "" : ends->text};
}

bool is_a_scenario(const WrittenSteps& scenario) {
  try {
    parse_scenario(to_yaml(scenario), fmt::format("{}.yaml", shrunk_scenario));
    return true;
  } catch (const ConfigError&) {
    return false;
  }
}

// Leaves out those of the steps from `begin` to `end` that no other one needs. Steps before `begin` keep their places.
WrittenSteps without_steps(WrittenSteps scenario, std::size_t begin, std::size_t end) {
  for (std::size_t at = end; at-- > begin;) {
    WrittenSteps fewer = scenario;
    const std::string& begun = scenario.steps[at].begins;
    const auto later = fewer.steps.erase(fewer.steps.begin() + static_cast<std::ptrdiff_t>(at));
    const auto its_end = std::ranges::find(later, fewer.steps.end(), begun, &WrittenSteps::Step::ends);
    if (!begun.empty() && its_end != fewer.steps.end()) fewer.steps.erase(its_end);
    if (is_a_scenario(fewer)) scenario = std::move(fewer);
  }
  return scenario;
}

}  // namespace

std::optional<WrittenSteps> written_steps(const std::string& yaml) {
  const YamlNode root = with_current_names(parse_document(yaml, "scenario.yaml"), AliasScope::scenario);
  WrittenSteps scenario;
  for (auto entry = root.entries.begin(); entry != root.entries.end(); ++entry) {
    const int end = entry + 1 == root.entries.end() ? std::numeric_limits<int>::max() : entry[1].place.line;
    if (std::ranges::find(keys_of_cluster, entry->key) != keys_of_cluster.end()) {
      scenario.cluster += lines_between(yaml, entry->place.line, end);
    }
    if (entry->key != "steps") continue;
    const std::vector<YamlNode>& items = entry->value.items;
    for (auto item = items.begin(); item != items.end(); ++item) {
      const int next = item + 1 == items.end() ? end : item[1].place.line;
      scenario.steps.push_back(written_step(*item, lines_between(yaml, item->place.line, next)));
    }
  }
  return is_a_scenario(scenario) ? std::optional(std::move(scenario)) : std::nullopt;
}

std::string to_yaml(const WrittenSteps& scenario) {
  std::string yaml =
      fmt::format("name: {}\ndescription: The steps that reproduce a recorded failure\nstrict: no\n{}steps:\n",
                  shrunk_scenario, scenario.cluster);
  for (const WrittenSteps::Step& step : scenario.steps) yaml += step.lines;
  return yaml;
}

WrittenSteps with_fewer_steps(WrittenSteps failing, const StepsStillFail& still_fail) {
  for (std::size_t size = failing.steps.size() / 2; size > 0; size /= 2) {
    for (std::size_t end = failing.steps.size(); end > 0; end -= std::min(end, size)) {
      WrittenSteps fewer = without_steps(failing, end - std::min(end, size), end);
      if (fewer.steps.size() == failing.steps.size()) continue;
      const std::optional<bool> fails = still_fail(fewer);
      if (!fails) return failing;
      if (*fails) failing = std::move(fewer);
    }
  }
  return failing;
}

}  // namespace ordeal::harness
