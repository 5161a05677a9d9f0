#include "harness/record/events/inferred_leader.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::harness {

constexpr const char* inferred_leader_observation = "inferred-leader";

std::string to_string(const InferredLeader& leader) {
  if (leader.node.empty()) return "no leader can be inferred";
  return fmt::format("{} is the leader (inferred from {})", leader.node, fmt::join(leader.from, ", "));
}

std::optional<InferredLeader> inferred_leader_of(const checker::Event& event) {
  if (event.process != checker::nemesis_process || event.f != inferred_leader_observation) return std::nullopt;
  InferredLeader leader{.node = event.value.text_at("node")};
  for (const checker::Value& evidence : event.value.field_or<checker::List>("from"))
    leader.from.insert(unquoted(evidence));
  return leader;
}

checker::Event inferred_leader_event(const InferredLeader& leader) {
  return {
      .process = checker::nemesis_process,
      .type = checker::EventType::info,
      .f = inferred_leader_observation,
      .value = checker::Map{{"node", leader.node}, {"from", checker::List(leader.from.begin(), leader.from.end())}}};
}

}  // namespace ordeal::harness
