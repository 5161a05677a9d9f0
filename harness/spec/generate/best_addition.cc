#include "harness/spec/generate/best_addition.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include <fmt/ranges.h>
#include "harness/spec/generate/episodes/strategies.h"
#include "harness/spec/target/client_abilities.h"
#include "nemesis/plan/swarm.h"

namespace ordeal::harness::generate {
namespace {

struct Addition {
  std::string_view line;
  void (*apply)(Target& target);
};

// Each leaves a target that has the key no better than it was.
constexpr Addition additions[]{
    {"status: {path: /status, term: FIELD, commit_index: FIELD, applied_index: FIELD, last_log_index: FIELD, ...}",
     [](Target& target) {
       if (!tests_listed_group(target)) target.status_path = "/status";
     }},
    {R"(transfer: {http: "http://${ip}:PORT/PATH", body: "${member.id}"})",
     [](Target& target) { target.transfer = target.transfer.value_or(ChangeRequest()); }},
    {"members: {list: ..., add: ..., remove: ...}",
     [](Target& target) { target.members = target.members.value_or(MemberRequests()); }},
    {"activities: {snapshot-save: LOGGED TEXT, snapshot-install: LOGGED TEXT}",
     [](Target& target) { target.activities.insert({{snapshot_save_activity, {}}, {snapshot_install_activity, {}}}); }},
    {"knobs: {snapshots: {usual: [], often: [FLAG=100]}}", [](Target& target) { target.knobs["snapshots"]["often"]; }},
    {"peer-port: PORT", [](Target& target) { target.peer_port = 1; }},
    {"metrics: /metrics",
     [](Target& target) {
       if (!tests_listed_group(target)) target.metrics_path = "/metrics";
     }},
    {"disk: {corruptible: [{files: PATTERN, kinds: [bit-flip]}]}",
     [](Target& target) {
       if (target.corruptible.empty()) target.corruptible.emplace_back().kinds = {nemesis::CorruptKind::bit_flip};
     }},
};

std::ptrdiff_t count_tests(const Target& target, const std::vector<script::Scenario>& scenarios) {
  const auto is_supported = [&](const script::Scenario& one) { return compile(one, target).unsupported.empty(); };
  const auto is_offered = [&](const nemesis::FaultSpec& fault) { return Capabilities(target).can(fault); };
  return std::ranges::count_if(scenarios, is_supported) + std::ssize(supported_activities(target)) +
         count_themes(target) + 2 * std::ssize(target.activities) +
         std::ranges::count_if(nemesis::all_faults({.duration = std::chrono::minutes(1), .nodes = 5}), is_offered);
}

}  // namespace

std::string best_addition(const Target& target, const std::vector<script::Scenario>& scenarios) {
  const std::ptrdiff_t before = count_tests(target, scenarios);
  std::ptrdiff_t best = before;
  std::string_view line;
  for (const Addition& addition : additions) {
    Target extended = target;
    addition.apply(extended);
    if (const std::ptrdiff_t count = count_tests(extended, scenarios); count > best) {
      best = count;
      line = addition.line;
    }
  }
  if (line.empty()) return "";
  return fmt::format("target {} supports {} kinds of scenario and fault; this line in its file would add {} more: {}",
                     target.name, before, best - before, line);
}

std::string describe_reach(const Target& target, const std::vector<script::Scenario>& scenarios) {
  std::vector<std::string> reached, unproven, seen{"operations", "exits"}, unseen;
  for (const Activity activity : supported_activities(target)) {
    const char* proof = activity == Activity::snapshot_save       ? snapshot_save_activity
                        : activity == Activity::snapshot_transfer ? snapshot_install_activity
                                                                  : nullptr;
    (proof == nullptr || target.activities.contains(proof) ? reached : unproven).emplace_back(name_of(activity));
  }
  const std::pair<bool, const char*> views[]{
      {!target.log_alarms.empty() || !target.log_alarm_patterns.empty(), "log alarms"},
      {why_not_able(target.client, "read", "local").empty(), "each member's own data"},
      {reports(target, "commit_index"), "commit indexes"},
      {reports(target, "term"), "terms"},
      {reports(target, "state_hash"), "state hashes"},
      {target.raft_events.has_value(), "Raft events"}};
  for (const auto& [is_seen, name] : views) (is_seen ? seen : unseen).emplace_back(name);
  std::string text = fmt::format("A search can interrupt: {}.\n", fmt::join(reached, ", "));
  if (!unproven.empty())
    text += fmt::format("Without `activities`, it cannot know whether it reaches: {}.\n", fmt::join(unproven, ", "));
  text += fmt::format("It checks: {}.\n", fmt::join(seen, ", "));
  if (!unseen.empty()) text += fmt::format("It cannot see: {}.\n", fmt::join(unseen, ", "));
  const std::string hint = best_addition(target, scenarios);
  return hint.empty() ? text : text + "Hint: " + hint + "\n";
}

}  // namespace ordeal::harness::generate
