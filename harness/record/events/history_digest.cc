#include "harness/record/events/history_digest.h"

#include <algorithm>
#include <utility>

#include "checker/status/leader_claim.h"
#include "harness/record/events/command_event.h"
#include "harness/record/events/inferred_leader.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::EventType;
using std::chrono::nanoseconds;

constexpr std::size_t max_digest_nodes = 250;

}  // namespace

HistoryDigest::HistoryDigest(checker::HistoryStatistics statistics) : statistics_(std::move(statistics)) {
  for (const Event& event : statistics_.fault_events()) faults_.observe(event);
}

void HistoryDigest::load_began(nanoseconds time) {
  began_ = time;
  ended_.reset();
  under_load_ = {.last_ok = time, .longest = nanoseconds(0)};
}

void HistoryDigest::load_ended(nanoseconds time) {
  if (!ended_) ended_ = time;
}

void HistoryDigest::observe(const Event& event) {
  if (event.process == checker::nemesis_process && event.f == checker::group_observation)
    groups_.push_back({event.time, checker::group_in(event.value)});
  ++events_;
  end_ = std::max(end_, event.time);
  if (!event.node.empty() && nodes_.size() < max_digest_nodes) nodes_.insert(event.node);
  if (event.process == checker::nemesis_process) {
    faults_.observe(event);
    observe_leader(event);
    roles_.observe(event);
    progress_.observe(event);
    observe_failure(event);
    observe_inferred_leader(event);
    snapshots_.observe(event);
  } else {
    observe_client(event);
  }
}

// Ignores a node that still takes itself for the leader after a newer one was elected.
void HistoryDigest::observe_leader(const Event& event) {
  const std::optional<checker::LeaderClaim> claim = checker::leader_claim_of(event);
  if (!claim) return;
  if (!claim->leads) {
    for (Leadership& one : leaders_) {
      if (one.node == claim->node && !one.until) one.until = event.time;
    }
    return;
  }
  if (!leaders_.empty()) {
    const Leadership& last = leaders_.back();
    if (claim->term < last.term) return;
    // Without terms, or in a split brain, the claims of two nodes alternate. That is no series of elections.
    const bool is_known = claim->node == last.node
                              ? claim->term != 0 || roles_.leads_now(last.node)
                              : roles_.leads_now(claim->node) && roles_.leads_now(last.node) &&
                                    roles_.at(claim->node, nanoseconds::max())->term == claim->term;
    if (claim->term == last.term && is_known) return;
  }
  leaders_.push_back({.since = event.time, .node = claim->node, .term = claim->term});
}

void HistoryDigest::observe_inferred_leader(const Event& event) {
  const std::optional<InferredLeader> leader = inferred_leader_of(event);
  if (!leader) return;
  inferred_from_.insert(leader->from.begin(), leader->from.end());
  if (!inferred_leaders_.empty() && !inferred_leaders_.back().until) {
    if (inferred_leaders_.back().node == leader->node) return;
    inferred_leaders_.back().until = event.time;
  }
  if (!leader->node.empty()) inferred_leaders_.push_back({.since = event.time, .node = leader->node, .inferred = true});
}

void HistoryDigest::observe_failure(const Event& event) {
  using checker::CheckKind;
  const checker::Value& value = event.value;
  if (event.f == "stage") {
    if (value.text_at("name") == "load-began") step_began_ = event.time;
    if (value.text_at("name") == "healed") healed_ = event.time;
    if (value.field_or("ended_load", false) && is_under_load(event.time))
      stall_at_violation_ = under_load_.until(event.time);
  } else if (event.f == "step") {
    const nanoseconds began = std::exchange(step_began_, event.time);
    if (value.text_at("verdict") != "invalid" && value.text_at("verdict") != "unavailable") return;
    failures_.insert(
        {CheckKind::steps,
         {{began, "the failing step begins"}, {event.time, "the step fails: " + value.text_at("detail")}}});
  } else if (event.f == "recovery" && !value.field_or("recovered", true) && value.text_at("excused").empty()) {
    failures_.insert(
        {CheckKind::liveness,
         {{healed_, "all faults are healed"}, {event.time, value.text_at("node") + " has not recovered"}}});
  } else if ((event.f == "read-back" || event.f == "final-write") && !value.text_at("failure").empty()) {
    failures_.insert(
        {checker::check_kind(event.f), {{healed_, "all faults are healed"}, {event.time, value.text_at("failure")}}});
  } else if (event.f == "convergence" && value.text_at("state") == "behind") {
    failures_.insert(
        {CheckKind::convergence,
         {{healed_, "all faults are healed"}, {event.time, value.text_at("node") + " has not converged"}}});
  } else if (const auto command = command_of(event)) {
    if (command->state == CommandEvent::State::exited && !command->has_succeeded())
      failures_.try_emplace(CheckKind::commands, 1, FailureMoment{event.time, command->name + " fails"});
  } else if (event.f == "impossible-reply") {
    failures_.try_emplace(CheckKind::replies, 1,
                          FailureMoment{event.time, value.text_at("node") + " sends an impossible response"});
  }
}

std::vector<FailureMoment> HistoryDigest::moments_of(checker::CheckKind check) const {
  return failures_.contains(check) ? failures_.at(check) : std::vector<FailureMoment>();
}

void HistoryDigest::observe_client(const Event& event) {
  const std::optional<nanoseconds> invoked = statistics_.observe(event);
  if (event.type == EventType::invoke && event.f == "write" && event.value.is_nil()) deleting_.insert(event.process);
  if (event.type != EventType::invoke && deleting_.erase(event.process) > 0)
    ++(event.type == EventType::ok ? deletes_.ok : event.type == EventType::fail ? deletes_.fail : deletes_.info);
  if (event.type != EventType::invoke) {
    slicer_.add(event.time, event.type, invoked ? std::optional(event.time - *invoked) : std::nullopt);
  } else if (invoked) {  // the earlier operation of this process never completes
    slicer_.add(*invoked, EventType::info, std::nullopt);
  }
  if (event.type != EventType::ok || !is_under_load(event.time)) return;
  under_load_.ok(event.time);
}

bool HistoryDigest::is_under_load(nanoseconds time) const {
  return began_ && time > *began_ && (!ended_ || time < *ended_);
}

void HistoryDigest::count_into(Results& results) const {
  results.operations.clear();
  for (const auto& [f, counts] : statistics_.outcomes()) results.operations[f] = {counts.ok, counts.fail, counts.info};
  // A delete is a write of nil in the history, but another request, which may never work.
  if (deletes_.ok + deletes_.fail + deletes_.info > 0) {
    OutcomeCounts& writes = results.operations["write"];
    writes = {writes.ok - deletes_.ok, writes.fail - deletes_.fail, writes.info - deletes_.info};
    results.operations["delete"] = deletes_;
  }
  results.errors = {statistics_.errors().begin(), statistics_.errors().end()};
  const checker::Durations& latencies = statistics_.latencies();
  results.latencies = {.p50 = latencies.quantile(0.50), .p99 = latencies.quantile(0.99), .max = latencies.max()};
  results.leader_inferred_from = {inferred_from_.begin(), inferred_from_.end()};
  results.faults.clear();
  for (const FaultSpan& span : faults()) results.faults[span.fault].count(span.effect);
  const nanoseconds ended = ended_.value_or(end_);
  results.longest_stall = began_ && ended > *began_ ? under_load_.until(ended) : statistics_.longest_stall();
  if (stall_at_violation_) results.longest_stall = *stall_at_violation_;
}

TimeSlices HistoryDigest::slices(nanoseconds end, std::size_t most) const {
  TimeSlicer slicer = slicer_;
  for (const nanoseconds time : statistics_.open_invocations()) slicer.add(time, EventType::info, std::nullopt);
  return slicer.slices(end, most);
}

}  // namespace ordeal::harness
