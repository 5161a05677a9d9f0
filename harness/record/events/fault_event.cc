#include "harness/record/events/fault_event.h"

#include <cstdint>
#include <string>
#include <utility>

#include "harness/record/events/recorded_losses.h"
#include "harness/record/events/run_events.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {
namespace {

using checker::List;
using checker::Map;
using checker::Value;

List list_of(const nemesis::Nodes& nodes) {
  return List(nodes.begin(), nodes.end());
}

Map by_receiver(const nemesis::Grudge& links) {
  Map rows;
  for (const auto& [node, from] : links) rows.emplace_back(node, list_of(from));
  return rows;
}

Map affects(const nemesis::Fault& fault, bool healed, const nemesis::Aim& aim) {
  const nemesis::Hurts hurt = nemesis::hurts(fault);
  Map affected;
  if (hurt == nemesis::Hurts::nobody) return affected;
  if (healed) {
    if (hurt == nemesis::Hurts::afterwards_too && !aim.nodes.empty())
      affected.emplace_back("doubtful", list_of(aim.nodes));
    return affected;
  }
  if (!aim.nodes.empty()) affected.emplace_back("nodes", list_of(aim.nodes));
  Map links = by_receiver(aim.grudge.empty() ? aim.links : aim.grudge);
  if (!links.empty()) affected.emplace_back("links", std::move(links));
  return affected;
}

}  // namespace

checker::Event fault_event(const nemesis::ScheduledFault& fault, std::string_view phase, const nemesis::Aim& aim,
                           const nemesis::Evidence& evidence, std::optional<std::chrono::nanoseconds> since,
                           const std::string& label) {
  Map value{{"id", static_cast<std::int64_t>(fault.id)},
            {"phase", std::string(phase)},
            {"fault", label.empty() ? nemesis::to_string(fault.fault) : label}};
  if (since) value.emplace_back("began_ns", std::int64_t{since->count()});
  if (!aim.nodes.empty()) value.emplace_back("nodes", list_of(aim.nodes));
  if (!aim.grudge.empty()) value.emplace_back("grudge", by_receiver(aim.grudge));
  if (!aim.links.empty()) value.emplace_back("links", by_receiver(aim.links));
  value.emplace_back("affects", affects(fault.fault, phase == "healed", aim));
  if (const auto& voters = evidence.voters)
    value.emplace_back("voters", voters->empty() ? Value() : Value(list_of(*voters)));
  value.emplace_back("effect", evidence.effect);
  Map counts;
  for (const auto& [name, count] : evidence.counts) counts.emplace_back(name, count);
  value.emplace_back("evidence", std::move(counts));
  if (!evidence.losses.empty()) value.emplace_back("lost", value_of(evidence.losses));
  if (!evidence.note.empty()) value.emplace_back("note", evidence.note);
  return harness_event(nemesis::kind_of(fault.fault), std::move(value));
}

checker::Event voters_event(const nemesis::Nodes& voters) {
  constexpr std::int64_t id = -1;  // faults count from 1, and 0 is an overloaded machine
  return harness_event("voters",
                       {{"id", id}, {"affects", Map()}, {"voters", voters.empty() ? Value() : Value(list_of(voters))}});
}

}  // namespace ordeal::harness
