#include "harness/config/nemesis_section.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/config/fault_section.h"
#include "harness/config/fault_values.h"
#include "harness/config/plain_text.h"
#include "harness/config/units.h"

namespace ordeal::harness {
namespace {

using nemesis::FaultSpec;
using nemesis::NemesisSpec;
using nemesis::RunSize;
using std::chrono::nanoseconds;

constexpr std::int64_t most_faults = 1'000'000;  // in one schedule, which is kept in memory

std::vector<FaultSpec> faults_of(const Setting& setting, const RunSize& size) {
  std::vector<FaultSpec> faults;
  for (const Setting& item : items_or_none_of(setting, "[{kill: {targets: [leader]}}]")) {
    faults.push_back(read_fault(item, size));
  }
  if (faults.empty()) return faults;  // which turns the nemesis off
  if (nemesis::feasible({.faults = faults}, node_names(size.nodes)).faults.empty()) {
    refuse(setting,
           fmt::format(
               "none of these faults can be injected into a cluster of {} node{}; choose other faults, or add nodes",
               size.nodes, size.nodes == 1 ? "" : "s"));
  }
  return faults;
}

// nullopt for `none`.
std::optional<nemesis::Episodes> episodes_of(const Setting& setting) {
  if (is_the_word(setting, "none")) return std::nullopt;
  constexpr nemesis::About number{.name = "faults", .noun = "number of faults", .most = 1000};
  const Section section(setting, {"faults", "spacing", "cooldown"});
  nemesis::Episodes episodes;
  if (const auto faults = section.find("faults")) read_value(*faults, number, 0, episodes.faults);
  if (const auto apart = section.find("spacing")) episodes.apart = duration_range_of(*apart);
  if (const auto calm = section.find("cooldown")) episodes.calm = duration_range_of(*calm);
  return episodes;
}

std::string episodes_text(const std::optional<nemesis::Episodes>& episodes) {
  if (!episodes) return "none";
  return fmt::format("{{faults: {}, spacing: {}, cooldown: {}}}", plan_text(episodes->faults),
                     plan_text(episodes->apart), plan_text(episodes->calm));
}

// In a swarm everything else is drawn later, when the seed and the target are known.
NemesisSpec swarm_of(const Section& section) {
  for (const std::string_view key : {"interval", "duration", "max-concurrent", "episodes"}) {
    if (const auto given = section.find(key))
      refuse(*given, "cannot be combined with faults: swarm, which chooses this setting at random; remove it");
  }
  NemesisSpec spec;
  spec.swarm = true;
  return spec;
}

}  // namespace

NemesisSpec read_nemesis(const Setting& setting, const RunSize& size) {
  const nanoseconds duration = size.duration;
  const int nodes = size.nodes;
  const Section section(setting, {"interval", "duration", "max-concurrent", "episodes", "faults"});
  const std::optional<Setting> interval = section.find("interval");
  const std::optional<Setting> lasting = section.find("duration");
  NemesisSpec spec;
  const std::optional<Setting> faults = section.find("faults");
  if (faults && is_the_word(*faults, "swarm")) return swarm_of(section);
  if (interval) spec.interval = duration_of(*interval);
  if (lasting) spec.lasting = duration_range_of(*lasting);
  if (const auto at_once = section.find("max-concurrent")) {
    const std::string why_most = fmt::format("the limit is the number of nodes, {}", nodes);
    spec.at_once = static_cast<int>(whole_number_of(*at_once, 1, nodes, why_most));
  }
  if (const auto episodes = section.find("episodes")) spec.episodes = episodes_of(*episodes);
  for (const std::string_view key : {"interval", "max-concurrent"}) {
    const auto given = section.find(key);
    if (given && spec.episodes) refuse(*given, "cannot be combined with episodes; remove one of them");
  }
  if (faults) spec.faults = faults_of(*faults, size);
  const auto inherits = [](const FaultSpec& fault) { return !fault.lasting.has_value(); };
  if (std::ranges::any_of(spec.faults, inherits)) {
    refuse_too_long(lasting ? *lasting : Setting{setting.node, "nemesis.duration"}, spec.lasting, duration);
  }
  if (spec.episodes && duration / spec.episodes->calm.least > most_faults / spec.episodes->faults.most) {
    refuse(*section.find("episodes"), fmt::format("could generate more than {} faults in {}; increase cooldown",
                                                  most_faults, plan_duration(duration)));
  }
  if (!spec.episodes && !spec.faults.empty() && duration / spec.interval > most_faults) {
    refuse(interval ? *interval : Setting{setting.node, "nemesis.interval"},
           fmt::format("one fault every {} for {} would generate {} faults, but the limit is {}; increase the interval",
                       plan_duration(spec.interval), plan_duration(duration), duration / spec.interval, most_faults));
  }
  return spec;
}

std::string nemesis_yaml(const NemesisSpec& spec) {
  if (spec.swarm) return "nemesis:\n  faults: swarm\n";
  std::string text = "nemesis:\n";
  if (!spec.episodes) text += fmt::format("  interval: {}\n", plan_duration(spec.interval));
  text += fmt::format("  duration: {}\n", plan_text(spec.lasting));
  if (!spec.episodes) text += fmt::format("  max-concurrent: {}\n", spec.at_once);
  text += fmt::format("  episodes: {}\n  faults:{}\n", episodes_text(spec.episodes), spec.faults.empty() ? " []" : "");
  for (const FaultSpec& fault : spec.faults) text += fmt::format("    - {}\n", fault_yaml(fault));
  return text;
}

std::vector<nemesis::Node> node_names(int nodes) {
  std::vector<nemesis::Node> names;
  for (int i = 1; i <= nodes; ++i) names.push_back(fmt::format("n{}", i));
  return names;
}

void require_node(const Setting& setting, const std::string& name, int nodes) {
  const int number = name.empty() ? 0 : parse_decimal<int>(name.substr(1)).value_or(0);
  if (number >= 1 && number <= nodes && name == fmt::format("n{}", number)) return;
  const std::string range = nodes == 1 ? "the only node is n1" : fmt::format("the nodes are n1 to n{}", nodes);
  refuse(setting, fmt::format("unknown node \"{}\"; {}", quotable(name), range));
}

nemesis::Node node_of(const Setting& setting, int nodes) {
  require_node(setting, text_of(setting), nodes);
  return setting.node.text;
}

}  // namespace ordeal::harness
