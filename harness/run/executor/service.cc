#include "harness/run/executor/service.h"

#include <fmt/format.h>

#include "harness/spec/target/client_abilities.h"

namespace ordeal::harness {

bool Service::serves_reads() const {
  const script::Call read{
      .at = {}, .f = "read", .key = std::string(probe_key), .timeout = run_.service_bound / 2, .recorded = false};
  return try_at_each_node(read, nullptr, [](const checker::Event& end) {
           return end.type == checker::EventType::ok;
         }).holds == true;
}

// Holds if a write succeeds at any node.
Observation Service::try_write(std::int64_t value, const checker::Group* group, std::string_view key) const {
  // No client reads the key later, so the write need not be an operation of the history.
  script::Call call{.at = {},
                    .f = "write",
                    .key = std::string(key),
                    .value = value,
                    .timeout = run_.service_bound / 2,
                    .recorded = false};
  const auto is_supported = [&] { return why_not_able(run_.target.client, call.f, call.read_modes.front()).empty(); };
  if (!is_supported()) call.f = "read", call.value = {};
  if (!is_supported()) return {.lacking = "the client can neither write nor read a key, so service was not probed"};
  return try_at_each_node(call, group, [](const checker::Event& end) { return end.type == checker::EventType::ok; });
}

// The leader is tried alone first, since every entry brings the next snapshot closer, which may free a stuck follower.
Observation Service::try_at_each_node(const script::Call& call, const checker::Group* group,
                                      const std::function<bool(const checker::Event&)>& accepts) const {
  const auto request = [&](const nemesis::Node& node, Duration timeout) {
    script::Call one = call;
    one.at = node;
    one.timeout = timeout;
    return group != nullptr ? run_.clients.send_to(*group, one) : run_.clients.send(one);
  };
  const nemesis::Node leader = run_.environment.cluster.leader().value_or(run_.environment.cluster.nodes().front());
  if (accepts(request(leader, call.timeout / 5).get())) return {.holds = true};
  std::map<nemesis::Node, std::future<checker::Event>> responses;
  for (const nemesis::Node& node : run_.environment.cluster.nodes()) responses[node] = request(node, call.timeout);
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

nemesis::Nodes Service::nodes_that_write(const nemesis::Nodes& nodes) const {
  if (!why_not_able(run_.target.client, "write", "linearizable").empty()) return {};
  script::Call call{.at = {}, .f = "write", .key = std::string(probe_key), .value = 1, .recorded = false};
  // A cluster that is too slow for the load's timeout must fail these writes as well.
  call.timeout = std::min(run_.script.settings.timeout.most, run_.service_bound / 2);
  call.bytes = run_.script.settings.value_bytes;
  std::map<nemesis::Node, std::future<checker::Event>> responses;
  for (const nemesis::Node& node : nodes) {
    call.at = node;
    responses[node] = run_.clients.send(call);
  }
  nemesis::Nodes serving;
  for (auto& [node, response] : responses) {
    if (response.get().type == checker::EventType::ok) serving.insert(node);
  }
  return serving;
}

bool Service::can_write_to(const checker::Group& group) const {
  return why_not_able(run_.target.client, "write", "").empty() &&
         group.keys.contains(group.keys.place(std::string(probe_key)));
}

// The voters that the leader lists after a new write, which commits or overwrites every change that was pending. None
// if the cluster does not get that far.
nemesis::Nodes Service::committed_voters() const {
  nemesis::Nodes voters;
  run_.poll(run_.service_bound, [&] {
    const auto leader = try_write().holds == false ? std::nullopt : run_.find_leader();
    const auto members = leader ? run_.environment.control.members(*leader, std::chrono::seconds(2)) : std::nullopt;
    for (const nemesis::Member& member : members.value_or(nemesis::Members())) {
      if (member.voter) voters.insert(member.node);
    }
    return Observation{.holds = members.has_value()};
  });
  return voters;
}

}  // namespace ordeal::harness
