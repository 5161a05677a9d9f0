#include "harness/spec/generate/best_addition.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "harness/spec/generate/profile.h"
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
     [](Target& target) {
       if (target.roles.empty()) target.members = target.members.value_or(MemberRequests());
     }},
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
         std::ssize(supported_themes(target)) +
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

}  // namespace ordeal::harness::generate
