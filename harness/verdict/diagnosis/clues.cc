#include "harness/verdict/diagnosis/clues.h"

#include <algorithm>

#include "checker/status/leader_claim.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::EventType;
using checker::Value;
using std::chrono::nanoseconds;

// What an operation that returned ok left in its register: a read of 7, a write of 7 and a cas to 7 all leave 7.
const Value& left_by(const Event& completion) {
  const auto* change = completion.f == "cas" ? completion.value.get_if<checker::List>() : nullptr;
  return change != nullptr && change->size() == 2 ? change->back() : completion.value;
}

// Whether the answer of a read shows the value: as what a register holds, or among the elements of a list or a set.
bool holds(const Value& read, const Value& value) {
  const auto* elements = read.get_if<checker::List>();
  return read == value || (elements != nullptr && std::ranges::find(*elements, value) != elements->end());
}

// Whether the value was there when this operation took effect.
bool shows(const Event& completion, const Value& value) {
  if (completion.f == "read") return holds(completion.value, value);
  const auto* change = completion.f == "cas" ? completion.value.get_if<checker::List>() : nullptr;
  return change != nullptr && !change->empty() && change->front() == value;
}

void note(Clues::Nodes& nodes, nanoseconds moment, const Event& event, const checker::LeaderClaim& claim) {
  Clues::Around& around = nodes[claim.node];
  const Value *applied = event.value.find("applied"), *end = event.value.find("log_end");
  Clues::Answer answer{.time = event.time, .leads = claim.leads, .term = claim.term};
  if (claim.leads && around.before && around.before->term == claim.term) answer.settled = around.before->settled;
  if (claim.leads && !answer.settled && applied != nullptr && end != nullptr && *applied == *end)
    answer.settled = event.time;
  if (event.time <= moment) {
    around.before = answer;
  } else if (!around.after) {
    around.after = answer;
  }
}

}  // namespace

const Event* newest_change(const checker::Witness& witness) {
  const Event* newest = nullptr;
  for (const Event& event : witness.operations) {
    const bool changed = event.type == EventType::ok && event.f != "read" && event.index < witness.call.index;
    if (changed && !holds(witness.completion.value, left_by(event))) newest = &event;
  }
  return newest;
}

ClueFinder::ClueFinder(const checker::Witness& witness) : witness_(witness), newest_(newest_change(witness)) {}

const std::string& serving_node(const checker::Witness& witness) {
  return witness.completion.node.empty() ? witness.call.node : witness.completion.node;
}

void ClueFinder::observe(const Event& event) {
  if (event.process == checker::nemesis_process) return observe_nemesis(event);
  if (newest_ == nullptr || event.type != EventType::ok || event.key != witness_.call.key) return;
  const bool shown = shows(event, left_by(*newest_));
  if (event.index > witness_.completion.index) {
    // Of a register, another value may be a newer one.
    const bool old = event.value.get_if<checker::List>() != nullptr || event.value == witness_.completion.value;
    if (shown) clues_.shows_later = true;
    if (recovered_ && event.f == "read" && old) answered_old_ = event.node;
    weigh_old_answer();
  }
}

// An old answer proves a loss only if its node has caught up, or does not report how much it has applied.
void ClueFinder::weigh_old_answer() {
  if (!answered_old_ || clues_.shows_later) return;
  const auto applied = applied_.find(*answered_old_);
  if (applied == applied_.end() || applied->second >= committed_) clues_.shows_later = false;
}

void ClueFinder::observe_progress(const Event& event) {
  const auto node = event.value.text_at("node");
  if (event.f == "exit") {
    const bool is_between = event.index > newest_->index && event.index < witness_.call.index;
    clues_.restarted = clues_.restarted || (is_between && node == witness_.completion.node);
    if (applied_.contains(node)) applied_[node] = 0;
  } else if (event.value.find("applied") != nullptr) {
    applied_[node] = event.value.field_or<std::int64_t>("applied");
    if (event.index < newest_->index) committed_ = std::max(committed_, applied_[node]);
    if (node != answered_old_) return;
    weigh_old_answer();
    answered_old_.reset();  // what it applies later says nothing about its answer
  }
}

void ClueFinder::observe_nemesis(const Event& event) {
  recovered_ = recovered_ || event.f == "recovery";
  if (const auto claim = checker::leader_claim_of(event)) {
    note(clues_.at_read, witness_.completion.time, event, *claim);
    if (newest_ != nullptr) note(clues_.at_acknowledgement, newest_->time, event, *claim);
  }
  if (newest_ == nullptr) return;
  if (event.f == "status" || event.f == "exit") observe_progress(event);
}

}  // namespace ordeal::harness
