// One syntax for every kind of fault: KIND: {as, its targets, its settings, its timing}. The steps `cut` and `drop` are
// shorthands for a partition, and `delay` for a packet fault.

#include "harness/spec/plan/concrete_fault.h"
#include "harness/spec/plan/event_section.h"
#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/script/syntax.h"

namespace ordeal::harness::script {
namespace {

// Whether `start` or `resume` heals this kind of fault, so that it needs no name: `kill: L`.
bool has_short_form(const nemesis::Fault& fault) {
  return std::holds_alternative<nemesis::Kill>(fault) || std::holds_alternative<nemesis::Stop>(fault) ||
         std::holds_alternative<nemesis::Pause>(fault);
}

// The arguments of constant_delay().
std::pair<Duration, bool> delay_in(const nemesis::Packets& packets) {
  const bool reorder = packets.kind == nemesis::PacketKind::late;
  return {reorder ? packets.settings.period : packets.settings.delay, reorder};
}

void describe_fault_targets(Keys& keys, Inject& inject, std::string_view kind) {
  const bool is_cut = kind == "cut", is_directed = kind == "drop" || kind == "delay";
  const bool may_have_links = kind == nemesis::Partition::name || kind == nemesis::Packets::name;
  const bool both_ways = is_cut || keys.has("between") || keys.has("and"),
             one_way = is_directed || keys.has("from") || keys.has("to");
  const bool is_chosen = keys.has("recorded") || keys.has("target") || keys.has("links");
  keys.reject_map_if(both_ways + one_way + keys.has("nodes") + is_chosen > 1,
                     "specifies the fault's targets twice; use only one of nodes, target, links, from and between");
  Links links = inject.links.value_or(Links{.both_ways = both_ways});
  KeyOptions side{.applies = links.both_ways,
                  .hint = "specify a node, a list of nodes, or clients",
                  .needed = both_ways || one_way,
                  .required = !may_have_links};
  if (is_cut || may_have_links) {
    keys.add("between", links.from, a_name_list(), "One side of the links to affect in both directions", side);
    keys.add("and", links.to, a_name_list(), "Other side of the links to affect in both directions", side);
  }
  side.applies = !links.both_ways;
  if (is_directed || may_have_links) {
    keys.add("from", links.from, a_name_list(), "Senders on the links to affect in one direction", side);
    keys.add("to", links.to, a_name_list(), "Receivers on the links to affect in one direction", side);
  }
  if (!links.from.empty()) inject.links = links;
  if (is_cut || is_directed || may_have_links || kind == nemesis::Membership::name) return;
  const bool has_selector = std::visit([](const auto& fault) { return requires { fault.selector; }; }, inject.fault);
  keys.add("nodes", inject.nodes, a_name_list(),
           "Nodes to inject the fault into, or a target such as `target: leader`; for `transfer`, the new leader",
           {.needed = has_selector && !is_chosen, .shorthand = has_short_form(inject.fault) && !inject.is_stall});
}

}  // namespace

nemesis::Packets constant_delay(Duration by, bool reorder) {
  nemesis::Packets packets{.kind = reorder ? nemesis::PacketKind::late : nemesis::PacketKind::delay};
  (reorder ? packets.settings.period : packets.settings.delay) = by;
  packets.settings.jitter = {};
  return packets;
}

std::string fault_step_kind(const Inject& inject) {
  if (inject.is_stall) return "stall";
  if (inject.links && inject.fault == nemesis::Fault(nemesis::Partition()))
    return inject.links->both_ways ? "cut" : "drop";
  const auto* packets = std::get_if<nemesis::Packets>(&inject.fault);
  const bool is_delay = packets != nullptr && inject.links && !inject.links->both_ways &&
                        *packets == std::apply(constant_delay, delay_in(*packets));
  return is_delay ? "delay" : nemesis::kind_of(inject.fault);
}

void describe_fault(Keys& keys, Inject& inject, std::string_view kind, const Plan& plan) {
  const int nodes = plan.nodes + plan.spares;
  const bool is_shorthand = kind != nemesis::kind_of(inject.fault);
  keys.add(
      "as", inject.name, a_string(),
      "Name for `heal` and `injected`; optional with `duration`, `at` or `when`, and for `kill`, `stop` and `pause`",
      {.hint = "name the fault so that a later step can heal it, or set a duration",
       .needed = !(keys.has("duration") || keys.has("at") || keys.has("when") || has_short_form(inject.fault))});
  describe_fault_targets(keys, inject, kind);
  if (keys.is_bare()) return;
  if (kind == "delay") {
    auto [by, reorder] = delay_in(std::get<nemesis::Packets>(inject.fault));
    keys.add("by", by, a_duration(), "Packet delay, such as 300ms", {.always = true, .required = true});
    keys.add("reorder", reorder, a_yes_or_no(),
             "Delay one connection at a time and reset its sender, so that later messages arrive first");
    inject.fault = constant_delay(by, reorder);
  }
  if (!is_shorthand)
    describe_settings(keys, inject.fault, Notation::step, nodes, inject.links || !inject.nodes.empty());
  keys.add("duration", inject.duration, a_duration(),
           "Heal the fault after this time. The step waits for that, unless it has `as`, `at` or `when`");
  keys.add("at", inject.at, a_time(Notation::step),
           "Schedule the fault for this time after the first step, or for now if that time has passed");
  describe_trigger(keys, inject.when, std::nullopt);
  keys.add("during", inject.during, a_string(),
           "Activity that the fault interrupts, such as `recovery`; only recorded");
  keys.add("seed", inject.seed, a_seed(), "Seed of the fault's random choices");
  if (!is_shorthand) {
    const std::string_view key = kind == "partition" ? "grudge" : kind == "packets" ? "links" : "nodes";
    keys.add("recorded", inject.aim, an_aim(nodes, inject.seed, key),
             "In generated files: what the fault affected in an earlier run");
  }
  if (!keys.is_reading()) return;
  keys.reject_map_if(inject.is_stall && !(inject.when && is_point(inject.when->events.back().kind)),
                     "needs a point to hold; add `when` with file-operation, message or thread");
  keys.reject_map_if(kind == "transfer" && (inject.aim ? inject.aim->nodes.size() : inject.nodes.size()) > 1,
                     "a transfer has one new leader; specify one node");
  const nemesis::FaultSpec entry = nemesis::entry_of({.fault = inject.fault, .when = inject.when}, {});
  if (!inject.aim) validate_fault(keys, entry, {.nodes = plan.nodes, .spares = plan.spares});
  require_sound_leases(keys.map(), plan, entry);
}

}  // namespace ordeal::harness::script
