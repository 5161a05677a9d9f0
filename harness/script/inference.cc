#include "harness/script/inference.h"

#include <algorithm>

#include "harness/config/abilities.h"
#include "harness/script/scenario.h"

namespace ordeal::harness::script {

bool is_inferable(const Mentioned& mentioned) {
  const std::set<std::string> growing{"last_log_index", "commit_index", "applied_index", "state_hash", "keys"};
  return !mentioned.metrics && std::ranges::includes(growing, mentioned.fields);
}

std::optional<PacketPattern> packet_pattern(const Condition& condition, const Target& target) {
  using enum PacketPattern::Kind;
  const Mentioned mentioned = mentioned_in(condition);
  if (missing_for(mentioned, target).empty() || !is_inferable(mentioned)) return std::nullopt;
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

bool needs_packet_capture(const Script& script, const Target& target) {
  const auto is_inferred = [&](const Condition& condition) { return packet_pattern(condition, target).has_value(); };
  return std::ranges::any_of(script.steps, [&](const Step& step) {
    if (const auto* progress = awaited<Progress>(step)) return index_field(progress->kind, target).empty();
    const auto* conditions = awaited<Conditions>(step);
    return conditions != nullptr && std::ranges::any_of(conditions->all, is_inferred);
  });
}

}  // namespace ordeal::harness::script
