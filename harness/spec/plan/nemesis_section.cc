#include "harness/spec/plan/nemesis_section.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/spec/plan/fault_values.h"
#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/units.h"

namespace ordeal::harness {
namespace {

constexpr std::int64_t most_faults = 1'000'000;  // in one schedule, which is kept in memory

void describe_episodes(Keys& keys, nemesis::Episodes& episodes) {
  keys.add("faults", episodes.faults, an_integer_range("number of faults", 1, 1000), "Number of faults in an episode");
  keys.add("spacing", episodes.apart, a_duration_range(), "Time from the start of one fault to the start of the next");
  keys.add("cooldown", episodes.calm, a_duration_range(),
           "Time without faults after the episode's last fault is healed");
}

void validate_nemesis(const Keys& keys, const nemesis::NemesisSpec& spec, const nemesis::RunSize& size) {
  const std::chrono::nanoseconds duration = size.duration;
  const auto at = [&](const std::string& key) {
    return keys.find(key).value_or(Setting{keys.map().node, "nemesis." + key});
  };
  if (!spec.faults.empty() && nemesis::feasible({.faults = spec.faults}, node_names(size.nodes)).faults.empty()) {
    refuse(at("faults"),
           fmt::format(
               "none of these faults can be injected into a cluster of {} node{}; choose other faults, or add nodes",
               size.nodes, size.nodes == 1 ? "" : "s"));
  }
  const auto inherits = [](const nemesis::FaultSpec& fault) { return !fault.lasting.has_value(); };
  if (std::ranges::any_of(spec.faults, inherits)) refuse_too_long(at("duration"), spec.lasting, duration);
  if (spec.episodes && duration / spec.episodes->calm.least > most_faults / spec.episodes->faults.most) {
    refuse(at("episodes"), fmt::format("could generate more than {} faults in {}; increase cooldown", most_faults,
                                       plan_duration(duration)));
  }
  if (!spec.episodes && !spec.faults.empty() && duration / spec.interval > most_faults) {
    refuse(at("interval"),
           fmt::format("one fault every {} for {} would generate {} faults, but the limit is {}; increase the interval",
                       plan_duration(spec.interval), plan_duration(duration), duration / spec.interval, most_faults));
  }
}

}  // namespace

void describe_nemesis(Keys& keys, nemesis::NemesisSpec& spec, const nemesis::RunSize& size) {
  if (const Given faults = keys.find("faults"); faults && is_the_word(*faults, "swarm")) {
    spec.swarm = true;
    keys.reject({"interval", "duration", "max-concurrent", "episodes"},
                "cannot be combined with faults: swarm, which chooses this setting at random; remove it");
  }
  keys.add("interval", spec.interval, a_duration(),
           "Mean time between fault injections; a fault also waits while `max-concurrent` others are active",
           {.hidden = spec.swarm || spec.episodes});
  keys.add("duration", spec.lasting, a_duration_range(), "Duration of faults that do not set their own",
           {.hidden = spec.swarm});
  const std::string why_most = fmt::format("the limit is the number of nodes, {}", size.nodes);
  keys.add("max-concurrent", spec.at_once, an_integer(1, keys.is_reading() ? size.nodes : most_nodes, why_most),
           "Maximum number of concurrent faults, up to the number of nodes", {.hidden = spec.swarm || spec.episodes});
  keys.add("episodes", spec.episodes, a_section<nemesis::Episodes>(describe_episodes),
           "Inject faults in [groups](#fault-timing); replaces `interval` and `max-concurrent`",
           {.hidden = spec.swarm, .word = "none"});
  if (spec.episodes)
    keys.reject({"interval", "max-concurrent"}, "cannot be combined with episodes; remove one of them");
  const auto fault = a_fault(size);
  auto faults = a_list(fault, "[{kill: {targets: [leader]}}]", Items::any_number);
  faults.print = [&](const std::vector<nemesis::FaultSpec>& all) {
    YamlEntries lines;
    for (const nemesis::FaultSpec& one : all) lines.push_back(fault.print(one));
    return spec.swarm ? "swarm" : all.empty() ? "[]" : yaml_block(lines, "- ");
  };
  keys.add("faults", spec.faults, faults,
           "Faults from `ordeal list faults`, each injected equally often, or `swarm` to let the seed choose faults "
           "and timing",
           {.word = "swarm"});
  if (keys.is_reading()) validate_nemesis(keys, spec, size);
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
