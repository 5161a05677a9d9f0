// Finds out whether members catch up, from what each of them reports or holds itself.
//
// The idea: a linearizable read at a follower is served by the leader, and so proves nothing. Instead, take the largest
// commit and applied index that any member reports, and wait until all have reached them. Without a state hash in the
// status, also wait until local reads return the same values at all members.
//
// Writes can free a stuck follower, for example by triggering a snapshot. Yet some correct followers need a write:
// their leader sends its commit index only with entries, or their applied index skips no-op entries. So a wait sends a
// single write, and only after the members have had time to catch up without it:
//
//   n1 at 44, n2 at 43    one write    n1 at 45, n2 at 44    n2 has converged
//   n1 at 44, n2 at 0     one write    n1 at 45, n2 at 0     n2 is behind when the bound has passed

#include <fmt/format.h>

#include <algorithm>

#include "harness/run/executor/progress.h"
#include "harness/run/executor/service.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

using MemberState = MemberProgress::State;
using IndexGoals = std::map<std::string, std::pair<std::int64_t, nemesis::Node>>;  // by field, with who reported it

constexpr std::chrono::seconds quiet_catch_up{1};
constexpr std::int64_t convergence_marker = 2;  // no other probe writes this value

const std::vector<std::string> index_fields{"commit_index", "applied_index"};

void raise_goals(const nemesis::Node& node, const NodeView& view, const std::vector<std::string>& fields,
                 IndexGoals& goals) {
  for (const std::string& field : fields) {
    if (const auto index = reported_index(view, field)) goals[field] = std::max(goals[field], {*index, node});
  }
}

bool is_pending(const MemberProgress& member) {
  return member.state == MemberState::behind || member.state == MemberState::unresponsive;
}

MemberProgress compare_indexes(const nemesis::Node& node, const NodeView& view, const IndexGoals& goals) {
  if (!view.silent.empty()) return {node, MemberState::unresponsive, "its status is unavailable: " + view.silent};
  if (goals.empty()) return {node, MemberState::unobservable, ""};
  for (const auto& [field, goal] : goals) {
    const auto index = reported_index(view, field);
    if (!index && goal.first > 0) return {node, MemberState::unresponsive, "its status has no " + field};
    if (index.value_or(0) >= goal.first) continue;
    return {node, MemberState::behind,
            fmt::format("its {} is {}, but {} had reached {}", field, *index, goal.second, goal.first)};
  }
  return {node, MemberState::converged, "status"};
}

std::string value_and_revision(const Outcome& read) {
  return fmt::format("{:.100}{}", to_string(read.value),
                     read.revision > 0 ? fmt::format(" from revision {}", read.revision) : "");
}

MemberProgress compare_values(const nemesis::Node& node, const nemesis::Node& reference, const LocalReads& reads) {
  const std::vector<Outcome>&own = reads.outcomes.at(node), &expected = reads.outcomes.at(reference);
  for (std::size_t i = 0; i < own.size(); ++i) {
    if (own[i].error == not_leader) return {node, MemberState::unobservable, "it redirects local reads to the leader"};
    if (own[i].type != checker::EventType::ok)
      return {node, MemberState::unresponsive,
              fmt::format("its local read of key {} fails with {}", reads.keys[i], own[i].error)};
    if (i >= expected.size() || expected[i].type != checker::EventType::ok || own[i] == expected[i]) continue;
    return {node, MemberState::behind,
            fmt::format("its local read of key {} returns {}, but that of {} returns {}", reads.keys[i],
                        value_and_revision(own[i]), reference, value_and_revision(expected[i])),
            /*has_other_value=*/true};
  }
  return {node, MemberState::converged,
          fmt::format("local reads of {}{}", reads.is_sample ? "a sample of " : "", counted(own.size(), "key"))};
}

}  // namespace

std::vector<MemberProgress> Service::await_convergence() const {
  std::vector<MemberProgress> progress = await_group_under_test();
  if (run_.group_was_merged())
    progress = {{"the group under test", MemberState::unobservable, "it was merged into another"}};
  std::ranges::move(await_other_groups(), std::back_inserter(progress));
  for (const Role& role : run_.target.roles) {
    const bool replicates = role.votes ? role.nodes.size() > 1 : role.stores && !run_.target.groups;
    if (replicates && role.name != run_.target.group)
      progress.push_back({"role " + role.name, MemberState::unobservable, "it is not the group under test"});
  }
  return progress;
}

// Returns only what has not converged.
std::vector<MemberProgress> Service::await_other_groups() const {
  if (!run_.target.groups) return {};
  const nemesis::Nodes failed = membership_.failed_nodes();
  std::map<std::string, IndexGoals> goals;  // by group
  std::map<std::string, checker::Group> lagging;
  const auto write = [&] {
    return Observation{.holds = std::ranges::all_of(
                           lagging, [&](const auto& one) { return try_write(1, &one.second).holds == true; })};
  };
  return await_members(run_.faults.with_tcp_backoff(run_.script.settings.recovery_within), write, [&] {
    std::vector<MemberProgress> progress;
    std::set<std::string> uncompared;
    lagging.clear();
    for (auto& [group, quorums, views] : run_.clients.listed_groups()) {
      if (group.is_under_test || group.members.size() < 2) continue;
      if (!goals.contains(group.name)) {
        for (const nemesis::Node& node : group.members) raise_goals(node, views[node], index_fields, goals[group.name]);
      }
      for (const nemesis::Node& node : group.members) {
        const MemberProgress member = compare_indexes(node, views[node], goals[group.name]);
        if (member.state == MemberState::behind && !failed.contains(node) && can_write_to(group) &&
            membership_.are_healthy(quorums)) {
          progress.push_back({node, member.state, fmt::format("in group {}, {}", group.name, member.detail)});
          lagging[group.name] = group;
        } else if (member.state != MemberState::converged) {
          uncompared.insert(group.name);
        }
      }
    }
    if (!uncompared.empty())
      progress.push_back({counted(uncompared.size(), "other group"), MemberState::unobservable,
                          "a member has failed or lists no index, or the keys are unknown"});
    return progress;
  });
}

std::vector<MemberProgress> Service::await_group_under_test() const {
  const nemesis::Nodes failed = membership_.failed_nodes();
  nemesis::Nodes members;
  std::vector<MemberProgress> progress;
  for (const nemesis::Node& node : run_.environment.cluster.members()) {
    if (failed.contains(node) || run_.faults.roster().joining.contains(node)) {
      progress.push_back({node, MemberState::unobservable,
                          run_.faults.damaged().contains(node)               ? "a fault corrupted its files"
                          : run_.environment.cluster.processes(node).empty() ? "it is not running"
                                                                             : "its membership is undecided"});
    } else {
      members.insert(node);
    }
  }
  if (members.size() == 1) progress.push_back({*members.begin(), MemberState::converged, ""});
  if (members.size() < 2) return progress;

  const Duration timeout = run_.faults.with_tcp_backoff(run_.script.settings.recovery_within);
  std::vector<MemberProgress> compared = await_indexes(members, timeout);
  const bool is_behind = std::ranges::count(compared, MemberState::behind, &MemberProgress::state) > 0;
  if (!is_behind && why_not_able(run_.target.client, "read", "local").empty() &&
      !reports_state_hash(*members.begin())) {
    const std::vector<MemberProgress> by_values = await_local_reads(members, timeout);
    for (std::size_t i = 0; i < compared.size(); ++i) {
      if (by_values[i].state != MemberState::unobservable || compared[i].state == MemberState::unobservable)
        compared[i] = by_values[i];
    }
  }
  for (MemberProgress& member : compared) {
    if (member.detail.empty())
      member.detail = "the target defines neither `status` with a commit or applied index, nor local reads";
    progress.push_back(member);
  }
  return progress;
}

// The status check compares the hashes.
bool Service::reports_state_hash(const nemesis::Node& node) const {
  if (std::ranges::count(run_.script.settings.checks, "status") == 0) return false;
  const auto status = run_.environment.status.query({node}, /*status=*/true, /*metrics=*/false)[node].status;
  return status.contains("applied_index") && status.contains("state_hash") &&
         std::holds_alternative<std::string>(status.at("state_hash"));
}

std::vector<MemberProgress> Service::await_indexes(const nemesis::Nodes& members, Duration timeout) const {
  std::vector<std::string> fields = index_fields;
  std::erase_if(fields, [this](const std::string& field) { return !reports(run_.target, field); });
  IndexGoals goals;
  nemesis::Nodes responded;  // only a member's first response raises the goals, which must not keep moving
  const auto write = [this] { return try_write(); };
  return await_members(timeout, write, [&] {
    if (run_.group_was_merged())
      return std::vector<MemberProgress>(members.size(), {"", MemberState::unobservable, ""});
    std::map<std::string, NodeView> views;
    if (!fields.empty()) views = run_.environment.status.query(members, /*status=*/true, /*metrics=*/false);
    for (const auto& [node, view] : views) {
      if (view.silent.empty() && responded.insert(node).second) raise_goals(node, view, fields, goals);
    }
    std::vector<MemberProgress> progress;
    for (const nemesis::Node& node : members) progress.push_back(compare_indexes(node, views[node], goals));
    return progress;
  });
}

// The marker shows a member that is behind even if the sample of keys does not.
std::vector<MemberProgress> Service::await_local_reads(const nemesis::Nodes& members, Duration timeout) const {
  const auto write = [this] { return try_write(convergence_marker); };
  write();
  return await_members(timeout, write, [&] {
    const LocalReads reads = run_.clients.read_locally(members);
    // The reference has the marker, and as many members as possible agree with it.
    const auto rank = [&](const auto& one) {
      const auto agrees = [&](const auto& other) { return other.second == one.second; };
      return std::pair(one.second.front().value == checker::Value(convergence_marker),
                       std::ranges::count_if(reads.outcomes, agrees));
    };
    const nemesis::Node& reference = std::ranges::max_element(reads.outcomes, {}, rank)->first;
    std::vector<MemberProgress> progress;
    for (const nemesis::Node& node : members) progress.push_back(compare_values(node, reference, reads));
    return progress;
  });
}

std::vector<MemberProgress> Service::await_members(Duration timeout, const std::function<Observation()>& write,
                                                   const std::function<std::vector<MemberProgress>()>& compare) const {
  const Time began = run_.now();
  Time next_write = began + std::min<Duration>(quiet_catch_up, timeout / 3);
  std::vector<MemberProgress> progress;
  run_.poll(timeout, [&] {
    const bool all_respond = std::ranges::count(progress, MemberState::unresponsive, &MemberProgress::state) == 0;
    if (run_.now() >= next_write && (all_respond || run_.now() - began > timeout / 2))
      next_write = write().holds == true ? Scheduler::never : run_.now() + quiet_catch_up;
    progress = compare();
    return Observation{.holds = std::ranges::none_of(progress, is_pending)};
  });
  return progress;
}

}  // namespace ordeal::harness
