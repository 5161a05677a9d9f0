#include "checker/status/leader_claim.h"

#include "checker/status/status_check.h"

namespace ordeal::checker {

std::optional<LeaderClaim> leader_claim_of(const Event& event) {
  if (event.process != nemesis_process) return std::nullopt;
  const Value& value = event.value;
  LeaderClaim claim{.node = value.text_at("node"), .term = value.integer_at("term").value_or(0)};
  if (event.f == leader_observation) {
    claim.leads = value.field_or("leads", false);
  } else if (event.f == status_observation) {
    const std::string role = value.text_at("role");
    if (role.empty()) return std::nullopt;
    claim.leads = role == "leader";
  } else {
    return std::nullopt;
  }
  return claim;
}

Event leader_event(const LeaderClaim& claim) {
  return {.process = nemesis_process,
          .type = EventType::info,
          .f = leader_observation,
          .value = Map{{"node", claim.node}, {"leads", claim.leads}, {"term", claim.term}}};
}

}  // namespace ordeal::checker
