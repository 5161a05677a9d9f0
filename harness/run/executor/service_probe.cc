// Finds out, after a step has timed out, whether the cluster is unavailable or has merely taken another course.
//
// The idea: ignore what the step waited for, and ask only for what every correct Raft provides. If a majority of the
// voters is running and connected, a write must succeed within the declared bound, and every connected voter must learn
// that it is committed. For example, `await: F.last_log_index == L.last_log_index` times out
//
//   on a system that leaves that index behind an installed snapshot   the write succeeds, F commits it   inconclusive
//   on a system whose follower never finishes the snapshot            the write succeeds, F stays behind  unavailable

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/run/executor/executor.h"
#include "harness/spec/script/inference.h"
#include "harness/spec/script/reserved_keys.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/text/quantities.h"
#include "nemesis/plan/voting_group.h"

namespace ordeal::harness {
namespace {

// Those of the nodes that each of them lists as a member; none if one does not respond.
nemesis::Nodes listed_by_all(const nemesis::Nodes& nodes, nemesis::Control& control) {
  nemesis::Nodes listed = nodes;
  for (const nemesis::Node& asked : nodes) {
    const auto members = control.members(asked, std::chrono::seconds(2));
    if (!members) return {};
    std::erase_if(listed,
                  [&](const auto& node) { return std::ranges::count(*members, node, &nemesis::Member::node) == 0; });
  }
  return listed;
}

}  // namespace

StepOutcome Executor::probe_service(const script::Step& step, const std::string& missed) {
  const auto blame = [&](StepFailure failure, const std::string& why) { return blamed(failure, missed + "; " + why); };
  const auto outcome = [&](StepEnd end, const std::string& why) { return StepOutcome{end, missed + "; " + why}; };
  // No bound is declared for a slow or erratic node. Raft also guarantees no progress under every partial partition, so
  // a partition stays only where the script meant the cluster to serve under it. Around a wrongly inferred
  // leader, it is not the partition that the script meant.
  const bool keeps_partitions = on_course_ && run_.clients.other_quorums().empty() &&
                                !script::relies_on_inferred_leader(run_.script, run_.target) &&
                                (script::awaited<script::Leader>(step) || script::call_in(step));
  const auto heals = [&](const nemesis::Fault& fault) {
    using enum nemesis::Effect;
    const nemesis::Effect effect = nemesis::effect_of(fault);
    return effect == cut_off ? !keeps_partitions : effect != down && effect != frozen;
  };
  const auto unsettled = run_.faults.heal_all(heals);
  if (unsettled) return outcome(StepEnd::missed, *unsettled);
  const Duration timeout = run_.faults.with_tcp_backoff(run_.service_bound);
  const std::string bound = duration_text(timeout);
  nemesis::Grudge dropped;
  for (FaultState& fault : run_.faults.active()) {
    for (auto& [receiver, senders] : fault.aim.grudge) dropped[receiver].merge(senders);
  }

  const nemesis::Nodes possible_voters = membership_.possible_voters();
  const auto majority = [&] {
    const std::vector<checker::Quorum> others = run_.clients.other_quorums();
    if (!others.empty() && (!dropped.empty() || !membership_.are_healthy(others))) return nemesis::Nodes();
    // A gateway may keep sending requests to a learner or a removed member.
    const Role* role = find_role(run_.target, run_.target.group);
    if (role != nullptr && !role->serves && membership_.voters().size() < role->nodes.size()) return nemesis::Nodes();
    // However the undecided changes end, the voters are among these nodes.
    const bool all_are_healthy = !run_.has_active_fault() && run_.faults.damaged().empty() &&
                                 run_.faults.roster().joining.empty() &&
                                 std::ranges::includes(run_.environment.cluster.running(), possible_voters);
    return all_are_healthy ? possible_voters : connected_majority(possible_voters, membership_.failed_nodes(), dropped);
  };
  const std::string no_majority =
      "no majority of the voters is running and connected, so the cluster is not required to serve";
  if (majority().empty()) return outcome(StepEnd::missed, no_majority);
  if (const Observation write = run_.poll(timeout, [&] { return service_.try_write(); }); write.holds != true) {
    if (!write.lacking.empty()) return outcome(StepEnd::missed, write.lacking);
    const nemesis::Nodes still = majority();  // a node may have crashed meanwhile
    if (still.empty()) return outcome(StepEnd::missed, no_majority);
    const std::string although =
        fmt::format("although {} {} running and connected", fmt::join(still, ", "), still.size() == 1 ? "was" : "were");
    StepOutcome stalled = blame(StepFailure::no_writes, fmt::format("no write succeeded within another {}, {} ({})",
                                                                    bound, although, write.seen));
    stalled.outage = fmt::format("no probe write succeeded for {}, {}", bound, although);
    return stalled;
  }

  const std::string serves = "the cluster still accepts writes";
  if (!dropped.empty()) return outcome(StepEnd::missed, serves);
  const nemesis::Nodes healthy = membership_.healthy_voters();
  bool all_caught_up = true;
  for (const MemberProgress& member : service_.await_indexes(healthy, timeout)) {
    all_caught_up &= member.state == MemberProgress::State::converged;
    if (member.state != MemberProgress::State::behind) continue;
    StepOutcome behind = blame(StepFailure::lagging_voter,
                               fmt::format("{}, a running and connected voter, did not catch up within another {}: {}",
                                           member.node, bound, member.detail));
    behind.lagging = member.node;
    return behind;
  }
  // The configuration is part of the log, so voters that have committed the same entries must agree on it.
  if (all_caught_up && script::awaited<script::SameMembers>(step)) {
    nemesis::Nodes level;
    if (!run_.has_active_fault() && run_.faults.damaged().empty()) {
      for (const MemberProgress& member :
           service_.await_indexes(listed_by_all(membership_.voters(), run_.environment.control), timeout)) {
        if (member.state == MemberProgress::State::converged) level.insert(member.node);
      }
    }
    const Observation agreed = run_.poll(run_.service_bound, [&] {
      // A node whose removal was attempted is still a member as long as the others say so.
      nemesis::Nodes among = listed_by_all(level, run_.environment.control);
      among.insert(healthy.begin(), healthy.end());
      return observe(script::SameMembers{{among.begin(), among.end()}});
    });
    if (agreed.holds == false)
      return blame(StepFailure::members_differ, "voters that have committed the same log disagree: " + agreed.seen);
  }
  const bool is_request = std::holds_alternative<script::ChangeMember>(step.action) ||
                          std::holds_alternative<script::TransferLeadership>(step.action) ||
                          std::holds_alternative<script::MoveMember>(step.action);
  return is_request ? require_request(step, missed) : outcome(StepEnd::missed, serves);
}

}  // namespace ordeal::harness
