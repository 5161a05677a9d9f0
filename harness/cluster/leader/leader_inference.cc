#include "harness/cluster/leader/leader_inference.h"

#include <algorithm>

#include "nemesis/plan/voting_group.h"

namespace ordeal::harness {
namespace {

// Two broadcasts convince. Handshakes and elections consist of requests too, so it takes many more of those.
constexpr int request_points = 1, broadcast_points = 4, convincing_points = 8;
constexpr std::chrono::milliseconds jitter{50};

}  // namespace

void LeaderInference::partition(std::int64_t fault, Links links) {
  partitions_.erase(fault);
  if (!links.empty()) partitions_.emplace(fault, std::move(links));
  unanswered_.clear();
}

void LeaderInference::observe(const PeerPacket& packet) {
  for (const auto& [fault, links] : partitions_) {
    if (std::ranges::count(links, std::pair(packet.to, packet.from)) > 0) return;
  }
  const PacketClass own = classifier_.classify(packet);
  PacketClass& sent = unanswered_[{packet.from, packet.to}];
  sent = std::max(sent, own);
  const PacketClass answered = std::exchange(unanswered_[{packet.to, packet.from}], PacketClass::other);
  if (answered <= own) return;
  sent = PacketClass::other;
  const int points = answered == PacketClass::broadcast ? broadcast_points : request_points;
  for (const Node& node : {packet.from, packet.to}) credit(node, packet.to, points, packet.time);
}

// What one node gains, its rivals lose, so candidates that take turns convince nobody.
void LeaderInference::credit(const Node& node, const Node& leader, int points, Time now) {
  std::map<Node, int>& all = nodes_[node].points;
  const int& total = all[leader];
  for (auto& [rival, sum] : all) sum = std::clamp(sum + (rival == leader ? points : -points), 0, convincing_points);
  if (total == convincing_points) follow(node, leader, "traffic", now);
}

void LeaderInference::follow(const Node& node, const Node& leader, const char* evidence, Time now) {
  if (!is_running(leader)) return;  // redirects and captured packets can be out of date
  NodeState& state = nodes_[node];
  if (std::exchange(state.follows, leader) == leader) {
    // One long interval is more likely an outage than the heartbeat interval.
    state.pace = std::clamp<Time>(now - state.confirmed, state.pace * 7 / 8, 2 * state.pace + jitter);
  } else {
    state.from.clear();
  }
  state.confirmed = std::max(state.confirmed, now);
  state.from.insert(evidence);
}

void LeaderInference::depose(const Node& leader) {
  for (auto& [node, state] : nodes_) {
    if (state.follows == leader) state.follows.clear();
    state.points.erase(leader);
  }
  if (writer_ == leader) writer_.clear();
}

void LeaderInference::rejected(const Node& node, const Node& named, Time now) {
  depose(node);
  rejecters_.insert(node);
  if (named.empty()) return;
  follow(node, named, "redirects", now);
  if (nodes_[named].follows.empty()) follow(named, named, "redirects", now);
}

void LeaderInference::accepted_write(const Node& node, Time now) {
  if (std::exchange(writer_, node) != node) rejecters_.clear();
  if (rejecters_.empty()) return;
  std::vector<Node> all;
  for (const auto& [name, state] : nodes_) all.push_back(name);
  if (rejecters_.size() < nemesis::VotingGroup::of_cluster(all).majority()) return;
  rejecters_.insert(node);
  for (const Node& one : std::exchange(rejecters_, {})) follow(one, node, "writes", now);
}

void LeaderInference::ended(const Node& node) {
  depose(node);
  nodes_[node].running = false;
}

std::optional<InferredLeader> LeaderInference::leader(Time now, Time grace, const std::set<Node>& except) const {
  std::optional<InferredLeader> best;
  std::pair<int, Time> best_support;
  for (const auto& [candidate, own] : nodes_) {
    if (!own.running || except.contains(candidate)) continue;
    if (nodes_.size() == 1) return InferredLeader{candidate, {"cluster size"}};
    if (own.follows != candidate) continue;
    InferredLeader inferred{.node = candidate};
    std::pair<int, Time> support;  // the followers, and their latest evidence
    for (const auto& [node, state] : nodes_) {
      const bool is_overdue = now - state.confirmed > std::max(grace, 2 * state.pace + jitter);
      if (node == candidate || state.follows != candidate || is_overdue) continue;
      support = {support.first + 1, std::max(support.second, state.confirmed)};
      inferred.from.insert(state.from.begin(), state.from.end());
    }
    if (support <= best_support) continue;
    best_support = support;
    best = std::move(inferred);
  }
  return best;
}

}  // namespace ordeal::harness
