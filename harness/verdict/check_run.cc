#include "harness/verdict/check_run.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <stdexcept>
#include <utility>

#include "checker/availability/availability_check.h"
#include "checker/availability/steady_leader_check.h"
#include "checker/coverage/coverage.h"
#include "checker/formats/derived/derived_stream.h"
#include "checker/groups/group_status.h"
#include "checker/pipeline/check_kind.h"
#include "checker/pipeline/other_keys.h"
#include "harness/record/directory/test_files.h"
#include "harness/record/events/failure_window.h"
#include "harness/record/history/history_source.h"
#include "harness/record/logs/crash_lines.h"
#include "harness/record/logs/repeated_line.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/verdict/check_of_load.h"
#include "harness/verdict/diagnosis/failing_group.h"
#include "harness/verdict/diagnosis/failure_title.h"
#include "harness/verdict/diagnosis/failures.h"
#include "harness/verdict/diagnosis/find_suspects.h"
#include "harness/verdict/driver_history.h"
#include "harness/verdict/exercise_check.h"
#include "harness/verdict/failure_evidence.h"
#include "harness/verdict/growth_check.h"
#include "harness/verdict/log_finding.h"
#include "harness/verdict/lost_writes.h"
#include "harness/verdict/obligations.h"
#include "harness/verdict/outside_files.h"
#include "harness/verdict/raft_finding.h"
#include "harness/verdict/reconcile_findings.h"
#include "harness/verdict/resources/machine.h"
#include "harness/verdict/run_checks.h"
#include "harness/verdict/run_coverage.h"
#include "harness/verdict/sanitizer_finding.h"
#include "harness/verdict/sdk_finding.h"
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

// Reads the history once for all checks, and then collects their findings in the order of the report.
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
    for (auto& spec : history_checks(plan_.checks, promised_in(plan_, input.target))) checks_.emplace_back(spec);
  }

  CheckedRun run() && {
    collect_findings();
    Results& results = out_.results;
    compare_with_online_check();  // before permit_data_loss() withdraws violations that both checks found
    const std::vector<Finding> without_excuses = results.findings;
    permit_data_loss(stages_, results.findings);
    for (const std::chrono::nanoseconds time : stages_.excuses_began) keep_failures_before(time, without_excuses);
    if (input_.target.checks_sanitizers)
      violations_[check_name(CheckKind::sanitizers)] =
          add_sanitizer_finding(read_sanitizer_reports(input_.folder.path()), results);
    reconcile_findings(stages_, out_.history.faults(), results.findings);
    for (const Finding& finding : results.findings) results.verdict = checker::worse(results.verdict, finding.verdict);
    if (results.verdict != Verdict::invalid) {
      results.other_keys.clear();
      results.broken_rule.reset();
    }
    add_failures(results, violations_, out_.history.faults(), stages_, read_known_patterns(input_.folder));
    name_failing_groups(results, out_.history);
    add_failure_title(results, out_.history, stages_);
    if (results.outage) results.outage->logged = repeated_log_lines(input_.folder.path(), *results.outage, timing_);
    results.suspects = find_suspects(results, out_.history, input_.folder, plan_.nodes);
    return std::move(out_);
  }

 private:
  void collect_findings() {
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

  void add_crashes_of_roles() {
    for (const std::string& node : node_names(cluster_size(input_.target, 0))) {
      if (!has_duty(input_.target, node, &Role::restarts_on_exit)) continue;
      if (const auto crash = crash_of_restarted_role(input_.folder.path() / "nodes" / node, timing_)) {
        stages_.exits.push_back(*crash);
        out_.results.exits.push_back(*crash);
      }
    }
  }

  // A fault excuses only what follows it. Later operations may explain what looks like a violation in a prefix, so the
  // whole run must fail the same check. The checks of the nodes' output are exempt, since they skip damaged nodes.
  void keep_failures_before(std::chrono::nanoseconds time, const std::vector<Finding>& without_excuses) {
    std::optional<FinalCheck> earlier;
    for (std::size_t i = 0; i < without_excuses.size(); ++i) {
      Finding& finding = out_.results.findings[i];
      const CheckKind kind = checker::check_kind(finding.check);
      const bool skips_damaged = kind == CheckKind::raft || kind == CheckKind::assertions ||
                                 (kind == CheckKind::log_alarms && !finding.details.empty());
      if (finding.verdict >= Verdict::unavailable ||
          (!skips_damaged && without_excuses[i].verdict < Verdict::unavailable))
        continue;
      if (!earlier) earlier.emplace(input_, time).collect_findings();
      const Results& before = earlier->out_.results;
      const auto proven = std::ranges::find(before.findings, finding.check, &Finding::check);
      if (proven == before.findings.end() || proven->verdict < Verdict::unavailable) continue;
      finding = *proven;
      violations_[finding.check] = earlier->violations_[finding.check];
      if (stages_.loss_permitted) out_.results.other_keys = before.other_keys;
      if (stages_.loss_permitted || kind == CheckKind::raft) out_.results.broken_rule = before.broken_rule;
    }
  }

  bool is_enabled(CheckKind kind) const { return std::ranges::count(plan_.checks, kind, checker::check_kind) > 0; }

  std::unique_ptr<checker::EventCheck> availability() const {
    return std::make_unique<CheckOfLoad<checker::AvailabilityCheck>>(
        checker::AvailabilityOptions{.nodes = group_.voters(), .within = plan_.availability_within});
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
    growth_.observe(event);
    commands_.observe(event);
    count_failpoint_hits(event, failpoint_hits_);
    outside_files_.observe(event);
    stages_.observe(event);
    const auto name = stage_of(event);
    if (name == stage::load_began) out_.history.load_began(event.time);
    if (name == stage::load_ended) out_.history.load_ended(event.time);
  }

  void add(std::optional<Finding> finding, const std::string& anomaly = "") {
    if (!finding) return;
    if (finding->verdict >= Verdict::unavailable)
      violations_.try_emplace(finding->check, 1, violation_in(*finding, anomaly));
    out_.results.findings.push_back(std::move(*finding));
  }

  void add_result(const checker::CheckResult& result) {
    const Finding& finding = result.finding;
    if (result.failure) out_.internal_errors.push_back(fmt::format("{}: {}", finding.check, finding.summary));
    add(finding, result.anomaly);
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
    checker::CheckResult result = check.conclude(events_, options);
    Finding& finding = result.finding;
    // A light load may do too little for its check during a short script, which proves something all the same.
    if (kind == CheckKind::operations && finding.verdict == Verdict::not_exercised && exercise_.steps_wrote()) {
      finding.verdict = Verdict::valid;
      finding.skipped = true;
    }

    // Many clients cannot recognize an impossible reply, so the absence of one is not worth a line.
    if (kind == CheckKind::replies && finding.verdict == Verdict::valid) return;
    add_result(result);
    const bool names_key = finding.verdict == Verdict::invalid && finding.witness && finding.witness->key;
    if (!names_key || !check.spec().keys_are_independent || std::exchange(has_other_keys_, true)) return;
    out_.results.other_keys =
        findings_of_other_keys(check.spec(), result, events_, options_from_now(std::chrono::seconds(5)));
    for (const Finding& other : out_.results.other_keys) {
      if (result.anomaly.empty() && other.witness) violations_[finding.check].push_back(violation_in(other));
    }
    if (finding.check == "linearizable" && promised_in(plan_, input_.target).registers.empty()) name_lost_writes();
  }

  // Of the last finding.
  void name_lost_writes() {
    Finding& finding = out_.results.findings.back();
    std::vector<Violation>& violations = violations_[finding.check];
    std::set<std::string> keys;
    for (const Violation& one : violations) keys.insert(one.finding.witness->key.value_or(""));
    const LostWrites lost = lost_writes_in(events_, keys, out_.history.faults());
    if (lost.sentence.empty()) return;
    if (violations.front().anomaly == stale_read_anomaly && lost.reads.contains(finding.witness->completion.index)) {
      call_it_lost_write(finding);
      for (Violation& one : violations) call_it_lost_write(one);
    } else {
      finding.details.push_back("lost write: " + lost.sentence);
      violations.push_back({{finding.check, Verdict::invalid, finding.details.back()},
                            lost_write_anomaly,
                            lost_write_anomaly,
                            lost.time});
    }
  }

  void check_assertions() {
    SdkAssertions assertions = read_sdk_assertions(input_.folder.path());
    if (cutoff_)
      std::erase_if(assertions.failures, [&](const FailedSdkAssertion& failure) {
        return !stages_.failed_assertions.contains(failure.place);
      });
    violations_[check_name(CheckKind::assertions)] = failed_sdk_assertions(assertions, stages_.damaged);
    if (const auto result = check_sdk_assertions(assertions, stages_.damaged)) add_result(*result);
    add_sdk_coverage(assertions, out_.results.coverage);
    if (input_.target.test && !stages_.setup_crashed) check_commands(assertions.checks);
  }

  void check_commands(std::uint64_t sdk_checks) {
    const TestSpec& test = *input_.target.test;
    const RunIntent intent = stages_.intent_or_default();
    violations_[check_name(CheckKind::commands)] = commands_.violations(test);
    add_result(commands_.result(
        {.test = test,
         .faults = out_.history.faults(),
         // A failure that needs no fault shrinks to a scenario without any, which must pass after the fix.
         .needs_fault = !intent.checks_steps || !intent.fault_kinds.empty(),
         .sdk_checks = sdk_checks,
         .last_success = last_success_,
         .was_cut_short = stages_.failed_early || !stages_.ended}));
    commands_.add_coverage(out_.results.coverage);
  }

  void check_raft() {
    if (!input_.target.raft_events) return;
    Results& results = out_.results;
    RaftFinding raft = check_raft_events(input_.folder.path(), *input_.target.raft_events, stages_.damaged, timing_,
                                         input_.target.roles, options_from_now(plan_.check_time_limit));
    if (raft.broken_rule) violations_[raft.finding.check] = {violation_in(raft.finding, raft.broken_rule->rule)};
    results.findings.insert(raft.broken_rule ? results.findings.begin() : results.findings.end(), raft.finding);
    results.broken_rule = std::move(raft.broken_rule);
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
        for (const ExecutedStep& step : stages_.steps) failed = step.result == StepResult::failed ? step.text : failed;
        return add(check_steps(plan_, stages_), failed);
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
        conclude(availability_);
        for (Violation& outage : violations_[name]) outage.moments = moments_of_finding(outage.finding, out_.history);
        return;
      case CheckKind::log_alarms:
        return add_result(checker::guarded_result(name, [&] {
          std::vector<std::string> signatures;
          const Finding finding = check_logs(input_.target, input_.folder, stages_.damaged, timing_, signatures);
          if (finding.verdict == Verdict::invalid) violations_[name] = alarms_in(finding, signatures);
          return checker::CheckResult{{finding}};
        }));
      case CheckKind::exits:
        violations_[name] = crashes_among(out_.results.exits, stages_.exits, out_.history.roles());
        return add(check_exits(out_.results.exits));
      case CheckKind::growth:
        if (growth_.samples() == 0) return;
        return add(growth_.finding({}), growth_.anomaly());
      case CheckKind::steady_leader:
        return add(judge_steady_leader(is_enabled(CheckKind::steady_leader), steady_leader_.judged()));
      case CheckKind::exercised:
        return add(exercise_.finding(out_.history.faults()));
      case CheckKind::read_back:
        return add(check_read_back(plan_, input_.target, stages_));
      case CheckKind::convergence:
        return add(check_convergence(plan_, stages_));
      case CheckKind::final_write:
        return add(check_final_write(plan_, input_.target, stages_));
      case CheckKind::data_directory:
        return add(outside_files_.finding());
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
    const std::optional<Finding> conflict = check_agreement(stages_.seen_online, out_.results.findings);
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
  OutsideFiles outside_files_;
  CommandCheck commands_;
  std::optional<std::chrono::nanoseconds> last_success_;  // in the drivers' history
  FailpointHits failpoint_hits_;
  Violations violations_;
  bool has_group_status_ = false;
  bool has_other_keys_ = false;  // they are reported for the first failing check only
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
