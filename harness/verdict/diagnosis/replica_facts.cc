#include "harness/verdict/diagnosis/replica_facts.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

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
                  .commit = event.value.field_or<std::int64_t>("commit"),
                  .log_end = event.value.field_or<std::int64_t>("log_end")});
  kept_entries_.observe(event);
  if (kept_entries_.first()) add(Cause::log_conflict, words_of(*kept_entries_.first()));
}

void ReplicaFacts::observe_operation(const checker::Event& event) {
  if (event.type == checker::EventType::invoke) return void(invoked_[event.process] = event.time);
  const auto invoked = invoked_.extract(event.process);
  const bool writes = event.f == "write" || event.f == "append" || event.f == "add";
  if (!invoked || event.type != checker::EventType::ok || !writes) return;
  const auto node = last_.find(event.node);
  if (node == last_.end() || !node->second.leads || !isolations_.throughout(event.node, invoked.mapped(), event.time))
    return;
  add(Cause::early_commit,
      fmt::format("A write sent to {} was acknowledged at {}, while that node was partitioned from every majority.",
                  event.node, moment_text(event.time)));
}

void ReplicaFacts::observe_report(Report report) {
  Report& last = last_[report.node];
  const bool is_first = last.node.empty();
  if (!is_first && last.term < report.term) before_term_[report.node] = last;
  const Report& earlier = before_term_[report.node];
  // The earlier response may have been under way for a while.
  constexpr std::chrono::milliseconds response_time{20};
  if (report.leads && earlier.term > 0 &&
      isolations_.throughout(report.node, earlier.time - response_time, report.time)) {
    add(Cause::vote_counting, fmt::format("{} reported at {} that it leads in term {}, but it had been partitioned "
                                          "from every majority since term {}.",
                                          report.node, moment_text(report.time), report.term, earlier.term));
  }
  const std::int64_t end = std::max(report.log_end, report.commit);
  if (report.leads && report.log_end > 0 && report.term > highest_commit_.term && end < highest_commit_.commit) {
    add(Cause::incomplete_leader,
        fmt::format("{} led in term {} with a log that ended at index {}, but {} had committed index {} in term {}.",
                    report.node, report.term, end, highest_commit_.node, highest_commit_.commit, highest_commit_.term));
  }
  if (!is_first && last.term == report.term && !report.leads && report.log_end > 0 && end < last.commit) {
    add(Cause::log_conflict,
        fmt::format("Within term {}, the log of {} shrank to index {}, although it had committed index {}.",
                    report.term, report.node, end, last.commit));
  }
  const bool keeps_role = !is_first && last.leads == report.leads && (!report.leads || last.term == report.term);
  report.role_since = keeps_role ? last.role_since : report.time;
  report.commit_since = !is_first && last.commit == report.commit ? last.commit_since : report.time;
  if (report.commit > highest_commit_.commit) highest_commit_ = report;
  last = std::move(report);
}

void ReplicaFacts::add(Cause cause, std::string observation) {
  if (std::ranges::count(violations_, cause, &Guess::cause) == 0)
    violations_.push_back({cause, std::move(observation)});
}

std::optional<Guess> ReplicaFacts::outage() const {
  const auto long_ago = now_ - std::chrono::seconds(3);
  std::vector<Report> nodes;
  for (const auto& [node, report] : last_) {
    if (!isolations_.throughout(node, now_, now_)) nodes.push_back(report);
  }
  if (nodes.empty()) return std::nullopt;
  const Report leader = std::ranges::max(nodes, {}, [](const Report& one) { return std::pair(one.leads, one.term); });
  if (!leader.leads)
    return Guess{Cause::stuck_election,
                 fmt::format("At {}, no node that could reach a majority reported that it leads.", moment_text(now_))};
  if (leader.role_since > long_ago || leader.commit == 0) return std::nullopt;
  for (const Report& one : nodes) {
    if (one.time < long_ago || one.term != leader.term || one.commit_since > long_ago || one.commit >= leader.commit)
      continue;
    return Guess{
        Cause::stuck_follower,
        fmt::format("The commit index of {} stayed at {} from {} to {}, while the leader {} reached {}.", one.node,
                    one.commit, moment_text(one.commit_since), moment_text(one.time), leader.node, leader.commit)};
  }
  if (leader.commit_since > long_ago || leader.time < long_ago) return std::nullopt;
  return Guess{Cause::stuck_leader,
               fmt::format("{} led in term {}, and its commit index stayed at {} from {} to {}.", leader.node,
                           leader.term, leader.commit, moment_text(leader.commit_since), moment_text(leader.time))};
}

}  // namespace ordeal::harness
