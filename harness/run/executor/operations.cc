#include "harness/run/executor/operations.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checker/status/status_check.h"
#include "harness/record/events/run_events.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

// Healing such a fault needs no cluster. It must also wait, or the survivor would catch up before the quorum is lost.
bool causes_absence(const nemesis::Fault& fault) {
  using enum nemesis::Effect;
  const nemesis::Effect effect = nemesis::effect_of(fault);
  return effect == down || effect == frozen || effect == cut_off;
}

}  // namespace

checker::OperatorAction Operations::begin(std::string kind, std::vector<std::string> nodes) const {
  const checker::OperatorAction action{std::move(kind), static_cast<std::int64_t>(run_.faults.take_id()),
                                       std::move(nodes)};
  run_.environment.recorder.record(to_event(action));
  return action;
}

void Operations::end(checker::OperatorAction action, bool has_succeeded, std::string note) const {
  action.has_ended = true;
  action.has_succeeded = has_succeeded;
  action.note = std::move(note);
  run_.environment.recorder.record(to_event(action));
}

StepOutcome Operations::perform(const script::Backup& step) {
  if (run_.faults.damaged().contains(step.at))
    return {StepEnd::missed, "a fault has corrupted the files of " + step.at};
  const RunContext::Time began = run_.now();
  const checker::OperatorAction action = begin(step.name(), {step.at});
  const nemesis::Reply reply = run_.environment.control.back_up(step.at);
  end(action, reply.accepted, reply.accepted ? "" : reply.said);
  has_backup_ |= reply.accepted;
  return reply.accepted ? passed("saved in " + duration_text(run_.now() - began))
                        : StepOutcome{StepEnd::missed, reply.said};
}

StepOutcome Operations::perform(const script::Rebuild& step, const std::function<void()>& end_requests) {
  const nemesis::Node& survivor = step.survivor;
  if (step.from_backup && !has_backup_) return {StepEnd::missed, "no backup step has succeeded"};
  if (!step.from_backup && (!membership_.voters().contains(survivor) || run_.faults.damaged().contains(survivor) ||
                            membership_.undecided().contains(survivor)))
    return {StepEnd::missed, survivor + " is not known to be a voter with intact files"};

  auditor_.stop();
  run_.faults.heal_all([](const nemesis::Fault& fault) { return !causes_absence(fault); });
  end_requests();
  checker::OperatorAction action =
      begin(step.name(), step.from_backup ? node_names(run_.script.settings.nodes) : std::vector{survivor});
  if (!step.from_backup) auditor_.read_survivor(survivor);
  // Writes that other voters have acknowledged earlier must have reached it before their removal could commit.
  action.was_sole_voter = !step.from_backup && membership_.possible_voters() == nemesis::Nodes{survivor};
  membership_.forget();
  has_lost_cluster_ = true;
  action.stopped_gracefully = run_.environment.control.shut_down(survivor);
  action.backup_has_changed = step.from_backup && run_.environment.control.backup_has_changed();
  run_.faults.heal_active();

  nemesis::Node leader;
  std::string error = start_new_cluster(survivor, leader);
  end(action, error.empty(), error);
  const std::optional<StepOutcome> outcome = error.empty() ? auditor_.read_rebuilt(leader, error) : std::nullopt;
  has_lost_cluster_ = !outcome;
  if (outcome) auditor_.start();
  return outcome.value_or(blamed(step.from_backup ? StepFailure::restore_fails : StepFailure::recover_fails, error));
}

// Returns what has failed; empty: nothing. A server may load a backup only into an empty store, so no write precedes
// that.
std::string Operations::start_new_cluster(const nemesis::Node& survivor, nemesis::Node& leader) {
  const script::Duration bound = run_.script.settings.recovery_within;
  const auto await_service = [&](const std::function<bool()>& serves) {
    return run_.poll(bound,
                     [&] {
                       leader = serves() ? run_.find_leader().value_or(run_.environment.cluster.nodes().front()) : "";
                       return Observation{.holds = !leader.empty()};
                     })
               .holds == true;
  };
  run_.environment.recorder.record(harness_event(checker::cluster_rebuilt, {{"is_complete", false}}));
  if (const nemesis::Reply reply = run_.environment.control.rebuild(survivor); !reply.accepted) return reply.said;
  if (!(survivor.empty() ? run_.target.backup->restore : *run_.target.recover).after_start.empty()) {
    if (!await_service([this] { return service_.serves_reads() && (!run_.target.leader || run_.find_leader()); }))
      return "the new cluster served no read within " + duration_text(bound);
    if (const nemesis::Reply reply = run_.environment.control.finish_rebuild(survivor, leader); !reply.accepted)
      return "an `after-start` request failed: " + reply.said;
  }
  if (!await_service([this] { return service_.accepts_writes(); }))
    return "the new cluster accepted no write within " + duration_text(bound);
  run_.environment.recorder.record(harness_event(checker::cluster_rebuilt, {{"is_complete", true}}));
  membership_.set_voters(run_.all_nodes());
  return "";
}

StepOutcome Operations::perform(const script::MoveMember& step) {
  constexpr std::chrono::seconds request_timeout{2};
  const nemesis::Node &from = step.node, &to = step.to;
  run_.unheeded.reset();
  if (!run_.environment.control.spares().contains(to) && !run_.faults.roster().removed.contains(to))
    return {StepEnd::missed, to + " is a member already"};
  if (membership_.failed_nodes().contains(from))
    return {StepEnd::missed, from + " is not known to be a healthy member"};
  nemesis::Node leader;
  nemesis::Members members;
  const auto listed = [&](const nemesis::Node& member) {
    leader = run_.find_leader().value_or(leader);
    members = leader.empty() ? nemesis::Members()
                             : run_.environment.control.members(leader, request_timeout).value_or(nemesis::Members());
    return nemesis::find_member(members, member) != nullptr;
  };
  if (run_.poll(run_.default_timeout, [&] { return Observation{.holds = listed(from)}; }).holds != true)
    return {StepEnd::missed, "no leader lists " + from};
  nemesis::Member moved = *nemesis::find_member(members, from);
  moved.node = to;

  const nemesis::Nodes before = membership_.voters();
  membership_.set_voters({});
  bool is_in_doubt = false;
  const Observation announced = run_.poll(run_.default_timeout, [&] {
    if (listed(to)) return Observation{.holds = true};
    run_.unheeded = run_.environment.control.announce_move(leader, moved, request_timeout);
    is_in_doubt |= run_.unheeded->in_doubt;
    return Observation{.holds = run_.unheeded->accepted};
  });
  if (announced.holds != true) {
    if (is_in_doubt) membership_.note_indeterminate(from), membership_.note_indeterminate(to);
    if (!is_in_doubt) membership_.set_voters(before);
    return {StepEnd::timed_out, fmt::format("the new address was not accepted within {}: {}",
                                            duration_text(run_.default_timeout), run_.unheeded->said)};
  }

  const checker::OperatorAction action = begin(step.name(), {from, to});
  run_.environment.control.move_server(from, to);
  // A cluster that notices the address by itself may admit the server as a learner first.
  const script::Duration within = run_.default_timeout + run_.target.members->joins_within;
  const Observation arrived = run_.poll(within, [&] {
    return Observation{.holds = listed(to) && nemesis::find_member(members, from) == nullptr &&
                                (nemesis::find_member(members, to)->voter || !moved.voter)};
  });
  const std::string seen = nemesis::describe_members(members);
  membership_.note_moved(from, to);
  end(action, arrived.holds == true, seen);
  if (arrived.holds != true)
    return {.end = run_.has_active_fault() ? StepEnd::missed : StepEnd::unavailable,
            .detail = fmt::format("{} after the move, the leader listed {}", duration_text(within), seen),
            .failure = StepFailure::move_fails};
  membership_.set_voters(membership_.voters());
  if (nemesis::find_member(members, to)->voter != moved.voter && run_.target.members->promote)
    return {.end = StepEnd::violated,
            .detail = "the learner became a voter without a promotion: " + seen,
            .failure = StepFailure::move_promotes_learner};
  return passed(seen);
}

}  // namespace ordeal::harness
