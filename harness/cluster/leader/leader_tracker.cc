#include "harness/cluster/leader/leader_tracker.h"

#include <algorithm>
#include <stdexcept>
#include <utility>
#include <vector>

#include "checker/status/affected.h"
#include "harness/cluster/probes/leader_claims.h"
#include "nemesis/plan/fault.h"
#include "os/log.h"

namespace ordeal::harness {

LeaderTracker::LeaderTracker(std::function<std::chrono::nanoseconds()> clock) : clock_(std::move(clock)) {}

void LeaderTracker::start(PeerPacketSource packets) {
  thread_ = std::jthread([this, source = std::move(packets)](const std::stop_token& stop) mutable {
    try {
      for (; !stop.stop_requested(); std::this_thread::sleep_for(std::chrono::milliseconds(10))) update(source);
    } catch (const std::exception&) {
      const std::lock_guard lock(mutex_);
      failure_ = std::current_exception();
    }
  });
}

void LeaderTracker::update(PeerPacketSource& source) {
  const std::chrono::nanoseconds now = clock_();
  std::vector<PeerPacket> packets;
  try {
    if (source) packets = source();
  } catch (const std::runtime_error& error) {
    os::log_to_file(os::LogLevel::warning, fmt::format("the leader cannot be inferred from traffic: {}", error.what()));
    source = nullptr;
  }
  std::ranges::stable_sort(packets, {}, &PeerPacket::time);

  std::unique_lock lock(mutex_);
  for (const PeerPacket& packet : packets) inference_.observe(packet);
  updated_ = now;
  const auto current = inference_.leader(now, LeaderClaims::lifetime).value_or(InferredLeader());
  if (current.node.empty()) found_.clear();
  if (!record_ || (current.node == recorded_.node && std::ranges::includes(recorded_.from, current.from))) return;
  recorded_ = current;
  lock.unlock();
  record_(inferred_leader_event(current));
}

void LeaderTracker::record_to(std::function<void(checker::Event)> record) {
  const std::lock_guard lock(mutex_);
  record_ = std::move(record);
}

void LeaderTracker::stop() {
  thread_ = {};
}

std::exception_ptr LeaderTracker::failure() const {
  const std::lock_guard lock(mutex_);
  return failure_;
}

void LeaderTracker::observe(const checker::Event& event) {
  if (event.f != nemesis::Partition::name) return;
  const std::lock_guard lock(mutex_);
  if (const auto affected = checker::affected_by(event)) inference_.partition(affected->fault, affected->links);
}

void LeaderTracker::started(const Node& node) {
  const std::lock_guard lock(mutex_);
  inference_.started(node);
}

void LeaderTracker::ended(const Node& node) {
  const std::lock_guard lock(mutex_);
  inference_.ended(node);
}

void LeaderTracker::rejected(const Node& node, const Node& named) {
  const std::lock_guard lock(mutex_);
  inference_.rejected(node, named, clock_());
}

void LeaderTracker::accepted_write(const Node& node) {
  const std::lock_guard lock(mutex_);
  inference_.accepted_write(node, clock_());
}

std::optional<InferredLeader> LeaderTracker::leader() const {
  const std::lock_guard lock(mutex_);
  return inference_.leader(updated_, LeaderClaims::lifetime);
}

std::optional<LeaderTracker::Node> LeaderTracker::find_leader(const std::set<Node>& except, bool newly_elected) {
  const std::lock_guard lock(mutex_);
  const auto current = inference_.leader(updated_, /*grace=*/{}, except);
  if (!current || (newly_elected && current->node == found_)) return std::nullopt;
  return found_ = current->node;
}

void LeaderTracker::add_role(const Node& node, NodeView& view) const {
  const auto current = leader();
  const std::lock_guard lock(mutex_);
  if (view.silent.empty() && !inference_.is_running(node)) view.silent = "the node is not running";
  if (view.silent.empty()) view.status.try_emplace("role", current && current->node == node ? "leader" : "follower");
}

}  // namespace ordeal::harness
