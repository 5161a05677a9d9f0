#include "harness/verdict/diagnosis/replica_facts.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "checker/status/leader_claim.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {

void ReplicaFacts::observe(const checker::Event& event) {
  now_ = event.time;
  if (event.process != checker::nemesis_process) return observe_operation(event);
  if (event.f == "exit") last_.erase(event.value.text_at("node"));
  const auto claim = checker::leader_claim_of(event);
  if (!claim) return;
  observe_report({.node = claim->node,
                  .time = event.time,
                  .leads = claim->leads,
                  .term = claim->term,
                  .commit = event.value.field_or<std::int64_t>("commit")});
}

void ReplicaFacts::observe_operation(const checker::Event& event) {
  if (event.type == checker::EventType::invoke) return void(invoked_[event.process] = event.time);
  const auto invoked = invoked_.extract(event.process);
  const bool writes = event.f == "write" || event.f == "append" || event.f == "add";
  if (!invoked || event.type != checker::EventType::ok || !writes || isolated_write_) return;
  const auto node = last_.find(event.node);
  if (node == last_.end() || !node->second.leads || !isolations_.throughout(event.node, invoked.mapped(), event.time))
    return;
  isolated_write_ = SeenCircumstance{
      Circumstance::isolated_write,
      fmt::format("A write sent to {} was acknowledged at {}, while that node was partitioned from every majority.",
                  event.node, moment_text(event.time))};
}

void ReplicaFacts::observe_report(Report report) {
  Report& last = last_[report.node];
  const bool is_first = last.node.empty();
  const bool keeps_role = !is_first && last.leads == report.leads && (!report.leads || last.term == report.term);
  report.role_since = keeps_role ? last.role_since : report.time;
  report.commit_since = !is_first && last.commit == report.commit ? last.commit_since : report.time;
  last = std::move(report);
}

std::optional<SeenCircumstance> ReplicaFacts::outage() const {
  const auto long_ago = now_ - std::chrono::seconds(3);
  std::vector<Report> nodes;
  for (const auto& [node, report] : last_) {
    if (!isolations_.throughout(node, now_, now_)) nodes.push_back(report);
  }
  if (nodes.empty()) return std::nullopt;
  const Report leader = std::ranges::max(nodes, {}, [](const Report& one) { return std::pair(one.leads, one.term); });
  if (!leader.leads)
    return SeenCircumstance{
        Circumstance::no_leader,
        fmt::format("At {}, no node that could reach a majority reported that it leads.", moment_text(now_))};
  if (leader.role_since > long_ago || leader.commit == 0) return std::nullopt;
  // The leader may be waiting for a follower.
  if (std::ranges::any_of(nodes, [&](const Report& one) {
        return one.time >= long_ago && one.term == leader.term && one.commit < leader.commit;
      }))
    return std::nullopt;
  if (leader.commit_since > long_ago || leader.time < long_ago) return std::nullopt;
  return SeenCircumstance{
      Circumstance::stuck_leader,
      fmt::format("{} led in term {}, and its commit index stayed at {} from {} to {}.", leader.node, leader.term,
                  leader.commit, moment_text(leader.commit_since), moment_text(leader.time))};
}

}  // namespace ordeal::harness
