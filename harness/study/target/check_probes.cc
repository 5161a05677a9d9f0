#include "harness/study/target/check_probes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <thread>

#include "harness/cluster/leader/leader_tracker.h"
#include "harness/cluster/nodes/node_description.h"
#include "harness/cluster/probes/reported_status.h"
#include "harness/cluster/probes/target_control.h"
#include "harness/record/redaction/printable.h"
#include "harness/spec/target/abilities.h"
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
  for (const nemesis::Node& node : cluster.nodes()) {
    result.requests.push_back(send_traced(cluster.question(node, target.leader->question)));
  }
  return result;
}

TargetTestResult check_status_probe(const Target& target, NodeProcesses& cluster) {
  if (target.status_path.empty()) return undefined_probe("status");
  const nemesis::Node node = cluster.nodes().front();
  const NodeProbes probes = cluster.probes_of(node);
  const NodeProbe& probe = probes.requests.at(ProbeKind::status);
  const ProbeResponse response = ask_and_wait(probe, check_request_timeout);
  const boost::json::object status = parse_status(probes.reading, response.body).value_or(boost::json::object());
  std::vector<std::string> missing;
  for (const char* field : {"role", "term", "commit_index", "applied_index", "last_log_index", "state_hash"}) {
    if (reports(target, field) && !status.contains(field)) missing.emplace_back(field);
  }
  if (missing.empty()) {
    return {TestStatus::passed, "status", node + " reports " + printable(boost::json::serialize(status), 160)};
  }
  return {TestStatus::failed,
          "status",
          fmt::format("{} does not report {}", node, fmt::join(missing, ", ")),
          {traced_probe(probe.question, response)}};
}

TargetTestResult check_member_list(const Target& target, NodeProcesses& cluster) {
  if (!target.members) return undefined_probe("members");
  const nemesis::Node node = cluster.leader().value_or(cluster.nodes().front());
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
  if (members->size() == cluster.nodes().size()) return {TestStatus::passed, "members", text};
  return failure(fmt::format("{}, but the cluster size is {}; see `members.list.node`", text, cluster.nodes().size()));
}

}  // namespace ordeal::harness
