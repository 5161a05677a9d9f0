#include "harness/verdict/check_run.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <span>
#include <stdexcept>
#include <utility>

#include "checker/availability/availability_check.h"
#include "checker/availability/steady_leader_check.h"
#include "checker/coverage/coverage.h"
#include "checker/formats/derived/derived_stream.h"
#include "checker/groups/group_status.h"
#include "checker/pipeline/catalogue.h"
#include "checker/pipeline/check_kind.h"
#include "checker/pipeline/eras.h"
#include "checker/pipeline/other_keys.h"
#include "harness/record/directory/test_files.h"
#include "harness/record/history/history_source.h"
#include "harness/record/logs/crash_lines.h"
#include "harness/record/logs/repeated_line.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/verdict/check_of_load.h"
#include "harness/verdict/describe_decision.h"
#include "harness/verdict/diagnosis/failing_group.h"
#include "harness/verdict/diagnosis/failure_title.h"
#include "harness/verdict/diagnosis/find_suspects.h"
#include "harness/verdict/diagnosis/fingerprint.h"
#include "harness/verdict/diagnosis/own_lines.h"
#include "harness/verdict/driver_history.h"
#include "harness/verdict/excuses.h"
#include "harness/verdict/exercise_check.h"
#include "harness/verdict/failure_evidence.h"
#include "harness/verdict/growth_check.h"
#include "harness/verdict/log_finding.h"
#include "harness/verdict/obligations.h"
#include "harness/verdict/outside_files.h"
#include "harness/verdict/raft_finding.h"
#include "harness/verdict/register_anomalies.h"
#include "harness/verdict/resources/machine.h"
#include "harness/verdict/run_checks.h"
#include "harness/verdict/run_coverage.h"
#include "harness/verdict/sanitizer_finding.h"
#include "harness/verdict/sdk_finding.h"
#include "harness/verdict/step_down_check.h"
#include "nemesis/plan/voting_group.h"

namespace ordeal::harness {
namespace {

using checker::CheckKind;
using checker::Event;
using checker::Finding;
using checker::Verdict;

// How long a healed cluster may need until it is stable. Slow systems, which have a longer bound, get more time.
std::chrono::nanoseconds settled_within(const Plan& plan) {
  return std::max<std::chrono::nanoseconds>(plan.availability_within / 3, std::chrono::seconds(2));
}

// Without PreVote it is by design that healthy leaders are deposed. So unless the plan asks for this check, the result
// is reported but does not affect the verdict.
std::optional<Finding> judge_steady_leader(bool asked, const checker::SteadyLeaderCheck& check) {
  if (!asked && !check.deposes_again_and_again()) return std::nullopt;
  Finding finding = check.finding();
  if (asked) return finding;
  finding.verdict = Verdict::valid;
  finding.summary +=
      "; this is expected without PreVote, and fails the run only if the plan enables the steady-leader check";
  return finding;
}

void tell_stages(const RunStages& stages, const HistoryDigest& digest, Results& results) {
  if (stages.began) {
    results.seed = stages.began->seed;
    results.started = stages.began->started;
    results.repeat_command = stages.began->command;
    results.build = stages.began->build;
    results.zero_unix = stages.began->zero_unix;
    results.firewall = stages.began->firewall;
    results.missing = stages.began->missing;
  }
  results.ended = digest.end();
  results.load_began = stages.load_began.value_or(std::chrono::nanoseconds(0));
  results.load_ended = stages.load_ended.value_or(results.ended);     // the load was cut short
  if (stages.setup_crashed) results.load_began = results.load_ended;  // there was none
  results.seen_online = stages.seen_online;
  results.frozen = stages.frozen;
  for (const ExecutedStep& step : stages.steps)
    results.last_step_line = std::max(results.last_step_line, static_cast<std::uint64_t>(step.line));
  results.overloaded = std::chrono::seconds(stages.overload_under_load.seconds);
}

// Reads the history once for all checks, collects their evidence in the order of the report, and has it decided.
class FinalCheck {
 public:
  // With a `cutoff`, it checks the run as if the harness had been killed at that time.
  explicit FinalCheck(const RunCheckInput& input, std::optional<std::chrono::nanoseconds> cutoff = std::nullopt)
      : input_(input),
        cutoff_(cutoff),
        plan_(input.plan),
        history_(input.folder.history()),
        availability_({.name = check_name(CheckKind::availability), .event_check = [this] { return availability(); }}),
        steady_leader_(checker::SteadyLeaderOptions{.nodes = group_.voters(), .settled = settled_within(plan_)}),
        coverage_(group_.voters()) {
    for (auto& spec :
         history_checks(plan_.checks, promised_in(plan_, input.target), audit_options(plan_, input.target)))
      checks_.emplace_back(spec);
  }

  CheckedRun run() && {
    collect_evidence();
    compare_with_online_check();
    if (const auto reports = input_.target.checks_sanitizers ? read_sanitizer_reports(input_.folder.path())
                                                             : std::vector<SanitizerReport>();
        !reports.empty())
      add(Finding{check_name(CheckKind::sanitizers)}, sanitizer_violations(reports));
    // The load of a calibration ends among its faults, and that of its replay long after them.
    for (Violation& one : stages_.is_calibration(plan_) ? std::span(evidence_.violations) : std::span<Violation>())
      one.time = one.time.value_or(out_.results.ended + std::chrono::seconds(3));
    std::vector<Excuse> excuses = excuses_of(plan_, input_.target, stages_);
    add_violations_before(excuses);
    excuses.insert(excuses.end(), declared_exits_.excuses().begin(), declared_exits_.excuses().end());
    const Decision decision = decide(evidence_.violations, excuses, evidence_.obligations);
    Results& results = out_.results;
    describe(decision);
    apply(decision);
    name_failing_groups(results, out_.history);
    add_failure_title(results, out_.history, stages_);
    if (results.outage) results.outage->logged = repeated_log_lines(input_.folder.path(), *results.outage, timing_);
    diagnose(results, out_.history, input_.folder, plan_);
    return std::move(out_);
  }

 private:
  void collect_evidence() {
    events_.for_all([this](const Event& event) { observe(event); });
    out_.warnings = events_.warnings();
    Results& results = out_.results;
    results.plan = plan_.name;
    results.target = input_.target.name;
    results.folder = std::filesystem::weakly_canonical(input_.folder.path()).string();
    tell_stages(stages_, out_.history, results);
    timing_ = log_timing_of(results, out_.history, input_.folder);
    timing_.cutoff = cutoff_;
    timing_.end = cutoff_.value_or(timing_.end);
    results.exits = with_crash_lines(stages_.exits, input_.folder.path());
    add_crashes_of_roles();
    if (plan_.seed) results.seed = *plan_.seed;
    if (const auto& test = input_.target.test; test && test->history && !cutoff_ && !stages_.setup_crashed)
      add_result(check_driver_history(*test->history, input_.folder, commands_, results,
                                      options_from_now(plan_.check_time_limit), out_.history, last_success_));
    out_.history.count_into(results);
    for (const Obligation& obligation : obligations_of(plan_, input_.target, stages_)) evaluate(obligation);
    results.coverage = coverage_of_run(coverage_.judged(), stages_.intent_or_default().checks_steps ? nullptr : &plan_,
                                       input_.target, results.load_ended - results.load_began);
    add_activity_coverage(input_.target, input_.folder.path(), results.coverage);
    add_failpoint_coverage(failpoint_hits_, results.coverage);
    check_assertions();
    check_raft();
  }

  void describe(const Decision& decision) {
    const std::vector<KnownPattern> known = read_known_patterns(input_.folder);
    const auto match = [&](const Violation& cause, RunFailure& failure) {
      match_known(known, own_lines_of(cause, input_.folder.path(), timing_, out_.history.faults()), failure);
    };
    describe_decision(decision, evidence_, faults_without_waits(), match, out_.results);
  }

  // A fingerprint names a fault that has just ended. The time for which an audit has held the run must not change that.
  std::vector<FaultSpan> faults_without_waits() const {
    std::vector<FaultSpan> faults = out_.history.faults();
    const auto audit = std::ranges::find(evidence_.violations, CheckKind::audit, &Violation::kind);
    if (audit == evidence_.violations.end()) return faults;
    const auto [from, to] = audit->interval;
    for (FaultSpan& fault : faults) {
      if (fault.healed >= from - std::chrono::seconds(2) && fault.healed <= to) *fault.healed += to - from;
    }
    return faults;
  }

  void add_crashes_of_roles() {
    for (const std::string& node : node_names(cluster_size(input_.target, 0))) {
      if (!has_duty(input_.target, node, &Role::restarts_on_exit)) continue;
      if (const auto crash = crash_of_restarted_role(input_.folder.path() / "nodes" / node, timing_)) {
        stages_.exits.push_back(*crash);
        out_.results.exits.push_back(*crash);
      }
    }
  }

  // Most checks cannot tell when their violation was proven, so the record up to the start of an excuse is checked
  // again. Later operations may explain what looks like a violation in a prefix, so the whole run must fail the same
  // check. The check of Raft events is exempt, since it relaxes its rules for a damaged node.
  void add_violations_before(const std::vector<Excuse>& excuses) {
    std::vector<Violation>& violations = evidence_.violations;
    std::map<std::chrono::nanoseconds, std::set<CheckKind>> repeated;  // by the cutoff
    for (const Violation& violation : violations) {
      const Excuse* excuse = find_excuse(violation, excuses);
      if (excuse != nullptr && excuse->covers_safety) repeated[excuse->interval.from].insert(violation.kind());
    }
    const auto stands = [&](const Violation& one) { return find_excuse(one, excuses) == nullptr; };
    for (const auto& [node, since] : stages_.damaged) {
      if (input_.target.raft_events) repeated[since].insert(CheckKind::raft);
    }
    for (const auto& [cutoff, kinds] : repeated) {
      FinalCheck earlier(input_, cutoff);
      earlier.collect_evidence();
      const std::vector<Violation> before = violations;
      for (Violation& found : earlier.evidence_.violations) {
        found.interval.to = std::min(found.interval.to, cutoff - std::chrono::nanoseconds(1));
        const auto is_same = [&](const Violation& one) {
          return std::tie(one.check, one.anomaly, one.node) == std::tie(found.check, found.anomaly, found.node) &&
                 stands(one);
        };
        const bool has_failed =
            std::ranges::count(before, found.check, &Violation::check) > 0 || found.kind() == CheckKind::raft;
        if (!kinds.contains(found.kind()) || !has_failed || !stands(found) || std::ranges::any_of(before, is_same))
          continue;
        const auto leads = [&](const Violation& one) { return one.check == found.check && stands(one); };
        if (std::ranges::none_of(violations, leads)) {
          if (found.kind() == CheckKind::raft) out_.results.broken_rule = earlier.out_.results.broken_rule;
          if (found.kind() == CheckKind::operations) out_.results.other_keys = earlier.out_.results.other_keys;
        }
        violations.push_back(found);
      }
    }
    std::ranges::stable_sort(violations, {}, [&](const Violation& one) {
      return std::ranges::find(evidence_.obligations, one.check, &Finding::check);
    });
  }

  // Makes the other parts of the results agree with the decision.
  void apply(const Decision& decision) {
    Results& results = out_.results;
    std::set<CheckKind> invalid;
    for (const Decision::Failure& failure : decision.failures) {
      for (const Violation* one : failure.members) {
        if (one->verdict == Verdict::invalid) invalid.insert(one->kind());
        for (NodeExit& exit : results.exits)
          exit.expected &= one->kind() != CheckKind::exits || one->node != exit.node || one->time != exit.time;
      }
    }
    if (!invalid.contains(CheckKind::operations)) results.other_keys.clear();
    if (!invalid.contains(CheckKind::raft)) results.broken_rule.reset();
    for (Finding& finding : results.findings) {
      if (checker::check_kind(finding.check) == CheckKind::read_back && finding.verdict == Verdict::valid &&
          !finding.skipped && invalid.contains(CheckKind::operations))
        finding.not_checked.emplace_back("the values that were read are part of the history, which failed its check");
    }
    if (decision.failures.empty()) return;
    results.tested_nothing = has_tested_nothing();
    results.unverified = why_unverified(invalid);
  }

  bool has_tested_nothing() const {
    const std::optional<DriverEvidence>& drivers = stages_.drivers;
    if (input_.target.test)
      return commands_.drivers().empty() || (drivers && drivers->saw_packets && drivers->first_traffic.count() == 0);
    const auto reads = out_.results.operations.find("read");
    const bool never_read = reads != out_.results.operations.end() && reads->second.ok == 0;
    return exercise_.has_only_failed_writes() || never_read || all_operations(out_.results).ok == 0;
  }

  // A known failure does not make up for a test that did not work. `invalid` are the checks with safety violations.
  std::string why_unverified(const std::set<CheckKind>& invalid) const {
    const bool is_directed = stages_.intent_or_default().checks_steps && stages_.intent_or_default().is_directed;
    if (out_.results.tested_nothing) return "the run failed before both a write and a read had succeeded";
    const auto has_recovered = [](const NodeRecovery& one) { return one.after || !one.excused.empty(); };
    if (!is_directed && !stages_.recoveries.empty() && std::ranges::none_of(stages_.recoveries, has_recovered))
      return "no node served after healing, so nothing was read back";
    for (const checker::Check& check : checks_) {
      const checker::CheckSpec& spec = check.spec();
      if (!is_directed && spec.stops_at_violation &&
          std::ranges::count(out_.results.failures, spec.name, &RunFailure::check) > 0)
        return fmt::format("the {} check cannot continue after a violation", spec.name);
    }
    const std::vector<Finding>& findings = out_.results.findings;
    const bool has_ended_test = invalid.contains(CheckKind::steps) || invalid.contains(CheckKind::commands) ||
                                std::ranges::count(findings, Verdict::unavailable, &Finding::verdict) > 0;
    const auto undecided = std::ranges::find_if(findings, [](const Finding& one) {
      return one.verdict == Verdict::not_exercised || one.verdict == Verdict::unknown;
    });
    return has_ended_test || undecided == findings.end() ? "" : undecided->check + ": " + undecided->summary;
  }

  bool is_enabled(CheckKind kind) const { return std::ranges::count(plan_.checks, kind, checker::check_kind) > 0; }

  std::unique_ptr<checker::EventCheck> availability() const {
    return std::make_unique<CheckOfLoad<checker::AvailabilityCheck>>(checker::AvailabilityOptions{
        .nodes = group_.voters(), .within = plan_.availability_within, .starts_within = input_.target.ready_within});
  }

  void observe(const Event& event) {
    out_.history.observe(event);
    availability_.observe(event);
    steady_leader_.observe(event);
    coverage_.observe(event);
    for (checker::Check& check : checks_) check.observe(event);
    exercise_.observe(event);
    if (event.process != checker::nemesis_process) return;
    has_group_status_ |= event.f == checker::group_status_observation;
    has_rebuild_ |= event.f == checker::cluster_rebuilt;
    growth_.observe(event);
    step_down_.observe(event);
    declared_exits_.observe(event);
    commands_.observe(event);
    count_failpoint_hits(event, failpoint_hits_);
    outside_files_.observe(event);
    stages_.observe(event);
    const auto name = stage_of(event);
    if (name == stage::load_began) out_.history.load_began(event.time);
    if (name == stage::load_ended) out_.history.load_ended(event.time);
  }

  // `finding` holds if none of the violations stands.
  void add(std::optional<Finding> finding, std::vector<Violation> violations) {
    if (!finding) return;
    evidence_.obligations.push_back(finding->verdict < Verdict::unavailable ? std::move(*finding)
                                                                            : Finding{finding->check});
    std::ranges::move(violations, std::back_inserter(evidence_.violations));
  }

  // A failed `finding` describes the first of `anomalies`, or the only violation of its check.
  std::vector<Violation> violations_in(const Finding& finding, const checker::NamedViolations& anomalies = {}) const {
    if (finding.verdict < Verdict::unavailable) return {};
    std::vector<Violation> violations{violation_in(finding, anomalies.empty() ? "" : anomalies.front().anomaly)};
    // Without a witness, a fingerprint has the time at which the online check stopped, or else the end of the load.
    const bool has_own_time = finding.witness || (stages_.seen_online && stages_.seen_online->check == finding.check);
    for (const checker::NamedViolation& one : anomalies) {
      if (&one == &anomalies.front()) {
        violations.front().interval = one.interval.value_or(checker::Interval());
        // An audit proves its violation long after the replica was first seen to be wrong.
        if (violations.front().kind() == CheckKind::audit) violations.front().time = one.interval->from;
      } else {
        violations.push_back(further_violation(finding, one));
        if (!has_own_time) violations.back().time.reset();
      }
    }
    return violations;
  }

  void add(const std::optional<Finding>& finding) {
    add(finding, finding ? violations_in(*finding) : std::vector<Violation>());
  }

  void add_result(const checker::CheckResult& result, std::optional<std::vector<Violation>> violations = std::nullopt) {
    const Finding& finding = result.finding;
    if (result.failure) out_.internal_errors.push_back(fmt::format("{}: {}", finding.check, finding.summary));
    add(finding, violations ? std::move(*violations) : violations_in(finding, result.anomalies));
  }

  checker::LinearizableOptions options_from_now(std::chrono::nanoseconds time_limit) const {
    checker::LinearizableOptions options{
        .time_limit = time_limit, .memory_limit = plan_.check_memory_limit, .cancelled = input_.cancelled};
    lend_machine(options);
    return options;
  }

  void conclude(const checker::Check& check) {
    if (!check.applies()) return;
    const CheckKind kind = checker::check_kind(check.spec().name);
    checker::LinearizableOptions options = options_from_now(plan_.check_time_limit);
    options.progress = input_.progress;
    auto era = has_rebuild_ && check.spec().model ? decisive_era(check, events_, options) : std::nullopt;
    checker::HistoryStream& events = era ? *era->history : events_;
    checker::CheckResult result = era ? std::move(era->result) : check.conclude(events, options);
    Finding& finding = result.finding;
    if (era && finding.verdict == Verdict::valid)
      finding.summary += " since the cluster was last rebuilt; the earlier operations passed too";
    if (kind == CheckKind::audit && finding.skipped) return;
    if (kind == CheckKind::audit && finding.verdict == Verdict::valid && finding.not_checked.empty() &&
        plan_.nodes > 1 && !why_not_able(input_.target.client, "read", "local").empty())
      finding.not_checked.emplace_back("the target has no local reads, so each node was audited only while it led");
    // A light load may do too little for its check during a short script, which proves something all the same.
    if (kind == CheckKind::operations && finding.verdict == Verdict::not_exercised && exercise_.steps_wrote()) {
      finding.verdict = Verdict::valid;
      finding.skipped = true;
    }

    // Many clients cannot recognize an impossible reply, so the absence of one is not worth a line.
    if (kind == CheckKind::replies && finding.verdict == Verdict::valid) return;
    if (kind == CheckKind::availability && finding.verdict == Verdict::valid) limit_availability(finding);
    const bool names_key = finding.verdict == Verdict::invalid && finding.witness && finding.witness->key;
    if (!names_key || !check.spec().keys_are_independent) return add_result(result);
    std::vector<Finding> others =
        findings_of_other_keys(check.spec(), result, events, options_from_now(std::chrono::seconds(5)));
    std::optional<std::vector<Violation>> of_keys;
    if (check.spec().model == checker::ModelName::cas_register) {
      const std::optional<Finding> read_back =
          stages_.read_back ? std::optional(check_read_back(plan_, input_.target, stages_)) : std::nullopt;
      result.failing_keys.insert(*finding.witness->key);
      of_keys = register_violations(finding, others, events, result.failing_keys, out_.history.faults(),
                                    read_back && read_back->verdict == Verdict::invalid);
    } else if (check.spec().model) {
      of_keys = violations_of_keys(finding, others);
    }
    add_result(result, std::move(of_keys));
    if (out_.results.other_keys.empty()) out_.results.other_keys = std::move(others);  // the reports show one check's
  }

  // An outdated read of a key that still lacks a write after healing shows that loss.
  std::vector<Violation> violations_of_keys(const Finding& first, std::vector<Finding> findings) const {
    findings.insert(findings.begin(), first);
    const std::vector<std::string> lost = stages_.read_back.value_or(ReadBack()).lost_keys;
    std::vector<Violation> violations;
    for (const Finding& finding : findings) {
      Violation one = violation_in(finding);
      if (one.anomaly == stale_read_anomaly && std::ranges::find_first_of(one.keys, lost) != one.keys.end())
        one.anomaly = lost_write_anomaly;
      if (std::ranges::count(violations, one.anomaly, &Violation::anomaly) == 0) violations.push_back(std::move(one));
    }
    return violations;
  }

  // The availability check sees only the history, in which the probes of a step do not appear.
  void limit_availability(Finding& finding) const {
    if (std::ranges::count(stages_.steps, Verdict::unavailable, &ExecutedStep::verdict) > 0) {
      finding = checker::skipped_finding(finding.check, "the step that found the outage has measured it");
    } else if (stages_.intent && !stages_.intent->has_load && !finding.skipped) {
      finding.summary = "no write of a step waited beyond the limit; there was no load between the steps";
    }
  }

  void check_assertions() {
    SdkAssertions assertions = read_sdk_assertions(input_.folder.path());
    if (cutoff_)
      std::erase_if(assertions.failures, [&](const FailedSdkAssertion& failure) {
        return !stages_.failed_assertions.contains(failure.place);
      });
    add(check_sdk_assertions(assertions), failed_sdk_assertions(assertions));
    add_sdk_coverage(assertions, out_.results.coverage);
    if (input_.target.test && !stages_.setup_crashed) check_commands(assertions.checks);
  }

  void check_commands(std::uint64_t sdk_checks) {
    const TestSpec& test = *input_.target.test;
    const RunIntent intent = stages_.intent_or_default();
    out_.results.undecided_commands = commands_.undecided(test);
    add(commands_.finding(
            {.test = test,
             .faults = out_.history.faults(),
             // A failure that needs no fault shrinks to a scenario without any, which must pass after the fix.
             .needs_fault = !intent.checks_steps || !intent.fault_kinds.empty(),
             .sdk_checks = sdk_checks,
             .last_success = last_success_,
             .was_cut_short = stages_.failed_early || !stages_.ended}),
        commands_.violations(test));
    commands_.add_coverage(out_.results.coverage);
  }

  void check_raft() {
    if (!input_.target.raft_events) return;
    nemesis::Nodes damaged;
    for (const auto& [node, since] : stages_.damaged) damaged.insert(node);
    RaftFinding raft = check_raft_events(input_.folder.path(), *input_.target.raft_events, damaged, timing_,
                                         input_.target.roles, options_from_now(plan_.check_time_limit));
    std::vector<Violation> violations = violations_in(raft.finding, raft.anomalies);
    for (Violation& one : violations) one.time = raft.broken_rule->time;
    add(raft.finding, std::move(violations));
    std::vector<Finding>& all = evidence_.obligations;
    if (raft.broken_rule) std::rotate(all.begin(), all.end() - 1, all.end());  // it is nearest to the cause
    out_.results.broken_rule = std::move(raft.broken_rule);
  }

  void evaluate(const Obligation& obligation) {
    const std::string& name = obligation.name;
    // Other groups may report a status although the group under test does not.
    const bool has_evidence =
        obligation.kind == CheckKind::status && has_group_status_ && is_enabled(CheckKind::status);
    if (!obligation.waiver.empty() && !has_evidence) return add(checker::skipped_finding(name, obligation.waiver));
    switch (obligation.kind) {
      case CheckKind::setup:
        return add(
            Finding{name, Verdict::not_exercised, "a node crashed while the cluster was being set up, so no load ran"});
      case CheckKind::complete:
        return add(check_completeness(plan_, stages_));
      case CheckKind::steps: {
        std::string failed;  // the last counts, since it ended the scenario
        for (const ExecutedStep& step : stages_.steps) {
          if (step.failure) failed = fmt::format("{} {}", name_of(*step.failure), step.subject);
        }
        const Finding finding = check_steps(stages_);
        return add(finding, violations_in(finding, {{failed}}));
      }
      case CheckKind::operations:
      case CheckKind::status:
        for (const checker::Check& check : checks_) {
          const bool is_status = checker::check_kind(check.spec().name) == CheckKind::status;
          if (is_status == (obligation.kind == CheckKind::status)) conclude(check);
        }
        return;
      case CheckKind::liveness:
        return add(input_.target.test ? check_readiness(plan_, stages_) : check_liveness(plan_, stages_));
      case CheckKind::availability:
        return conclude(availability_);
      case CheckKind::log_alarms: {
        std::vector<Violation> alarms;
        const checker::CheckResult result = checker::guarded_result(
            name, [&] { return checker::CheckResult{{check_logs(input_.target, input_.folder, timing_, alarms)}}; });
        return add_result(result, std::move(alarms));
      }
      case CheckKind::exits:
        return add(Finding{name, Verdict::valid, "no node exited unexpectedly"},
                   crashes_among(out_.results.exits, stages_, out_.history.roles()));
      case CheckKind::growth:
        if (growth_.samples() == 0) return;
        return add(growth_.finding({}), violations_in(growth_.finding({}), growth_.anomalies()));
      case CheckKind::step_down: {
        const std::optional<Finding> finding = step_down_.finding(stages_.intent->steps_down_within);
        return add(finding,
                   finding ? violations_in(*finding, {{"late", "", step_down_.longest()}}) : std::vector<Violation>());
      }
      case CheckKind::steady_leader:
        return add(judge_steady_leader(is_enabled(CheckKind::steady_leader), steady_leader_.judged()));
      case CheckKind::exercised:
        return add(exercise_.finding(out_.history.faults()));
      case CheckKind::read_back:
        add(check_read_back(plan_, input_.target, stages_));
        for (Violation& loss : evidence_.violations) {
          if (loss.check == name)
            loss.keys = {stages_.read_back->lost_keys.begin(), stages_.read_back->lost_keys.end()};
        }
        return;
      case CheckKind::convergence:
        return add(check_convergence(plan_, stages_));
      case CheckKind::final_write:
        return add(check_final_write(plan_, input_.target, stages_));
      case CheckKind::data_directory:
        return add(outside_files_.finding());
      case CheckKind::audit:
      case CheckKind::replies:
      case CheckKind::assertions:
      case CheckKind::sanitizers:
      case CheckKind::commands:
      case CheckKind::online:
      case CheckKind::raft:
        assert(false);  // these do not depend on the plan, and are checked separately
    }
  }

  void compare_with_online_check() {
    const std::optional<Finding> conflict = check_agreement(stages_.seen_online, evidence_);
    add(conflict);
    // The status check is the same code in both places. It disagrees only with what an earlier version recorded.
    if (!conflict || checker::check_kind(stages_.seen_online->check) == CheckKind::status) return;
    out_.internal_errors.push_back(fmt::format("{} ({})", conflict->summary, fmt::join(conflict->details, "; ")));
  }

  const RunCheckInput& input_;
  const std::optional<std::chrono::nanoseconds> cutoff_;
  const Plan& plan_;
  nemesis::VotingGroup group_ = nemesis::VotingGroup::of_cluster(node_names(plan_.nodes));
  RunHistory history_;
  const std::unique_ptr<checker::HistoryStream> prefix_ =
      cutoff_ ? selected_events(history_.events, [this](const Event& event) { return event.time < *cutoff_; })
              : nullptr;
  checker::HistoryStream& events_ = prefix_ ? *prefix_ : history_.events;
  LogTiming timing_;
  RunStages stages_;
  ExerciseCheck exercise_{plan_, stages_};
  std::vector<checker::Check> checks_;
  checker::Check availability_;
  OfLoad<checker::SteadyLeaderCheck> steady_leader_;
  OfLoad<checker::Coverage> coverage_;
  GrowthCheck growth_{input_.target.growth};
  StepDownCheck step_down_{group_.voters()};
  OutsideFiles outside_files_;
  CommandCheck commands_;
  std::optional<std::chrono::nanoseconds> last_success_;  // in the drivers' history
  FailpointHits failpoint_hits_;
  DeclaredExits declared_exits_{input_.target, plan_, settled_within(plan_)};
  RunEvidence evidence_;
  bool has_group_status_ = false, has_rebuild_ = false;
  CheckedRun out_;
};

}  // namespace

CheckedRun check_run(const RunCheckInput& input) {
  return FinalCheck(input).run();
}

void require_agreement(const CheckedRun& judged, const RunDirectory& folder) {
  if (judged.internal_errors.empty()) return;
  throw std::runtime_error(
      fmt::format("{}. This is a bug in ordeal, not in the target: please report it with the run directory {}",
                  judged.internal_errors.front(), folder.path().string()));
}

}  // namespace ordeal::harness
