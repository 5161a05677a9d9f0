#include "harness/verdict/stage_findings.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "checker/pipeline/check_kind.h"
#include "checker/status/affected.h"
#include "harness/record/events/crash_report.h"
#include "harness/record/logs/crash_signature.h"
#include "harness/text/quantities.h"
#include "harness/verdict/diagnosis/fingerprint.h"

namespace ordeal::harness {

using checker::CheckKind;
using checker::Event;
using checker::Finding;
using checker::Verdict;

namespace {

// Was the node ended by the signal that interrupted the run? To end a job or a service, all its processes are
// signalled: the nodes, and the harness, which notices it a little later. A crash is always the node's own.
bool was_signalled(const NodeExit& exit, std::chrono::nanoseconds interrupted) {
  const bool crashed = exit.status.signal() && !exit.status.came_from_outside();
  return !crashed && exit.time >= interrupted - std::chrono::seconds(1);
}

// A minority of crashed followers explains only why those nodes do not serve. No crash explains what the availability
// check finds, since that is an outage of a healthy majority.
std::set<CheckKind> outages_explained_by(const NodeExit& crash, bool was_follower, const RunStages& stages) {
  using enum CheckKind;
  std::set<CheckKind> outages;
  if (!was_follower) outages = {steps};
  // Healing restarts a crashed node, so only a later crash explains why the cluster does not recover.
  const auto own = std::ranges::find(stages.recoveries, crash.node, &NodeRecovery::node);
  if (crash.time < stages.healed && (own == stages.recoveries.end() || !own->ended)) return outages;
  const auto is_down = [&](const NodeRecovery& one) {
    return one.ended || std::ranges::any_of(stages.exits, [&](const NodeExit& exit) {
             return !exit.expected && exit.node == one.node && exit.time >= stages.healed;
           });
  };
  const auto serves_or_is_down = [&](const NodeRecovery& one) {
    return one.after || !one.excused.empty() || is_down(one);
  };
  const bool stops_cluster =
      !was_follower || 2 * std::ranges::count_if(stages.recoveries, is_down) >= std::ssize(stages.recoveries);
  if (stops_cluster) outages.insert(final_write);
  if (stops_cluster || std::ranges::all_of(stages.recoveries, serves_or_is_down))
    outages.insert({liveness, convergence, read_back, operations});
  return outages;
}

Finding finding_of_crash(const NodeExit& exit) {
  const std::string time = duration_text(exit.time);
  std::string sentence = exit.declared_message.empty()
                             ? fmt::format("{} exited unexpectedly after {}: {}", exit.node, time, crash_text(exit))
                             : fmt::format("{} exited after {} with the declared message \"{}\": {}", exit.node, time,
                                           exit.declared_message, crash_text(exit));
  if (exit.was_overdue)
    sentence =
        fmt::format("{} did not shut down within `stops-within`, and was killed {} into the run", exit.node, time);
  else if (crash_report(exit).cause.empty() && !exit.last_lines.empty())
    sentence += fmt::format("; its last line was: {:.200}", exit.last_lines.back());
  Finding finding{check_name(CheckKind::exits), Verdict::unavailable, sentence, {sentence}};
  for (const std::string& line : exit.last_lines) finding.details.push_back("  | " + line);
  return finding;
}

}  // namespace

void RunStages::observe(const Event& event) {
  if (auto run = run_began_of(event)) began = std::move(run);
  if (const auto name = stage_of(event)) {
    if (*name == stage::load_began) load_began = event.time;
    if (*name == stage::load_ended) load_ended = event.time;
    if (*name == stage::failed) failed_early = true;
    if (*name == stage::healed) healed = event.time;
    if (*name == stage::ended) ended = true;
    if (*name == stage::udp_passed) udp_passed = true;
    if (*name == stage::setup_crashed) setup_crashed = true;
    if (*name == stage::interrupted && !interrupted) interrupted = event.time;
    excuse_signalled_nodes();
  }
  if (auto evidence = drivers_of(event)) drivers = std::move(evidence);
  if (const auto strain = strain_of(event); strain && load_began && is_too_much(*strain)) {
    Overload& overload = load_ended ? overload_after_load : overload_under_load;
    ++overload.seconds;
    ++overload_in_step_.seconds;
    overloaded_at.push_back(event.time);
    if (strain->wait >= overload.worst.wait) overload.worst = *strain;
  }
  if (auto recovery = recovery_of(event)) recoveries.push_back(std::move(*recovery));
  if (auto declared = intent_of(event)) intent = std::move(declared);
  if (auto reads = read_back_of(event)) read_back = std::move(reads);
  if (event.f == failed_assertion_event) failed_assertions.insert(event.value.text_at("place"));
  if (auto writes = final_writes_of(event)) final_writes = std::move(writes);
  if (auto member = member_progress_of(event)) members.push_back(std::move(*member));
  if (auto fault = checker::affected_by(event)) {
    affected_nodes_.erase(fault->fault);
    // A stop ends the node's pause and its starvation.
    if (!fault->nodes.empty() && event.f != nemesis::Pause::name && event.f != nemesis::Starve::name)
      affected_nodes_[fault->fault] = std::move(fault->nodes);
  }
  if (auto exit = exit_of(event)) {
    const auto affects_it = [&](const auto& fault) { return std::ranges::count(fault.second, exit->node) > 0; };
    if (exit->was_overdue && std::ranges::any_of(affected_nodes_, affects_it)) hindered_stops.insert(exit->time);
    exits.push_back(std::move(*exit));
    excuse_signalled_nodes();
  }
  if (auto seen = violation_of(event); seen && !seen_online) seen_online = std::move(seen);
  if (auto node = frozen_of(event)) frozen.push_back(std::move(*node));
  if (auto step = step_of(event)) {
    if (step->verdict == Verdict::unavailable)
      outage_was_overloaded = overload_in_step_.explains_failure_in(event.time - step_began_);
    overload_in_step_ = {};
    step_began_ = event.time;
    steps.push_back(std::move(*step));
  }
  if (!first_network_fault && (event.f == nemesis::Partition::name || event.f == nemesis::Packets::name))
    first_network_fault = event.time;
  if (auto files = damaged_files_of(event)) {
    for (const std::string& node : files->nodes) damaged.try_emplace(node, event.time);
    if ((files->majority || files->wiped) && !loss_permitted) loss_permitted = std::move(*files);
  }
}

void RunStages::excuse_signalled_nodes() {
  for (NodeExit& exit : exits) {
    if (exit.expected || !interrupted || !was_signalled(exit, *interrupted)) continue;
    exit.expected = true;
    nodes_signalled = *interrupted - std::chrono::seconds(1);
  }
}

std::optional<Finding> check_completeness(const Plan& plan, const RunStages& stages) {
  if (stages.ended && !stages.interrupted) return std::nullopt;
  if (stages.is_calibration(plan) && !stages.interrupted)
    return Finding{check_name(CheckKind::complete), Verdict::unknown,
                   "this run is a calibration, which ends without checking recovery or reading the keys back"};
  const std::string by = stages.interrupted ? "the run was interrupted by a signal" : "ordeal was killed or crashed";
  std::string when = "before the load began";
  if (!stages.steps.empty()) {
    when = "after " + counted(stages.steps.size(), "step");
  } else if (stages.load_ended && (!stages.interrupted || *stages.interrupted > *stages.load_ended)) {
    when = "after the load";
  } else if (stages.load_began && stages.interrupted) {
    when = fmt::format("after {:.1f} of {:.1f} s of load",
                       std::chrono::duration<double>(*stages.interrupted - *stages.load_began).count(),
                       std::chrono::duration<double>(plan.duration).count());
  } else if (stages.load_began) {
    when = "under load";
  }
  return Finding{.check = check_name(CheckKind::complete),
                 .verdict = Verdict::unknown,
                 .summary = fmt::format("{} {}; only the history up to that point was checked", by, when)};
}

Finding check_liveness(const Plan& plan, const RunStages& stages) {
  Finding finding{.check = check_name(CheckKind::liveness), .verdict = Verdict::valid};
  std::chrono::nanoseconds slowest{0};
  std::vector<std::string> missing, excused;
  for (const NodeRecovery& recovery : stages.recoveries) {
    if (!recovery.excused.empty()) {
      excused.push_back(fmt::format("{} is exempt: {}", recovery.node, recovery.excused));
    } else if (recovery.after) {
      slowest = std::max(slowest, *recovery.after);
    } else if (recovery.ended) {
      missing.push_back(recovery.node +
                        " served no linearizable read after all faults were healed: its process had exited");
    } else {
      missing.push_back(
          fmt::format("{} served no linearizable read within {} after all faults were healed; last error: {}",
                      recovery.node, duration_text(plan.recovery_within), recovery.last_error));
      if (recovery.last_failure > 0) missing.back() += fmt::format(" (event {})", recovery.last_failure);
    }
  }
  const bool asked_some = stages.recoveries.size() < static_cast<std::size_t>(plan.nodes);
  if (!missing.empty() && stages.interrupted && std::ranges::any_of(stages.steps, &ExecutedStep::changes_members)) {
    // After a signal, the executor does not wait for undecided changes, so a node may have been removed.
    finding.verdict = Verdict::unknown;
    finding.summary = "the run was interrupted, and its membership may not have been settled";
    finding.details = missing;
  } else if (!missing.empty()) {
    finding.verdict = Verdict::unavailable;
    finding.summary = missing.front();
    finding.details.assign(missing.begin() + 1, missing.end());
  } else if (!stages.ended) {
    finding.verdict = Verdict::unknown;
    finding.summary = "the run ended before recovery could be checked";
  } else if (asked_some && stages.seen_online && stages.seen_online->ended_load) {
    return checker::skipped_finding(finding.check, "a violation ended the run early");
  } else if (asked_some && std::ranges::count(stages.steps, StepResult::failed, &ExecutedStep::result) > 0) {
    return checker::skipped_finding(finding.check, "a step failed");
  } else {
    const std::size_t served = stages.recoveries.size() - excused.size();
    finding.summary = fmt::format("a linearizable read succeeded through {}{} within {} of healing",
                                  served > 1 ? "each of " : "", counted(served, "node"), duration_text(slowest));
  }
  finding.details.insert(finding.details.end(), excused.begin(), excused.end());
  return finding;
}

std::optional<Finding> check_agreement(const std::optional<SeenViolation>& seen, const RunEvidence& evidence) {
  if (!seen || seen->check.empty() || std::ranges::count(evidence.violations, seen->check, &Violation::check) > 0)
    return std::nullopt;
  const auto same = std::ranges::find(evidence.obligations, seen->check, &Finding::check);
  return Finding{
      .check = check_name(CheckKind::online),
      .verdict = Verdict::unknown,
      .summary = fmt::format("at {}, the online {} check reported a violation that the final check does not "
                             "confirm; one of them is wrong, so the verdicts of this run are unreliable",
                             duration_text(seen->time), seen->check),
      .details = {fmt::format("online check: {}", seen->summary),
                  same == evidence.obligations.end()
                      ? "final check: not run"
                      : fmt::format("final check: {}: {}", checker::to_string(same->verdict), same->summary)},
      .witness = {}};
}

Finding check_steps(const RunStages& stages) {
  Finding finding{.check = check_name(CheckKind::steps), .verdict = Verdict::valid};
  std::size_t skipped = 0;
  for (const ExecutedStep& step : stages.steps) {
    const std::string where = step.line > 0 ? fmt::format("line {}, ", step.line) : "";
    const std::string sentence = step.expected.empty() ? fmt::format("{}{}: {}", where, step.text, step.detail)
                                                       : fmt::format("expected {}, but {} [scenario line {}]",
                                                                     step.expected, step.detail, step.line);
    if (step.result == StepResult::skipped) {
      ++skipped;
      finding.details.push_back("skipped: " + sentence);
    }
    if (step.result != StepResult::failed) continue;
    // The summary names the first of the worst steps.
    if (checker::worse(finding.verdict, step.verdict) == finding.verdict) {
      finding.details.push_back(sentence);
      continue;
    }
    if (!finding.summary.empty()) finding.details.push_back(finding.summary);
    finding.summary = sentence;
    finding.verdict = step.verdict;
  }
  if (const auto first = std::ranges::find(stages.steps, StepResult::skipped, &ExecutedStep::result); skipped > 0) {
    finding.not_checked.push_back(fmt::format(
        "skipped {}{}: {}", first->text, skipped > 1 ? fmt::format(" and {} more", skipped - 1) : "", first->detail));
  }
  if (finding.summary.empty() && !stages.ended) {
    finding.verdict = Verdict::unknown;
    finding.summary = "interrupted after " + counted(stages.steps.size(), "step");
  } else if (finding.summary.empty()) {
    finding.summary = fmt::format("{} passed{}", counted(stages.steps.size() - skipped, "step"),
                                  skipped == 0 ? "" : fmt::format(", {} skipped", skipped));
  }
  return finding;
}

std::vector<Violation> crashes_among(const std::vector<NodeExit>& exits, const RunStages& stages,
                                     const RoleHistory& roles) {
  std::vector<Violation> crashes;
  for (const NodeExit& exit : exits) {
    if (exit.expected && exit.declared_message.empty()) continue;
    bool was_follower = false;  // another node was the last to lead
    for (const RoleSpan& span : roles.spans()) {
      if (span.leads() && span.first <= exit.time) was_follower = span.node != exit.node;
    }
    Violation& crash = crashes.emplace_back(violation_in(finding_of_crash(exit)));
    crash.anomaly = exit.declared_message.empty() ? crash_anomaly(exit) : line_signature(exit.declared_message);
    if (exit.was_overdue) crash.anomaly = "slow-shutdown";
    crash.node = exit.node;
    crash.interval = {exit.time, exit.time};
    crash.time = exit.time;
    crash.lines = crash_report(exit).excerpt;
    if (!exit.declared_message.empty()) crash.lines.push_back(exit.declared_message);
    crash.explains = outages_explained_by(exit, was_follower, stages);
  }
  return crashes;
}

}  // namespace ordeal::harness
