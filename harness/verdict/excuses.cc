#include "harness/verdict/excuses.h"

#include <algorithm>

#include "checker/availability/tcp_backoff.h"
#include "harness/record/redaction/secrets.h"
#include "harness/spec/plan/nemesis_section.h"

namespace ordeal::harness {
namespace {

using checker::CheckKind;
using checker::Verdict;

Excuse excuse_of_outages(std::string reason, std::chrono::nanoseconds from, std::set<CheckKind> checks) {
  return {.reason = std::move(reason),
          .verdict = Verdict::not_exercised,
          .interval = {from},
          .checks = std::move(checks),
          .covers_safety = false};
}

Excuse excuse_of_everything(std::string reason, std::chrono::nanoseconds from, std::string note = "") {
  Excuse excuse{.reason = std::move(reason), .interval = {from}, .note = std::move(note)};
  for (int kind = 0; kind <= static_cast<int>(CheckKind::operations); ++kind)
    excuse.checks.insert(static_cast<CheckKind>(kind));
  excuse.checks.erase(CheckKind::sanitizers);
  return excuse;
}

}  // namespace

std::vector<Excuse> excuses_of(const Plan& plan, const Target& target, const RunStages& stages) {
  using enum CheckKind;
  std::vector<Excuse> excuses;
  // A node that did not get the CPU in time could not serve in time.
  if (const Overload& overload = stages.overload_after_load;
      overload.seconds > 0 && overload.explains_failure_in(plan.recovery_within))
    excuses.push_back(excuse_of_outages(words_of(overload.worst, plan.nodes), *stages.load_ended,
                                        {liveness, read_back, convergence, final_write}));
  if (const Overload& overload = stages.overload_under_load;
      overload.seconds > 0 && stages.load_ended &&
      (stages.outage_was_overloaded || overload.explains_failure_in(*stages.load_ended - *stages.load_began)))
    excuses.push_back(excuse_of_outages(words_of(overload.worst, plan.nodes), *stages.load_began, {steps, operations}));
  // A node may detect the damage with an assertion, or with a message that the target file describes.
  for (const auto& [node, since] : stages.damaged) {
    Excuse excuse{.reason = "a file was corrupted",
                  .verdict = Verdict::valid,
                  .interval = {since},
                  .checks = {assertions},
                  .nodes = {node}};
    excuses.push_back(excuse);
    excuse.checks = {log_alarms};
    for (const std::string& message : target.refusals) excuse.messages.push_back(redacted(message));
    if (!excuse.messages.empty()) excuses.push_back(excuse);
  }
  for (const NodeExit& exit : stages.exits) {
    if (!exit.was_overdue) continue;
    const checker::Interval wait{exit.time - target.stops_within.value_or(exit.time), exit.time};
    const auto overloaded = std::ranges::count_if(stages.overloaded_at, [&](auto time) { return wait.contains(time); });
    const bool was_hindered = stages.hindered_stops.contains(exit.time);
    if (!was_hindered && !Overload{static_cast<int>(overloaded), {}}.explains_failure_in(wait.to - wait.from)) continue;
    excuses.push_back({.reason = was_hindered ? "another fault affected that node" : "the machine was overloaded",
                       .verdict = Verdict::not_exercised,
                       .interval = {exit.time, exit.time},
                       .checks = {exits},
                       .nodes = {exit.node}});
  }
  for (const NodeExit& exit : stages.exits) {
    if (!exit.may_be_removed) continue;
    excuses.push_back(
        {.reason = "a request to remove that node had no response, and a removed server may refuse to start",
         .interval = {exit.time, exit.time},
         .checks = {exits},
         .nodes = {exit.node}});
  }
  if (const auto& loss = stages.loss_permitted) {
    excuses.push_back(excuse_of_everything(loss->majority ? "files were corrupted on a majority of nodes"
                                                          : "a node's data directory was wiped, including its votes",
                                           loss->time, loss->note));
  }
  if (stages.nodes_signalled && !stages.seen_online)
    excuses.push_back(
        excuse_of_everything("the signal that interrupted the run also terminated nodes", *stages.nodes_signalled));
  // Heartbeats that cross a partition can keep a correct cluster waiting for an unreachable node.
  if (stages.udp_passed && stages.first_network_fault) {
    excuses.push_back(
        excuse_of_outages(udp_passes_faults, *stages.first_network_fault,
                          {liveness, availability, convergence, steps, read_back, final_write, step_down}));
  }
  return excuses;
}

DeclaredExits::DeclaredExits(const Target& target, const Plan& plan, std::chrono::nanoseconds grace)
    : target_(target),
      grace_(grace),
      nodes_(node_names(cluster_size(target, plan.nodes) + plan.spares)),
      health_(node_names(plan.nodes)),
      of_peers_(health_) {
  update({});
}

void DeclaredExits::observe(const checker::Event& event) {
  if (target_.exit_messages.empty()) return;
  const auto links = checker::affected_by(event).value_or(checker::Affected()).links;
  if (links.empty() || !std::ranges::all_of(links, checker::is_link_to_clients)) of_peers_.observe(event);
  if (health_.observe(event)) update(event.time);
}

void DeclaredExits::update(std::chrono::nanoseconds now) {
  using enum ExitMessage::Condition;
  const bool has_fault = !health_.problems().empty();
  for (const ExitMessage& declared : target_.exit_messages) {
    for (const std::string& node : nodes_) {
      const bool lacks_quorum = !of_peers_.problems().empty() && !of_peers_.heard_by_majority_since(node);
      const bool holds = declared.when == always || (declared.when == fault && has_fault) ||
                         (declared.when == no_quorum && lacks_quorum);
      const auto open = open_.find({&declared, node});
      if (holds && open == open_.end()) {
        open_[{&declared, node}] = excuses_.size();
        excuses_.push_back({.reason = "the condition of that message held",
                            .verdict = Verdict::valid,
                            .interval = {now},
                            .checks = {CheckKind::exits},
                            .nodes = {node},
                            .messages = {redacted(declared.message)}});
      } else if (!holds && open != open_.end()) {
        checker::Interval& interval = excuses_[open->second].interval;
        interval.to = now + checker::tcp_backoff_after(now - interval.from) + grace_;
        open_.erase(open);
      }
    }
  }
}

}  // namespace ordeal::harness
