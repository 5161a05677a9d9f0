#include "harness/study/target/check_probes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <thread>

#include "harness/cluster/groups/group_list.h"
#include "harness/cluster/leader/leader_tracker.h"
#include "harness/cluster/nodes/node_description.h"
#include "harness/cluster/probes/reported_status.h"
#include "harness/cluster/probes/target_control.h"
#include "harness/record/redaction/printable.h"
#include "harness/spec/target/capabilities.h"
#include "harness/study/target/cluster_client.h"

namespace ordeal::harness {
namespace {

TargetTestResult undefined_probe(const char* key) {
  return {TestStatus::skipped, key, fmt::format("skipped: the target file does not define `{}`", key)};
}

TracedRequest send_traced(const NodeProbe& probe) {
  return traced_probe(probe.question, ask_and_wait(probe, check_request_timeout));
}

}  // namespace

TracedRequest traced_probe(const ProbeSpec& request, const ProbeResponse& response) {
  if (response.status == 0) return {with_body(request), response.error};
  const bool is_http = request.way == ProbeSpec::Way::http;
  return {with_body(request), is_http ? fmt::format("HTTP {} {}", response.status, response.body) : response.body};
}

TargetTestResult check_leader_probe(const Target& target, NodeProcesses& cluster) {
  using namespace std::chrono_literals;
  const auto timeout = std::max<std::chrono::nanoseconds>(15s, target.elects_within);
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  for (; std::chrono::steady_clock::now() < deadline; std::this_thread::sleep_for(50ms)) {
    if (target.leader) {
      if (const auto leader = cluster.leader()) return {TestStatus::passed, "leader", *leader + " is the leader"};
    } else if (const auto inferred = cluster.observer().leader_tracker()->leader()) {
      return {TestStatus::passed, "leader", to_string(*inferred)};
    }
  }
  if (!target.leader) {
    return {TestStatus::skipped, "leader", "no leader could be inferred; define `leader` so that faults can target it"};
  }
  TargetTestResult result{TestStatus::failed, "leader",
                          fmt::format("no node reported itself as the leader within {:g} s",
                                      std::chrono::duration<double>(timeout).count())};
  for (const nemesis::Node& node : cluster.members()) {
    result.requests.push_back(send_traced(cluster.question(node, target.leader->question)));
  }
  return result;
}

TargetTestResult check_status_probe(const Target& target, NodeProcesses& cluster) {
  if (target.status_path.empty()) return undefined_probe("status");
  const nemesis::Node node = cluster.members().front();
  const NodeProbes probes = cluster.probes_of(node);
  const NodeProbe& probe = probes.requests.at(ProbeKind::status);
  const ProbeResponse response = ask_and_wait(probe, check_request_timeout);
  const boost::json::object status =
      parse_status(probes.reading,
                   probes.listed_group.empty() ? response.body : entry_of_group(response.body, probes.listed_group))
          .value_or(boost::json::object());
  std::vector<std::string> missing;
  std::string declaration;
  for (const char* field : {"role", "term", "commit_index", "applied_index", "last_log_index", "state_hash"}) {
    if (reports(target, field) && !status.contains(field)) missing.emplace_back(field);
    if (status.contains(field)) declaration += fmt::format(", {0}: {0}", field);
  }
  TargetTestResult result{TestStatus::passed, "status",
                          node + " reports " + printable(boost::json::serialize(status), 160)};
  if (status.contains("term") && status.at("term") == 0)
    result.advice.emplace_back("a status with term 0 is ignored; if terms start at 0, report the term plus 1");
  if (missing.empty()) return result;
  result.text = fmt::format("{} does not report {}", node, fmt::join(missing, ", "));
  // `status: PATH` declares no fields, and a server needs only these two.
  if (target.status_reading || !status.contains("role") || !status.contains("term"))
    return {TestStatus::failed, "status", result.text, {traced_probe(probe.question, response)}};
  result.status = TestStatus::skipped;
  result.advice.push_back(fmt::format("so that no step waits for a missing field, set `status: {{path: {}{}}}`",
                                      target.status_path, declaration));
  return result;
}

TargetTestResult check_groups(const Target& target, NodeProcesses& cluster) {
  const auto lacks_leader = [&](const auto& group) {
    const Role* role = find_role(target, group.first);
    return !group.second.leader && (role == nullptr || role->leader);
  };
  auto groups = cluster.groups();
  for (const auto deadline = std::chrono::steady_clock::now() + target.elects_within;
       std::ranges::any_of(groups, lacks_leader); groups = cluster.groups()) {
    if (std::chrono::steady_clock::now() > deadline)
      return {TestStatus::failed, "groups",
              "no node reported its own name as the leader of " + std::ranges::find_if(groups, lacks_leader)->first};
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  std::vector<std::string> texts;
  texts.reserve(groups.size());
  for (const auto& [name, group] : groups)
    texts.push_back(fmt::format("{} on {}{}", name, fmt::join(group.members, " "),
                                group.leader ? ", led by " + *group.leader : ""));
  return {TestStatus::passed, "groups", printable(fmt::to_string(fmt::join(texts, "; ")), 600)};
}

// An action without effect is no failure, because a young cluster may have nothing to compact or split.
TargetTestResult check_action(const Target& target, NodeProcesses& cluster, const std::string& name) {
  const std::string& role = target.actions.at(name).role;
  const nemesis::GroupView group =
      role.empty() ? nemesis::GroupView{cluster.members(), cluster.leader()} : cluster.groups().at(role);
  const nemesis::Node node = group.leader.value_or(group.members.front());
  TargetControl control(target, cluster);
  if (!target.actions.at(name).exits.empty()) return {TestStatus::skipped, "action", name + " would crash a node"};
  const nemesis::PerformedAction action = control.perform(name, node, /*seed=*/0);
  const nemesis::Reply done = control.effect_of(action), undone = control.undo(action);
  if (!undone.accepted)
    return {TestStatus::failed, "action", fmt::format("{} at {} was not undone: {}", name, node, undone.said)};
  return {done.accepted ? TestStatus::passed : TestStatus::skipped, "action",
          fmt::format("{} at {}{}: {}", name, node, done.accepted ? "" : " had no effect", done.said)};
}

TargetTestResult check_member_list(const Target& target, NodeProcesses& cluster) {
  if (!target.members) return undefined_probe("members");
  const nemesis::Node node = cluster.leader().value_or(cluster.members().front());
  const auto failure = [&](const std::string& text) -> TargetTestResult {
    return {TestStatus::failed, "members", text, {send_traced(cluster.question(node, target.members->list.question))}};
  };
  const auto members = TargetControl(target, cluster).members(node, check_request_timeout);
  if (!members) return failure(node + " did not return a member list that matches `members.list`");
  std::vector<std::string> names;
  for (const nemesis::Member& member : *members) {
    names.push_back(fmt::format("{} ({}{})", member.node, member.server, member.voter ? "" : ", learner"));
  }
  if (names.empty()) names.emplace_back("no member that matches a node");
  const std::string text = fmt::format("{} lists {}", node, fmt::join(names, ", "));
  if (members->size() == cluster.members().size()) return {TestStatus::passed, "members", text};
  return failure(
      fmt::format("{}, but the cluster size is {}; see `members.list.node`", text, cluster.members().size()));
}

}  // namespace ordeal::harness
