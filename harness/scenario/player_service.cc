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

#include "harness/config/client_abilities.h"
#include "harness/report/text/quantities.h"
#include "harness/scenario/player.h"

namespace ordeal::harness {
namespace {

// Never read, so that these writes can stay out of the history.
constexpr const char* probe_key = "ordeal-probe";

// Whether the step asks the cluster to serve under the partition that is active.
bool demands_service(const Step& step) {
  const auto* await = std::get_if<Await>(&step.what);
  return await != nullptr ? std::holds_alternative<AwaitLeader>(await->what) : call_in(step) != nullptr;
}

}  // namespace

StepOutcome ScenarioPlayer::after_timeout(const Step& step, const std::string& missed) {
  const auto outcome = [&](StepEnd end, const std::string& why) { return StepOutcome{end, missed + "; " + why}; };
  const std::string bound = duration_text(world_.service_bound);
  // No bound is declared for a slow leader. Raft also guarantees no progress under every partial partition, so a
  // partition stays only where the scenario meant the cluster to serve under it.
  faults_.heal_degradations();
  if (!on_course_ || !demands_service(step)) faults_.heal_drops();

  nemesis::Nodes possible_voters = voters();
  possible_voters.insert(doubtful_.begin(), doubtful_.end());
  const auto majority = [&] { return connected_majority(possible_voters, failed_nodes(), faults_.dropped()); };
  const std::string no_majority =
      "no majority of the voters is running and connected, so the cluster is not required to serve";
  if (majority().empty()) return outcome(StepEnd::missed, no_majority);
  if (const Observation write = poll(world_.service_bound, [&] { return try_write(); }); write.holds != true) {
    const nemesis::Nodes still = majority();  // a node may have crashed meanwhile
    if (still.empty()) return outcome(StepEnd::missed, no_majority);
    return outcome(StepEnd::unavailable,
                   fmt::format("no write succeeded within another {}, although {} were running and connected ({})",
                               bound, fmt::join(still, ", "), write.seen));
  }

  const std::string serves = "the cluster still accepts writes";
  if (!faults_.dropped().empty() || !scenarios_may_ask(world_.target, "commit_index")) {
    return outcome(StepEnd::missed, serves);
  }
  const nemesis::Nodes healthy = healthy_voters();
  const Observation replicated = await_replication(healthy);
  if (replicated.holds == false) {
    return outcome(
        StepEnd::unavailable,
        fmt::format("a running and connected voter did not catch up within another {}: {}", bound, replicated.seen));
  }
  // The configuration is part of the log, so voters that have committed the same entries must agree on it.
  const auto* await = std::get_if<Await>(&step.what);
  if (replicated.holds == true && await != nullptr && std::holds_alternative<AwaitSameMembers>(await->what)) {
    const AwaitSameMembers among{{healthy.begin(), healthy.end()}};
    const Observation agreed = poll(world_.service_bound, [&] { return look_for(among, {}); });
    if (agreed.holds == false) {
      return outcome(StepEnd::violated, "voters that have committed the same log disagree: " + agreed.seen);
    }
  }
  return outcome(StepEnd::missed, serves);
}

nemesis::Nodes ScenarioPlayer::voters() const {
  nemesis::Nodes voters;
  for (const nemesis::Node& node : world_.cluster.nodes()) {
    if (!removed_.contains(node) && !learners_.contains(node)) voters.insert(node);
  }
  return voters;
}

// Those of which no service can be demanded. A node that may have been removed is among them.
nemesis::Nodes ScenarioPlayer::failed_nodes() const {
  nemesis::Nodes failed = faults_.paused();
  for (const nemesis::Nodes& more : {faults_.damaged(), doubtful_, attempted_}) failed.insert(more.begin(), more.end());
  for (const nemesis::Node& node : world_.cluster.nodes()) {
    if (world_.cluster.processes(node).empty()) failed.insert(node);
  }
  return failed;
}

nemesis::Nodes ScenarioPlayer::healthy_voters() const {
  nemesis::Nodes healthy = voters();
  for (const nemesis::Node& node : failed_nodes()) healthy.erase(node);
  return healthy;
}

// Sends one write to every node, since any of them may lead. Holds if one of the writes succeeds.
Observation ScenarioPlayer::try_write() {
  const bool can_write = why_not_able(world_.target.client, "write", "").empty();
  const std::vector<nemesis::Node> all = world_.cluster.nodes();
  const auto name_of = [](const nemesis::Node& node) { return "probe of " + node; };  // scenarios' names have no space
  for (const nemesis::Node& node : all) {
    send(name_of(node), {.by = name_of(node),
                         .at = node,
                         .f = can_write ? "write" : "read",
                         .key = probe_key,
                         .value = can_write ? checker::Value(1) : checker::Value(),
                         .timeout = world_.service_bound / 2,
                         .recorded = false});
  }
  bool succeeded = false;
  Names errors;
  for (const nemesis::Node& node : all) {
    const checker::Event completion = callers_.answer(name_of(node));
    succeeded = succeeded || completion.type == checker::EventType::ok;
    errors.push_back(fmt::format("{}: {}", node, completion.error));
  }
  return {.holds = succeeded, .seen = fmt::format("{}", fmt::join(errors, ", "))};
}

// Waits until each of the nodes has committed what the most advanced one has committed now. Undecided if only nodes
// that report no commit index are left.
Observation ScenarioPlayer::await_replication(const nemesis::Nodes& nodes) {
  std::optional<std::int64_t> goal;
  return poll(world_.service_bound, [&]() -> Observation {
    if (goal) try_write();  // some leaders send their commit index only together with entries
    std::map<nemesis::Node, std::int64_t> committed;
    std::int64_t largest = 0;
    for (const auto& [node, view] : observer_.query(nodes, /*status=*/true, /*metrics=*/false)) {
      const auto field = view.status.find("commit_index");
      const auto* index = field == view.status.end() ? nullptr : std::get_if<std::int64_t>(&field->second);
      if (index != nullptr) largest = std::max(largest, committed[node] = *index);
    }
    if (!goal) goal = largest;
    const auto behind = std::ranges::find_if(committed, [&](const auto& one) { return one.second < *goal; });
    if (behind == committed.end()) return committed.size() == nodes.size() ? Observation{.holds = true} : Observation{};
    return {.holds = false,
            .seen = fmt::format("{} has committed {} of {} entries", behind->first, behind->second, *goal)};
  });
}

}  // namespace ordeal::harness
