// Decides whether the target is to blame for an administrative request that it did not carry out.
//
// The idea: Raft may reject any single request, for example during an election. So ordeal first heals what degrades the
// cluster, and sees it accept a write. Then it repeats the request for the whole bound again. If the request is legal,
// and the target file does not declare that refusal, the target has failed.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "harness/run/executor/executor.h"
#include "nemesis/plan/voting_group.h"

namespace ordeal::harness {
namespace {

constexpr std::string_view refusal_advice =
    "If the system documents this refusal, add it to the request's `refusals` in the target file";

StepFailure failure_of(const script::Action& request) {
  using enum StepFailure;
  constexpr std::array changes{addition_fails, promotion_fails, removal_fails};
  const auto* change = std::get_if<script::ChangeMember>(&request);
  if (change != nullptr) return changes.at(static_cast<std::size_t>(change->kind));
  return std::holds_alternative<script::MoveMember>(request) ? move_fails : transfer_fails;
}

}  // namespace

// Empty: a cluster with a healthy majority must carry it out.
std::string Executor::why_refusable(const script::Action& request) const {
  using enum script::ChangeMember::Kind;
  const nemesis::Roster roster = run_.faults.roster();
  const auto* transfer = std::get_if<script::TransferLeadership>(&request);
  const auto* change = std::get_if<script::ChangeMember>(&request);
  const nemesis::Node subject = node(transfer != nullptr ? transfer->to
                                     : change != nullptr ? change->node
                                                         : std::get<script::MoveMember>(request).node);
  nemesis::Nodes undecided = membership_.undecided(), after = membership_.voters(), healthy = after;
  if (transfer == nullptr) undecided.erase(subject);
  if (!undecided.empty()) return fmt::format("the membership of {} is undecided", *undecided.begin());
  const nemesis::Nodes impaired = membership_.impaired_nodes();
  std::erase_if(healthy, [&](const nemesis::Node& one) { return impaired.contains(one); });

  if (change != nullptr && change->kind == remove) {
    after.erase(subject);
    if (std::ssize(after) < run_.target.nodes.least) return "the removal would leave too few voters";
    if (!run_.target.sizes.empty()) return "the size of the cluster is fixed";
    return nemesis::VotingGroup(after).has_majority_in(healthy) ? "" : "no healthy majority would remain";
  }
  if (impaired.contains(subject)) return subject + " is not healthy";
  if (transfer != nullptr) {
    if (!run_.target.leader) return "the leader was only inferred";
    return after.contains(subject) ? "" : subject + " is not a voter";
  }
  if (change == nullptr) return "";
  if (change->kind == promote) return roster.learners.contains(subject) ? "" : subject + " is not a learner";
  if (!roster.learners.empty()) return "the cluster has a learner already";
  after.insert(subject);
  return std::ssize(after) > run_.target.nodes.most ? "the cluster would be too large" : "";
}

StepOutcome Executor::require_request(const script::Step& step, const std::string& missed) {
  using enum nemesis::Reply::Declared;
  const auto excused = [&](const std::string& why) { return StepOutcome{StepEnd::missed, missed + "; " + why}; };
  const auto why_excused = [&]() -> std::string {
    if (!run_.unheeded) return "the cluster still accepts writes";
    if (run_.unheeded->declared == always ||
        (run_.unheeded->declared == if_quorum_at_risk && membership_.is_quorum_at_risk()))
      return "the target file declares this refusal";
    const std::string why = why_refusable(step.action);
    return why.empty() ? "" : "the target may refuse that, because " + why;
  };
  if (const std::string why = why_excused(); !why.empty()) return excused(why);
  const StepOutcome again = std::visit([this](const auto& action) { return execute(action); }, step.action);
  if (again.end == StepEnd::violated) return again;
  if (again.end != StepEnd::timed_out || run_.must_end())
    return excused("when it was repeated in a cluster that accepted writes: " + again.detail);
  if (const std::string why = why_excused(); !why.empty()) return excused(why);
  if (!service_.accepts_writes()) return excused("the cluster has stopped accepting writes meanwhile");
  return blamed(failure_of(step.action), fmt::format("{}; the request was legal, and the cluster accepted writes. {}",
                                                     again.detail, refusal_advice));
}

// A membership fault is undone after all other faults have healed, with retries for the whole bound.
void Executor::require_restored_membership() const {
  const std::string refusal = run_.faults.roster().refusal;
  if (refusal.empty() || !membership_.impaired_nodes().empty() || run_.must_end() || !service_.accepts_writes()) return;
  run_.environment.recorder.record(step_event(
      {.text = "member: restore",
       .result = StepResult::failed,
       .verdict = checker::Verdict::unavailable,
       .detail = fmt::format("a cluster that accepted writes kept refusing to undo a membership fault: {}. {}", refusal,
                             refusal_advice),
       .failure = StepFailure::membership_change_fails}));
}

}  // namespace ordeal::harness
