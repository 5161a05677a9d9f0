#include "harness/spec/script/inference.h"

#include <algorithm>

#include "harness/spec/plan/event_section.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/capabilities.h"
#include "nemesis/plan/targets.h"

namespace ordeal::harness::script {
namespace {

bool uses_leader(const Mentioned& mentioned, const Target& target) {
  return (mentioned.fields.contains("role") && !reports(target, "role")) ||
         mentioned.nodes.contains(std::string(current_leader_name));
}

bool uses_leader(const nemesis::Trigger& trigger, const Target& target) {
  return std::ranges::any_of(trigger.events, [&](const nemesis::Event& event) {
    return event.kind == nemesis::EventKind::elected || event.kind == nemesis::EventKind::append ||
           event.at == nemesis::Place::leader || event.at == nemesis::Place::follower ||
           uses_leader(mentioned_in(event), target);
  });
}

bool uses_leader(const Inject& inject, const Target& target) {
  if (inject.when && uses_leader(*inject.when, target)) return true;
  if (std::holds_alternative<nemesis::Transfer>(inject.fault)) return true;
  const nemesis::ClusterView leaderless{.nodes = {"n1", "n2", "n3", "n4", "n5"}, .event = "n1"};
  return inject.nodes.empty() && !inject.links && nemesis::aim_of(inject.fault, leaderless, 0).empty();
}

bool uses_leader(const Step& step, const Target& target) {
  if (const auto* inject = std::get_if<Inject>(&step.action)) return uses_leader(*inject, target);
  if (const auto* trigger = awaited<nemesis::Trigger>(step)) return uses_leader(*trigger, target);
  if (const auto* conditions = awaited<Conditions>(step)) return uses_leader(mentioned_in(conditions->all), target);
  if (const auto* check = std::get_if<Assert>(&step.action))
    return uses_leader(mentioned_in(check->conditions), target);
  if (const auto* let = std::get_if<Let>(&step.action)) return uses_leader(mentioned_in(let->value), target);
  return awaited<Leader>(step) != nullptr || std::holds_alternative<TransferLeadership>(step.action);
}

}  // namespace

bool relies_on_inferred_leader(const Script& script, const Target& target) {
  return !target.leader &&
         std::ranges::any_of(script.steps, [&](const Step& step) { return uses_leader(step, target); });
}

bool is_inferable(const Mentioned& mentioned) {
  const std::set<std::string> growing{"last_log_index", "commit_index", "applied_index", "state_hash", "keys"};
  return !mentioned.metrics && std::ranges::includes(growing, mentioned.fields);
}

std::optional<PacketPattern> packet_pattern(const Condition& condition, const Target& target) {
  using enum PacketPattern::Kind;
  const Mentioned mentioned = mentioned_in(condition);
  if (Capabilities(target).can(mentioned) || !is_inferable(mentioned)) return std::nullopt;
  const bool is_greater = condition.relation == Relation::greater;
  // That one node has more than another follows from what clients have written there.
  if (is_greater && mentioned.asked.size() > 1) return PacketPattern{quiet, mentioned.asked};
  if (is_greater && mentioned.fields.contains("last_log_index") && mentioned.notes.size() == 1) {
    return PacketPattern{received, mentioned.asked, *mentioned.notes.begin()};
  }
  return PacketPattern{in_sync, mentioned.asked};
}

std::string index_field(Progress::Kind kind, const Target& target) {
  using enum Progress::Kind;
  if (kind != caught_up && !reports(target, "last_log_index")) return "";  // the request's index is unknown
  if (kind == logged) return "last_log_index";
  Names fields{"applied_index", "commit_index"};  // each is close to the other
  std::erase_if(fields, [&](const std::string& field) { return !reports(target, field); });
  return fields.empty() ? "" : kind == committed ? fields.back() : fields.front();
}

bool awaits_encrypted_entry(const Step& step, const Target& target) {
  // An integer key has no marker, which hides the entry just as encryption does.
  if (!target.peers_encrypted && target.client.templates.keys != KeyFormat::integer) return false;
  if (const auto* progress = awaited<Progress>(step)) {
    return progress->kind == Progress::Kind::logged && index_field(progress->kind, target).empty();
  }
  const auto* conditions = awaited<Conditions>(step);
  return conditions != nullptr && std::ranges::any_of(conditions->all, [&](const Condition& condition) {
           return packet_pattern(condition, target).value_or(PacketPattern()).kind == PacketPattern::Kind::received;
         });
}

bool needs_packet_capture(const Script& script, const Target& target) {
  const auto is_inferred = [&](const Condition& condition) { return packet_pattern(condition, target).has_value(); };
  return std::ranges::any_of(script.steps, [&](const Step& step) {
    if (const auto* progress = awaited<Progress>(step)) return index_field(progress->kind, target).empty();
    const auto* conditions = awaited<Conditions>(step);
    return conditions != nullptr && std::ranges::any_of(conditions->all, is_inferred);
  });
}

}  // namespace ordeal::harness::script
