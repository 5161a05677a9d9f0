#include "harness/scenario/faults.h"

#include <algorithm>
#include <utility>

#include "harness/run/record/fault_event.h"

namespace ordeal::harness {

using nemesis::Aim;
using nemesis::Evidence;
using nemesis::Fault;
using nemesis::Grudge;
using nemesis::Node;

namespace {

std::set<Node> names_in(const auto& active) {
  std::set<Node> names;
  for (const auto& [name, fault] : active) names.insert(name);
  return names;
}

nemesis::Selector only(const Node& node) {
  return {.target = nemesis::NodeChoice::named, .named = {node}};
}

bool is_drop(const Fault& fault) {
  return std::holds_alternative<nemesis::Partition>(fault);
}

bool is_degradation(const Fault& fault) {
  const bool stops_node =
      std::holds_alternative<nemesis::PowerFailure>(fault) || std::holds_alternative<nemesis::CorruptFile>(fault);
  return !stops_node && !is_drop(fault);
}

// A step names its nodes itself, so the words of a plan for how they were chosen, "isolate-one", would be untrue.
checker::Event event_of_step(const nemesis::ScheduledFault& fault, std::string_view phase, const Aim& aim,
                             const Evidence& evidence) {
  checker::Event event = fault_event(fault, phase, aim, evidence);
  checker::Map fields = *event.value.get_if<checker::Map>();
  std::ranges::find(fields, "fault", &checker::Map::value_type::first)->second = event.f;
  event.value = std::move(fields);
  return event;
}

}  // namespace

Grudge grudge_of(const std::set<std::string>& from, const std::set<std::string>& to, bool both) {
  Grudge grudge;
  for (const std::string& sender : from) {
    for (const std::string& receiver : to) {
      if (sender == receiver) continue;
      grudge[receiver].insert(sender);
      if (both) grudge[sender].insert(receiver);
    }
  }
  return grudge;
}

ScenarioFaults::ScenarioFaults(nemesis::Cluster& cluster, Recorder& recorder,
                               const std::vector<nemesis::CorruptibleFiles>& corruptible)
    : recorder_(recorder), injector_(nemesis::make_injector(cluster, nullptr, corruptible)) {}

Evidence ScenarioFaults::inject(const Fault& fault, Aim aim, std::map<std::string, Active>& into,
                                const std::string& name) {
  Active active{.fault = {.id = ++last_id_, .at = recorder_.now(), .fault = fault}, .aim = std::move(aim)};
  const Evidence evidence = injector_->inject(active.fault.id, fault, active.aim);
  recorder_.record(event_of_step(active.fault, "injected", active.aim, evidence));
  into.emplace(name, std::move(active));
  return evidence;
}

Evidence ScenarioFaults::undo(std::map<std::string, Active>& from, const std::string& name) {
  const auto found = from.find(name);
  if (found == from.end()) return {.note = "the fault was not active"};
  const Active active = std::move(found->second);
  from.erase(found);
  const Evidence evidence = injector_->heal(active.fault.id);
  recorder_.record(event_of_step(active.fault, "healed", active.aim, evidence));
  return evidence;
}

Evidence ScenarioFaults::drop(const std::string& as, const Grudge& grudge) {
  bool both = true;
  for (const auto& [receiver, senders] : grudge) {
    for (const Node& sender : senders) both = both && grudge.contains(sender) && grudge.at(sender).contains(receiver);
  }
  const nemesis::Partition kind{both ? nemesis::PartitionKind::isolate_one : nemesis::PartitionKind::one_way};
  return inject(kind, {.grudge = grudge}, named_, as);
}

Evidence ScenarioFaults::delay(const Delay& delay, const Grudge& links) {
  nemesis::Packets kind{.kind = delay.overtaken ? nemesis::PacketKind::late : nemesis::PacketKind::delay};
  (delay.overtaken ? kind.settings.period : kind.settings.delay) = delay.by;
  kind.settings.jitter = std::chrono::nanoseconds(0);
  return inject(kind, {.links = links}, named_, delay.as);
}

Evidence ScenarioFaults::strike(const std::string& as, const Fault& fault, const nemesis::Nodes& nodes) {
  if (std::holds_alternative<nemesis::CorruptFile>(fault)) damaged_.insert(nodes.begin(), nodes.end());
  return inject(fault, {.nodes = nodes}, named_, as);
}

Evidence ScenarioFaults::heal(const std::string& as) {
  return undo(named_, as);
}

Evidence ScenarioFaults::kill(const Node& node, bool politely) {
  if (down_.contains(node)) return {.note = node + " was already down"};
  const Fault fault = politely ? Fault(nemesis::Stop{only(node)}) : Fault(nemesis::Kill{only(node)});
  const Evidence evidence = inject(fault, {.nodes = {node}}, down_, node);
  if (paused_.contains(node)) undo(paused_, node);  // killing the node has ended its pause
  return evidence;
}

Evidence ScenarioFaults::start(const Node& node) {
  return undo(down_, node);
}

Evidence ScenarioFaults::pause(const Node& node) {
  if (paused_.contains(node)) return {.note = node + " was already paused"};
  return inject(nemesis::Pause{only(node)}, {.nodes = {node}}, paused_, node);
}

Evidence ScenarioFaults::resume(const Node& node) {
  return undo(paused_, node);
}

void ScenarioFaults::members_changed(const Node& changed, const nemesis::Nodes& voters) {
  const nemesis::ScheduledFault fault{.id = ++last_id_, .at = recorder_.now(), .fault = nemesis::Membership{}};
  for (const char* phase : {"injected", "healed"}) {
    recorder_.record(event_of_step(fault, phase, {.nodes = {changed}}, {.effect = true, .voters = voters}));
  }
}

std::vector<std::string> ScenarioFaults::to_heal() const {
  const std::set<std::string> names = names_in(named_);
  return {names.begin(), names.end()};
}

std::set<Node> ScenarioFaults::down() const {
  return names_in(down_);
}

std::set<Node> ScenarioFaults::paused() const {
  return names_in(paused_);
}

Grudge ScenarioFaults::dropped() const {
  Grudge all;
  for (const auto& [name, active] : named_) {
    for (const auto& [receiver, senders] : active.aim.grudge) all[receiver].insert(senders.begin(), senders.end());
  }
  return all;
}

void ScenarioFaults::heal_degradations() {
  heal_if(is_degradation);
}

void ScenarioFaults::heal_drops() {
  heal_if(is_drop);
}

void ScenarioFaults::heal_if(bool (*is_wanted)(const Fault&)) {
  for (const std::string& name : to_heal()) {
    if (is_wanted(named_.at(name).fault.fault)) heal(name);
  }
}

}  // namespace ordeal::harness
