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

template <typename... Kinds>
bool is_one_of(const nemesis::Fault& fault) {
  return (std::holds_alternative<Kinds>(fault) || ...);
}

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
  const auto outcome = [&](StepEnd end, const std::string& why) { return StepOutcome{end, missed + "; " + why}; };
  // No bound is declared for a slow or erratic node. Raft also guarantees no progress under every partial partition, so
  // a partition stays only where the script meant the cluster to serve under it. Around a wrongly inferred
  // leader, it is not the partition that the script meant.
  const bool keeps_partitions = on_course_ && clients_.other_quorums().empty() &&
                                !script::relies_on_inferred_leader(script_, target_) &&
                                (script::awaited<script::Leader>(step) || script::call_in(step));
  const auto heals = [&](const nemesis::Fault& fault) {
    using namespace nemesis;
    return is_one_of<Partition>(fault) ? !keeps_partitions
                                       : !is_one_of<Kill, Stop, Pause, PowerFailure, CorruptFile>(fault);
  };
  const auto unsettled = faults_.heal_all(heals);
  if (unsettled) return outcome(StepEnd::missed, *unsettled);
  const Duration timeout = faults_.with_tcp_backoff(service_bound_);
  const std::string bound = duration_text(timeout);
  nemesis::Grudge dropped;
  for (FaultState& fault : faults_.active()) {
    for (auto& [receiver, senders] : fault.aim.grudge) dropped[receiver].merge(senders);
  }

  nemesis::Nodes possible_voters = voters();
  possible_voters.insert(doubtful_.begin(), doubtful_.end());
  for (const auto& [node, request] : faults_.roster().open_requests) possible_voters.insert(node);
  const auto majority = [&] {
    const std::vector<checker::Quorum> others = clients_.other_quorums();
    if (!others.empty() && (!dropped.empty() || !are_healthy(others))) return nemesis::Nodes();
    // A gateway may keep sending requests to a learner or a removed member.
    const Role* role = find_role(target_, target_.group);
    if (role != nullptr && !role->serves && voters().size() < role->nodes.size()) return nemesis::Nodes();
    // However the undecided changes end, the voters are among these nodes.
    const bool all_are_healthy = !has_active_fault() && faults_.damaged().empty() && faults_.roster().joining.empty() &&
                                 std::ranges::includes(environment_.cluster.running(), possible_voters);
    return all_are_healthy ? possible_voters : connected_majority(possible_voters, failed_nodes(), dropped);
  };
  const std::string no_majority =
      "no majority of the voters is running and connected, so the cluster is not required to serve";
  if (majority().empty()) return outcome(StepEnd::missed, no_majority);
  if (const Observation write = poll(timeout, [&] { return try_write(); }); write.holds != true) {
    if (!write.lacking.empty()) return outcome(StepEnd::missed, write.lacking);
    const nemesis::Nodes still = majority();  // a node may have crashed meanwhile
    if (still.empty()) return outcome(StepEnd::missed, no_majority);
    const std::string although =
        fmt::format("although {} {} running and connected", fmt::join(still, ", "), still.size() == 1 ? "was" : "were");
    StepOutcome stalled = outcome(StepEnd::unavailable, fmt::format("no write succeeded within another {}, {} ({})",
                                                                    bound, although, write.seen));
    stalled.outage = fmt::format("no probe write succeeded for {}, {}", bound, although);
    return stalled;
  }

  const std::string serves = "the cluster still accepts writes";
  if (!dropped.empty()) return outcome(StepEnd::missed, serves);
  const nemesis::Nodes healthy = healthy_voters();
  bool all_caught_up = true;
  for (const MemberProgress& member : await_indexes(healthy, timeout)) {
    all_caught_up &= member.state == MemberProgress::State::converged;
    if (member.state != MemberProgress::State::behind) continue;
    StepOutcome behind = outcome(
        StepEnd::unavailable, fmt::format("{}, a running and connected voter, did not catch up within another {}: {}",
                                          member.node, bound, member.detail));
    behind.lagging = member.node;
    return behind;
  }
  // The configuration is part of the log, so voters that have committed the same entries must agree on it.
  if (all_caught_up && script::awaited<script::SameMembers>(step)) {
    nemesis::Nodes level;
    if (!has_active_fault() && faults_.damaged().empty()) {
      for (const MemberProgress& member : await_indexes(listed_by_all(voters(), environment_.control), timeout)) {
        if (member.state == MemberProgress::State::converged) level.insert(member.node);
      }
    }
    const Observation agreed = poll(service_bound_, [&] {
      // A node whose removal was attempted is still a member as long as the others say so.
      nemesis::Nodes among = listed_by_all(level, environment_.control);
      among.insert(healthy.begin(), healthy.end());
      return observe(script::SameMembers{{among.begin(), among.end()}});
    });
    if (agreed.holds == false)
      return outcome(StepEnd::violated, "voters that have committed the same log disagree: " + agreed.seen);
  }
  const bool is_request = std::holds_alternative<script::ChangeMember>(step.action) ||
                          std::holds_alternative<script::TransferLeadership>(step.action) ||
                          std::holds_alternative<script::MoveMember>(step.action);
  return is_request ? require_request(step, missed) : outcome(StepEnd::missed, serves);
}

bool Executor::can_write_to(const checker::Group& group) const {
  return why_not_able(target_.client, "write", "").empty() &&
         group.keys.contains(group.keys.place(std::string(probe_key)));
}

bool Executor::are_healthy(const std::vector<checker::Quorum>& quorums) const {
  std::vector<nemesis::Node> healthy = environment_.cluster.nodes();
  for (const nemesis::Node& node : failed_nodes()) std::erase(healthy, node);
  return std::ranges::all_of(quorums, [&](const checker::Quorum& quorum) { return quorum.is_met_by(healthy); });
}

nemesis::Nodes Executor::voters() const {
  const nemesis::Roster roster = faults_.roster();
  nemesis::Nodes voters;
  for (const nemesis::Node& node : nemesis::VotingGroup::of_cluster(environment_.cluster.members()).voters()) {
    if (!roster.removed.contains(node) && !roster.learners.contains(node)) voters.insert(node);
  }
  return voters;
}

// The nodes of which no service can be demanded, including those that may have been removed.
nemesis::Nodes Executor::failed_nodes() const {
  nemesis::Nodes failed = impaired_nodes();
  for (nemesis::Nodes more : {doubtful_, attempted_}) failed.merge(more);
  for (const auto& [node, request] : faults_.roster().open_requests) failed.insert(node);
  return failed;
}

nemesis::Nodes Executor::healthy_voters() const {
  nemesis::Nodes healthy = voters();
  for (const nemesis::Node& node : failed_nodes()) healthy.erase(node);
  return healthy;
}

// The voters that the leader lists after a new write, which commits or overwrites every change that was pending. None
// if the cluster does not get that far.
nemesis::Nodes Executor::committed_voters() const {
  nemesis::Nodes voters;
  poll(service_bound_, [&] {
    const auto leader = try_write().holds == false ? std::nullopt : find_leader();
    const auto members = leader ? environment_.control.members(*leader, std::chrono::seconds(2)) : std::nullopt;
    for (const nemesis::Member& member : members.value_or(nemesis::Members())) {
      if (member.voter) voters.insert(member.node);
    }
    return Observation{.holds = members.has_value()};
  });
  return voters;
}

// Holds if a write succeeds at any node.
Observation Executor::try_write(std::int64_t value, const checker::Group* group, std::string_view key) const {
  // The history has no later read of the key, so the writes can stay out of it.
  script::Call call{.at = {},
                    .f = "write",
                    .key = std::string(key),
                    .value = value,
                    .timeout = service_bound_ / 2,
                    .recorded = false};
  const auto is_supported = [&] { return why_not_able(target_.client, call.f, call.read_modes.front()).empty(); };
  if (!is_supported()) call.f = "read", call.value = {};
  if (!is_supported()) return {.lacking = "the client can neither write nor read a key, so service was not probed"};
  return try_at_each_node(call, group, [](const checker::Event& end) { return end.type == checker::EventType::ok; });
}

// The leader is tried alone first, since every entry brings the next snapshot closer, which may free a stuck follower.
Observation Executor::try_at_each_node(const script::Call& call, const checker::Group* group,
                                       const std::function<bool(const checker::Event&)>& accepts) const {
  const auto request = [&](const nemesis::Node& node, Duration timeout) {
    script::Call one = call;
    one.at = node;
    one.timeout = timeout;
    return group != nullptr ? clients_.send_to(*group, one) : send(one);
  };
  const nemesis::Node leader = environment_.cluster.leader().value_or(environment_.cluster.nodes().front());
  if (accepts(request(leader, call.timeout / 5).get())) return {.holds = true};
  std::map<nemesis::Node, std::future<checker::Event>> responses;
  for (const nemesis::Node& node : environment_.cluster.nodes()) responses[node] = request(node, call.timeout);
  Observation observed{.holds = false};
  for (auto& [node, response] : responses) {
    const checker::Event completion = response.get();
    if (accepts(completion)) observed.holds = true;
    observed.seen += fmt::format("{}{}: {}", observed.seen.empty() ? "" : ", ", node, completion.error);
    if (const auto* text = completion.value.get_if<std::string>(); text != nullptr && !completion.error.empty()) {
      observed.seen += fmt::format(" \"{}\"", *text);
    } else if (completion.error.empty()) {
      observed.seen += fmt::format("{:.100}", to_string(completion.value));
    }
  }
  return observed;
}

}  // namespace ordeal::harness
