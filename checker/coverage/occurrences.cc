#include "checker/coverage/occurrences.h"

#include <algorithm>

#include "checker/status/status_check.h"

namespace ordeal::checker {
namespace {

using std::chrono::nanoseconds;

constexpr nanoseconds a_second = std::chrono::seconds(1);

bool written_lately(const std::optional<nanoseconds>& last, nanoseconds time) {
  return last && time - *last <= a_second;
}

}  // namespace

Occurrences::Occurrences(const std::vector<std::string>& voters)
    : health_(voters), voters_(voters.begin(), voters.end()) {}

const std::vector<Occurrence>& Occurrences::observe(const Event& event) {
  occurrences_.clear();
  if (event.process != nemesis_process) {
    client_event(event);
    return occurrences_;
  }
  health_.observe(event);
  if (const auto claim = leader_claim_of(event)) claimed(*claim, event.time);
  if (event.f == status_observation) {
    answered(event);
  } else if (event.f == "exit") {
    node(event.value.text_at("node")).leads = false;
  } else if (const auto fault = affected_by(event)) {
    fault_changed(*fault, event);
  }
  return occurrences_;
}

Occurrences::Node& Occurrences::node(const std::string& name) {
  const auto [found, is_new] = nodes_.try_emplace(name);
  if (is_new) found->second.name = name;
  return found->second;
}

void Occurrences::client_event(const Event& event) {
  const bool read = only_observes(event.f);
  if (event.type == EventType::invoke) {
    reported_.operations = true;
    Node& asked = node(event.node);
    if (read) {
      if (asked.leads && asked.overtaken) add(OccurrenceKind::read_begun, &asked, event.time).of_deposed = true;
      return;
    }
    asked.last_write = last_write_ = event.time;
    if (open_writes_.emplace(event.process, &asked).second) ++asked.open_writes;
    return;
  }
  const auto open = open_writes_.find(event.process);
  if (open == open_writes_.end()) return;
  Node& asked = *open->second;
  --asked.open_writes;
  open_writes_.erase(open);
  if (event.type == EventType::info) add(OccurrenceKind::write_unanswered, &asked, event.time);
}

Occurrence& Occurrences::add(OccurrenceKind what, const Node* node, nanoseconds time) {
  Occurrence& occurrence = occurrences_.emplace_back(Occurrence{.what = what});
  occurrence.written = !open_writes_.empty() || written_lately(last_write_, time);
  if (node == nullptr) return occurrence;
  occurrence.node = node->name;
  occurrence.written_here = node->open_writes > 0 || written_lately(node->last_write, time);
  return occurrence;
}

void Occurrences::claimed(const LeaderClaim& claim, nanoseconds time) {
  reported_.leaders = true;
  Node& said = node(claim.node);
  if (!claim.leads) {
    if (said.leads && !said.overtaken) add(OccurrenceKind::deposed, &said, time);
    said.leads = said.overtaken = false;
    return;
  }
  // In systems without terms, a node that did not claim the leadership before was elected just now.
  const bool is_new =
      leader_ == nullptr || claim.term > leader_->term || (claim.term == 0 && leader_ != &said && !said.leads);
  if (is_new) return elect(said, claim, time);
  if (!said.leads) said.overtaken = leader_ != &said;  // it still claims an older term
  said.leads = true;
}

void Occurrences::elect(Node& node, const LeaderClaim& claim, nanoseconds time) {
  if (leader_ != nullptr && leader_->leads && !leader_->overtaken) {
    add(OccurrenceKind::deposed, leader_, time);
    leader_->overtaken = leader_ != &node;
  }
  // The first leader that is heard of may have led all along.
  const bool led_before = std::exchange(leader_, &node) == nullptr;
  node.leads = true;
  node.overtaken = false;
  node.term = claim.term;
  if (!led_before) add(OccurrenceKind::elected, &node, time);
}

// The commit index that some node had reported a second ago: a healthy node has reached it by now.
std::int64_t Occurrences::reached_a_second_ago(nanoseconds time) {
  while (committed_.size() > 1 && time - committed_[1].first >= a_second) committed_.pop_front();
  return committed_.empty() || time - committed_.front().first < a_second ? 0 : committed_.front().second;
}

void Occurrences::answered(const Event& event) {
  const Value& value = event.value;
  const std::optional<std::int64_t> commit = value.integer_at("commit");
  const Log log{.begin = value.integer_at("log_begin"),
                .end = value.integer_at("log_end"),
                .life = value.integer_at("life").value_or(0),
                .server = value.integer_at("server").value_or(0)};
  if (!commit && !log.end) return;
  reported_.commits = true;
  reported_.log_ends = reported_.log_ends || log.end.has_value();
  reported_.log_begins = reported_.log_begins || (log.begin && log.end);
  Node& node = this->node(value.text_at("node"));
  const std::int64_t reached = reached_a_second_ago(event.time);
  if (commit && (committed_.empty() || *commit > committed_.back().second))
    committed_.emplace_back(event.time, *commit);

  Occurrence& occurrence = add(OccurrenceKind::answered, &node, event.time);
  const std::optional<Log> before = std::exchange(node.log, log);
  const bool same_server = before && before->server == log.server;
  const bool same_life = same_server && before->life == log.life;
  const bool behind = log.end.value_or(commit.value_or(0)) < reached;
  occurrence.restarted_behind = same_server && !same_life && behind;
  occurrence.lost_entries = same_life && before->end && log.end && *log.end < *before->end;
  if (same_server && before->end && log.begin && *log.begin > *before->end) node.by_snapshot = true;
  occurrence.caught_up = node.behind && !behind;
  occurrence.by_snapshot = occurrence.caught_up && node.by_snapshot;
  node.behind = behind;
  if (!behind) node.by_snapshot = false;
}

void Occurrences::fault_changed(const Affected& fault, const Event& event) {
  if (fault.voters && fault.voters->known) {
    const std::set<std::string> now(fault.voters->nodes.begin(), fault.voters->nodes.end());
    if (now != voters_) add(OccurrenceKind::members_changed, nullptr, event.time);
    voters_ = now;
  }
  const bool is_new = !active_.contains(fault.fault);
  if (fault.nodes.empty() && fault.links.empty()) {
    active_.erase(fault.fault);
    return;
  }
  active_.insert_or_assign(fault.fault, fault);
  if (!is_new) return;
  Occurrence& occurrence = add(OccurrenceKind::struck, nullptr, event.time);
  const std::string leader = leader_ == nullptr ? "" : leader_->name;
  occurrence.leader_struck =
      std::ranges::count(fault.nodes, leader) > 0 ||
      std::ranges::any_of(fault.links, [&](const auto& link) { return link.first == leader || link.second == leader; });
  occurrence.majority_left = health_.majority().has_value();
  occurrence.faults_at_once = active_.size();
  occurrence.anybody_left = std::ranges::any_of(voters_, [&](const std::string& voter) {
    return std::ranges::none_of(active_,
                                [&](const auto& one) { return std::ranges::count(one.second.nodes, voter) > 0; });
  });
}

}  // namespace ordeal::checker
