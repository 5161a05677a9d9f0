// Finds out whether members catch up, from what each of them reports or holds itself.
//
// The idea: a linearizable read at a follower is served by the leader, and so proves nothing. Instead, take the largest
// commit and applied index that any member reports, and wait until all have reached them. Then the audit waits
// until local reads return the right values at all members.
//
// Writes can free a stuck follower, for example by triggering a snapshot. Yet some correct followers need a write:
// their leader sends its commit index only with entries, or their applied index skips no-op entries. So a wait sends a
// single write, and only after the members have had time to catch up without it:
//
//   n1 at 44, n2 at 43    one write    n1 at 45, n2 at 44    n2 has converged
//   n1 at 44, n2 at 0     one write    n1 at 45, n2 at 0     n2 is behind when the bound has passed

#include <fmt/format.h>

#include <algorithm>

#include "harness/run/executor/auditor.h"
#include "harness/run/executor/progress.h"
#include "harness/run/executor/service.h"
#include "harness/spec/target/capabilities.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

using MemberState = MemberProgress::State;
using IndexGoals = std::map<std::string, std::pair<std::int64_t, nemesis::Node>>;  // by field, with who reported it

constexpr std::chrono::seconds quiet_catch_up{1};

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

}  // namespace

std::vector<MemberProgress> Service::await_convergence(Auditor& auditor) const {
  std::vector<MemberProgress> progress = await_group_under_test(auditor);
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

std::vector<MemberProgress> Service::await_group_under_test(Auditor& auditor) const {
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
  if (members.size() == 1) auditor.read_at_the_end(members);
  if (members.size() < 2) return progress;

  const Duration timeout = run_.faults.with_tcp_backoff(run_.script.settings.recovery_within);
  std::vector<MemberProgress> compared = await_indexes(members, timeout);
  const bool is_behind = std::ranges::count(compared, MemberState::behind, &MemberProgress::state) > 0;
  if (!is_behind && !run_.group_was_merged()) {
    const std::vector<MemberProgress> by_values = auditor.read_at_the_end(members);
    for (std::size_t i = 0; i < by_values.size(); ++i) {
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
