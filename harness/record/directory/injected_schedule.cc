#include "harness/record/directory/injected_schedule.h"

#include <algorithm>
#include <string>
#include <variant>

#include "harness/record/events/operations.h"
#include "harness/record/events/run_events.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::harness {
namespace {

using checker::Value;
using std::chrono::nanoseconds;

nemesis::Nodes nodes_in(const Value* list) {
  const std::vector<std::string> names = strings_in(list);
  return {names.begin(), names.end()};
}

nemesis::Grudge rows_in(const Value* map) {
  nemesis::Grudge rows;
  const auto* fields = map == nullptr ? nullptr : map->get_if<checker::Map>();
  if (fields == nullptr) return rows;
  for (const checker::Field& row : *fields) rows[row.first] = nodes_in(&row.second);
  return rows;
}

}  // namespace

void InjectedSchedule::observe(const checker::Event& event) {
  if (event.process != checker::nemesis_process) return;
  if (stage_of(event) == stage::load_began) load_began_ = event.time;
  const std::optional<std::int64_t> id = event.value.integer_at("id");
  const Value* phase = event.value.find("phase");
  if (!id || phase == nullptr) return;
  // Older histories only tell when the injection was done, not when it began.
  const nanoseconds began(event.value.integer_at("began_ns").value_or(event.time.count()));
  const nanoseconds since_load = std::max(began - load_began_, nanoseconds(0));
  const auto known = strikes_.find(static_cast<std::uint64_t>(*id));
  if (*phase == Value("healed") && known != strikes_.end()) known->second.healed = since_load;
  if (*phase != Value("injected")) return;
  strikes_[static_cast<std::uint64_t>(*id)] = {.at = since_load,
                                               .aim = {.nodes = nodes_in(event.value.find("nodes")),
                                                       .grudge = rows_in(event.value.find("grudge")),
                                                       .links = rows_in(event.value.find("links"))}};
}

nemesis::Schedule InjectedSchedule::schedule() const {
  nemesis::Schedule struck;
  for (nemesis::ScheduledFault fault : drawn_) {
    const auto found = strikes_.find(fault.id);
    if (found == strikes_.end()) {
      struck.push_back(fault);
      continue;
    }
    const Strike& strike = found->second;
    if (strike.aim.empty()) continue;
    if (!fault.when && !std::holds_alternative<nemesis::Membership>(fault.fault)) {
      const nanoseconds healed = std::max(fault.at + fault.lasting, strike.healed);
      fault.at = std::min(strike.at, healed);
      fault.lasting = healed - fault.at;
      fault.aim = strike.aim;
      fault.aim->draw = fault.draw;
    }
    struck.push_back(fault);
  }
  return nemesis::in_order(std::move(struck));
}

}  // namespace ordeal::harness
