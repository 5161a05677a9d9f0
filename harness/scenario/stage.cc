#include "harness/scenario/stage.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/cluster/reported_status.h"
#include "nemesis/plan/links.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

// No entry for so long means that no more is on its way. It is longer than a leader waits between two heartbeats, with
// which followers learn what is committed.
constexpr auto quiet_for = 250ms;

constexpr std::string_view fields_of_progress[] = {"last_log_index", "commit_index", "applied_index", "state_hash",
                                                   "keys"};

struct Newest {
  WireTime received{}, sent{}, entry{};
};
Newest newest_of(const nemesis::Node& node, const Traffic& traffic) {
  Newest newest;
  for (const auto& [link, seen] : traffic) {
    const auto& [from, to] = link;
    if (to == node) newest.entry = std::max(newest.entry, WireTime(seen.entry));
    if (from == nemesis::clients_name || to == nemesis::clients_name) continue;
    if (to == node) newest.received = std::max(newest.received, WireTime(seen.data));
    if (from == node) newest.sent = std::max(newest.sent, WireTime(seen.data));
  }
  return newest;
}

// What keeps the node from having reached the stage; empty: nothing.
std::string missing_at(const nemesis::Node& node, const AwaitedStage& stage, const Traffic& traffic, WireTime now) {
  const Newest newest = newest_of(node, traffic);
  if (stage.kind == Stage::Kind::written) {
    if (newest.entry <= stage.since)
      return fmt::format("{} received no packet containing one of the scenario's keys", node);
    // A follower answers when it has written the entry. A leader that is alone may send nothing more.
    const bool handled = newest.sent > newest.entry || now - newest.entry > quiet_for;
    return handled ? "" : fmt::format("{} has not responded yet", node);
  }
  if (now - stage.since < quiet_for || now - newest.entry < quiet_for)
    return fmt::format("{} may still be receiving entries", node);
  if (stage.kind == Stage::Kind::settled) return "";
  const bool talks = newest.received > stage.since && newest.sent > stage.since;
  return talks ? "" : fmt::format("{} is not exchanging packets with the other nodes", node);
}

}  // namespace

bool scenarios_may_ask(const Target& target, const std::string& field) {
  return tells(target, field) || (field == "state_hash" && tells(target, "applied_index")) ||
         (field == "role" && target.leader);
}

bool shown_by_wire(const Mentioned& mentioned) {
  return !mentioned.metrics && std::ranges::all_of(mentioned.fields, [](const std::string& field) {
    return std::ranges::find(fields_of_progress, field) != std::end(fields_of_progress);
  });
}

std::optional<Stage> stage_for(const Condition& condition, const Target& target) {
  const Mentioned mentioned = mentioned_in(condition);
  const auto reported = [&](const std::string& field) { return scenarios_may_ask(target, field); };
  if (std::ranges::all_of(mentioned.fields, reported) || !shown_by_wire(mentioned)) return std::nullopt;
  const bool more = condition.relation == Relation::greater;
  if (more && mentioned.fields.contains("last_log_index") && mentioned.asked.size() == 1 &&
      mentioned.notes.size() == 1) {
    return Stage{.kind = Stage::Kind::written, .nodes = mentioned.asked, .since = *mentioned.notes.begin()};
  }
  // That one node has more than another follows from what clients have written there.
  if (more && mentioned.asked.size() > 1) return Stage{.kind = Stage::Kind::settled, .nodes = mentioned.asked};
  return Stage{.kind = Stage::Kind::level, .nodes = mentioned.asked};
}

Observation decide(const AwaitedStage& stage, const Traffic& traffic, WireTime now) {
  for (const nemesis::Node& node : stage.nodes) {
    const std::string missing = missing_at(node, stage, traffic, now);
    if (!missing.empty()) return {.holds = false, .seen = missing};
  }
  return {.holds = true, .seen = "inferred from network traffic"};
}

}  // namespace ordeal::harness
