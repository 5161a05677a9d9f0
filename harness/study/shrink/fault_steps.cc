#include "harness/study/shrink/fault_steps.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace ordeal::harness {
namespace {

using script::Inject;
using script::Script;
using script::Step;

template <typename Old>
void replace_faults(Script& script, const auto& replacement) {
  for (Step& step : script.steps) {
    auto* inject = std::get_if<Inject>(&step.action);
    if (const Old* old = inject == nullptr ? nullptr : std::get_if<Old>(&inject->fault))
      inject->fault = replacement(*old);
  }
}

struct NodeRoles {
  std::size_t cluster_size = 0;
  std::string leader{};
  std::set<std::string> former_leaders{};

  std::string text(const script::Names& nodes) const {
    if (nodes.size() >= cluster_size && nodes.size() > 1) return "all nodes";
    std::vector<std::string> parts;
    std::size_t followers = 0;
    for (const std::string& node : nodes) {
      if (node.front() >= 'a') {  // n1 or clients, as opposed to a bound name
        parts.push_back(node);
      } else if (node == leader || former_leaders.contains(node)) {
        parts.emplace_back(node == leader ? "the leader" : "the former leader");
      } else {
        ++followers;
      }
    }
    if (followers > 0) parts.push_back(followers == 1 ? "a follower" : fmt::format("{} followers", followers));
    return fmt::format("{}", fmt::join(parts, " and "));
  }
};

std::string fault_by_roles(const Inject& inject, const NodeRoles& roles) {
  const std::string kind = nemesis::kind_of(inject.fault);
  if (inject.links) {
    const auto& [from, to, both_ways] = *inject.links;
    if (kind == "partition" && both_ways && from.size() + to.size() >= roles.cluster_size)
      return roles.text(from.size() <= to.size() ? from : to) + " isolated";
    return fmt::format("packets {} {} {} {} {}", kind == "partition" ? "dropped" : "disturbed",
                       both_ways ? "between" : "from", roles.text(from), both_ways ? "and" : "to", roles.text(to));
  }
  if (inject.nodes.empty()) return "the fault " + nemesis::to_string(inject.fault);
  const std::map<std::string, std::string> verbs{{"kill", "killed"}, {"stop", "stopped"}, {"pause", "paused"}};
  if (verbs.contains(kind)) return roles.text(inject.nodes) + " " + verbs.at(kind);
  return fmt::format("the fault {} on {}", kind, roles.text(inject.nodes));
}

}  // namespace

std::string fault_kind_of(const Step& step) {
  if (const auto* inject = std::get_if<Inject>(&step.action)) return nemesis::kind_of(inject->fault);
  if (std::holds_alternative<script::ChangeMember>(step.action)) return "membership";
  return std::holds_alternative<script::TransferLeadership>(step.action) ? "transfer" : "";
}

std::string describe_fault(const Script& script, int line) {
  NodeRoles roles{.cluster_size = static_cast<std::size_t>(script.settings.nodes)};
  auto step = script.steps.begin();
  for (; step->line != line; ++step) {
    const auto* leader = script::awaited<script::Leader>(*step);
    const auto* transfer = std::get_if<script::TransferLeadership>(&step->action);
    if (leader != nullptr) roles.former_leaders.insert(roles.leader = leader->name);
    if (transfer != nullptr && transfer->expect == script::Expect::done)
      roles.former_leaders.insert(roles.leader = transfer->to);
  }
  if (const auto* inject = std::get_if<Inject>(&step->action)) return fault_by_roles(*inject, roles);
  const auto* change = std::get_if<script::ChangeMember>(&step->action);
  if (change == nullptr) return "a leadership transfer";
  constexpr const char* changes[]{"a server added", "a learner promoted", "a server removed"};
  return changes[static_cast<std::size_t>(change->kind)];
}

Script without_faults(Script script, const std::function<bool(const Step&)>& is_removed) {
  std::set<std::string> gone;
  for (Step& step : std::exchange(script.steps, {})) {
    const auto* inject = std::get_if<Inject>(&step.action);
    auto* heal = std::get_if<script::Heal>(&step.action);
    const auto* injection = script::awaited<script::FaultInjected>(step);
    if (!fault_kind_of(step).empty() && is_removed(step)) {
      if (inject != nullptr) gone.insert(inject->name);
      if (inject == nullptr || !inject->duration || !inject->name.empty() || inject->is_scheduled()) continue;
      step.action = script::Await{script::Elapsed{*inject->duration}};
    } else if (inject != nullptr) {
      gone.erase(inject->name);
    } else if (heal != nullptr && heal->kind == script::Heal::Kind::faults && !heal->names.empty()) {
      std::erase_if(heal->names, [&](const std::string& name) { return gone.contains(name); });
      if (heal->names.empty()) continue;
    } else if (injection != nullptr && gone.contains(injection->name)) {
      continue;
    }
    script.steps.push_back(std::move(step));
  }
  return script;
}

Script with_kills_for_power_failures(Script script) {
  replace_faults<nemesis::PowerFailure>(script, [](const auto& old) { return nemesis::Kill{old.selector}; });
  return script;
}

Script without_torn_writes(Script script) {
  replace_faults<nemesis::PowerFailure>(
      script, [](const auto& old) { return nemesis::PowerFailure{old.selector, nemesis::Torn::no}; });
  return script;
}

Script with_pauses_for_restarts(Script script) {
  const Script before = script;
  replace_faults<nemesis::Kill>(script, [](const auto& old) { return nemesis::Pause{old.selector, old.program}; });
  replace_faults<nemesis::Stop>(script, [](const auto& old) { return nemesis::Pause{old.selector}; });
  replace_faults<nemesis::CrashLoop>(script, [](const auto& old) { return nemesis::Pause{old.selector}; });
  if (script == before) return script;
  for (Step& step : script.steps) {
    auto* heal = std::get_if<script::Heal>(&step.action);
    if (heal != nullptr && heal->kind == script::Heal::Kind::start) heal->kind = script::Heal::Kind::resume;
  }
  return script;
}

}  // namespace ordeal::harness
