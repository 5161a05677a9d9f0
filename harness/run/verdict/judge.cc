#include "harness/run/verdict/judge.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>

#include "checker/availability/availability_check.h"
#include "checker/availability/steady_leader_check.h"
#include "checker/coverage/coverage.h"
#include "checker/linearizable.h"
#include "checker/sessions/session_check.h"
#include "harness/check/machine.h"
#include "harness/cluster/log_excerpt.h"
#include "harness/config/nemesis_section.h"
#include "harness/report/diagnosis/fingerprint.h"
#include "harness/report/html/moment_table.h"
#include "harness/report/html/report_html.h"
#include "harness/report/junit.h"
#include "harness/report/model/operation_window.h"
#include "harness/report/model/results_json.h"
#include "harness/run/load/reply_check.h"
#include "harness/run/verdict/check_of_load.h"
#include "harness/run/verdict/failing_keys.h"
#include "harness/run/verdict/find_suspects.h"
#include "harness/run/verdict/history_source.h"
#include "harness/run/verdict/log_finding.h"
#include "harness/run/verdict/run_checks.h"
#include "harness/run/verdict/run_coverage.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::Finding;
using checker::Verdict;

bool asked(const Plan& plan, std::string_view check) {
  return std::ranges::find(plan.checks, check) != plan.checks.end();
}

// Adds each key that is not linearizable to `refused`.
Finding judge_linearizable(const JudgeInput& input, const SearchedCheck& check, std::set<std::string>& refused) {
  checker::LinearizableOptions options;
  options.model = check.model;
  options.time_limit = input.plan.check_time_limit;
  options.memory_limit = input.plan.check_memory_limit;
  options.progress = input.progress;
  options.refused = [&](const std::string& key) { refused.insert(key); };
  options.cancelled = input.cancelled;
  lend_machine(options);
  HistoryFileSource source(input.folder.history(), [&](const Event& event) { return judges(check.name, event); });
  return checker::check_linearizable(source, options).finding;
}

// Judges registers by what was promised, which may be less than linearizability.
Finding judge_registers(const JudgeInput& input, const SearchedCheck& check, std::set<std::string>& refused) {
  Finding linearizable = finding_or_failure(check.name, [&] { return judge_linearizable(input, check, refused); });
  const std::vector<std::string> names = promised_in(input.plan, input.target).registers;
  if (names.empty() || check.name != workloads::RegisterSpec::check || is_failure(linearizable)) return linearizable;
  const std::string shown = shown_promise(names);
  if (linearizable.verdict == Verdict::valid) {
    Finding finding = checker::implied_by(linearizable, fmt::format("{}", fmt::join(names, " and ")));
    finding.check = shown;
    return finding;
  }
  IncrementalCheck reported = check_of_promises(names);
  for_each_event(input.folder.history(), [&](const Event& event) { reported.observe(event); });
  Finding finding = reported.finding(input.folder);
  finding.check = shown;
  if (!is_failure(finding)) checker::tell_stronger(finding, linearizable);
  return finding;
}

// How long a healed cluster may need until it is stable. Slow systems, which have a longer bound, get more time.
std::chrono::nanoseconds settled_within(const Plan& plan) {
  return std::max<std::chrono::nanoseconds>(plan.availability_within / 3, std::chrono::seconds(2));
}

// Everything that one pass over the history collects.
struct Pass {
  RunStages stages;
  HistoryDigest digest;
  std::vector<IncrementalCheck> checks;
  checker::StatusCheck status;  // for the suspects, also where the plan does not judge it
  IncrementalCheck availability;
  OfLoad<checker::SteadyLeaderCheck> steady_leader;
  OfLoad<checker::Coverage> coverage;
  std::vector<std::string> warnings;

  explicit Pass(const JudgeInput& input)
      : checks(incremental_checks(input.plan.checks, promised_in(input.plan, input.target))),
        availability("availability",
                     std::make_unique<CheckOfLoad<checker::AvailabilityCheck>>(checker::AvailabilityOptions{
                         .nodes = node_names(input.plan.nodes), .within = input.plan.availability_within})),
        steady_leader(
            checker::SteadyLeaderOptions{.nodes = node_names(input.plan.nodes), .settled = settled_within(input.plan)}),
        coverage(node_names(input.plan.nodes)) {
    warnings = for_each_event(input.folder.history(), [&](const Event& event) {
      digest.observe(event);
      status.observe(event);
      availability.observe(event);
      steady_leader.observe(event);
      coverage.observe(event);
      for (IncrementalCheck& check : checks) check.observe(event);
      if (event.process == checker::nemesis_process) observe_stage(event);
    });
  }

  void observe_stage(const Event& event) {
    stages.observe(event);
    const auto name = stage_of(event);
    if (name == stage::load_began) digest.load_began(event.time);
    if (name == stage::load_ended) digest.load_ended(event.time);
  }
};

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
  }
  results.ended = digest.end();
  results.load_began = stages.load_began.value_or(std::chrono::nanoseconds(0));
  results.load_ended = stages.load_ended.value_or(results.ended);     // the load was cut short
  if (stages.setup_crashed) results.load_began = results.load_ended;  // there was none
  results.exits = stages.exits;
  results.seen_online = stages.seen_online;
  results.frozen = stages.frozen;
  results.overloaded = std::chrono::seconds(stages.overload_under_load.seconds);
}

Anomalies anomalies_in(const Pass& pass) {
  Anomalies anomalies;
  for (const IncrementalCheck& check : pass.checks) {
    if (std::string anomaly = check.anomaly(); !anomaly.empty()) anomalies.emplace(check.name(), std::move(anomaly));
  }
  const std::vector<PlayedStep>& steps = pass.stages.steps;
  const auto failed = std::ranges::find_if(steps.rbegin(), steps.rend(), [](const PlayedStep& step) {
    return step.result == StepResult::failed;  // the last one, since a step that blames the target ends the scenario
  });
  if (failed != steps.rend()) anomalies.emplace("steps", failed->text);
  return anomalies;
}

// Adds the findings about what the nodes wrote to their logs and how they exited.
void judge_nodes(const JudgeInput& input, const RunStages& stages, std::vector<Finding>& findings) {
  if (asked(input.plan, "log-alarms")) {
    findings.push_back(
        finding_or_failure("log-alarms", [&] { return judge_logs(input.target, input.folder, stages.damaged); }));
  }
  findings.push_back(judge_exits(stages.exits));
}

// The findings of a run whose cluster was set up. Adds each key that is not linearizable to `refused`.
std::vector<Finding> judge_load(const JudgeInput& input, const Pass& pass, std::set<std::string>& refused) {
  const Plan& plan = input.plan;
  const RunStages& stages = pass.stages;
  const bool scenario = !stages.steps.empty();
  std::vector<Finding> findings;
  if (auto cut_short = judge_completeness(plan, stages)) findings.push_back(std::move(*cut_short));
  if (scenario) findings.push_back(judge_steps(plan, stages));
  if (const auto searched = searched_check(plan.checks)) findings.push_back(judge_registers(input, *searched, refused));
  for (const IncrementalCheck& check : pass.checks) {
    // Many clients cannot recognize an impossible reply, so the absence of one is not worth a line.
    if (check.name() == ReplyCheck::name && !check.violation()) continue;
    const bool untold = check.name() == "status" && input.target.status_path.empty();
    findings.push_back(untold ? status_untold(input.target) : check.finding(input.folder));
  }
  if (asked(plan, "liveness")) findings.push_back(judge_liveness(plan, stages));
  if (asked(plan, "availability")) findings.push_back(pass.availability.finding(input.folder));
  judge_nodes(input, stages, findings);
  // In a scenario, the steps themselves say whether they had an effect.
  if (!scenario) {
    if (auto steady = judge_steady_leader(asked(plan, "steady-leader"), pass.steady_leader.judged())) {
      findings.push_back(std::move(*steady));
    }
    findings.push_back(judge_exercise(plan, pass.digest.under_load(), stages));
  }
  return findings;
}

// A check's finding names only the key that failed first. This explains the other failing keys, for the first such
// check that can judge each key by itself. `refused`: the keys that are not linearizable.
std::vector<Finding> judge_other_keys(const JudgeInput& input, const std::vector<Finding>& findings,
                                      std::set<std::string>& refused) {
  const auto searched = searched_check(input.plan.checks);
  for (const Finding& first : findings) {
    if (first.verdict != Verdict::invalid || !first.witness || !first.witness->key) continue;
    const std::string& key = *first.witness->key;
    if (searched && first.check == searched->name) {
      refused.erase(key);
      return findings_of_keys(refused, *searched, input.folder, input.cancelled);
    }
    if (judges_keys_alone(first.check)) return findings_of_other_keys(key, first.check, input.folder, input.cancelled);
  }
  return {};
}

}  // namespace

void require_agreement(const Results& results, const RunFolder& folder) {
  const std::string cure = fmt::format(
      "This is a bug in ordeal, not in the target: please report it with the run directory {}", folder.path().string());
  for (const Finding& finding : results.findings) {
    if (is_failure(finding)) throw std::runtime_error(fmt::format("{}: {}. {}", finding.check, finding.summary, cure));
  }
  const auto disagreement = judge_agreement(results.seen_online, results.findings);
  // The status check is the same code in both places. It disagrees only with what an earlier version recorded.
  if (!disagreement || results.seen_online->check == "status") return;
  throw std::runtime_error(
      fmt::format("{} ({}; {}). {}", disagreement->summary, disagreement->details[0], disagreement->details[1], cure));
}

Judgement judge(const JudgeInput& input) {
  const Plan& plan = input.plan;
  Pass pass(input);
  const RunStages& stages = pass.stages;
  Results results;
  results.plan = plan.name;
  results.target = input.target.name;
  results.folder = std::filesystem::weakly_canonical(input.folder.path()).string();
  const bool scenario = !stages.steps.empty();
  tell_stages(stages, pass.digest, results);
  if (plan.seed) results.seed = *plan.seed;
  pass.digest.count_into(results);

  std::vector<Finding>& findings = results.findings;
  std::set<std::string> refused;
  if (stages.setup_crashed) {
    findings.push_back({.check = "setup",
                        .verdict = Verdict::not_exercised,
                        .summary = "a node crashed while the cluster was being set up, so no load ran"});
    judge_nodes(input, stages, findings);
  } else {
    findings = judge_load(input, pass, refused);
  }
  results.coverage = coverage_of_run(pass.coverage.judged(), scenario ? nullptr : &plan, input.target,
                                     results.load_ended - results.load_began);
  if (auto disagreement = judge_agreement(results.seen_online, findings)) findings.push_back(std::move(*disagreement));
  permit_data_loss(stages, findings);
  results.suspects = find_suspects(results, pass.digest, pass.status.conflict(), input.folder.history());
  for (const Finding& finding : findings) results.verdict = checker::worse(results.verdict, finding.verdict);
  results.other_keys = judge_other_keys(input, findings, refused);
  results.fingerprint = fingerprint_of(results, pass.digest.faults(), anomalies_in(pass));
  return {.results = std::move(results), .history = std::move(pass.digest), .warnings = std::move(pass.warnings)};
}

void write_reports(const Results& results, const HistoryDigest& history, const RunFolder& folder,
                   std::optional<std::chrono::nanoseconds> at) {
  write_file(folder.results(), to_json(results));
  write_file(folder.junit(), to_junit(results));
  ReportLinks links;
  links.plan_yaml = read_file(folder.plan());
  links.history = folder.history().filename().string();
  for (std::string* link : {&links.schedule, &links.history, &links.log, &links.nodes}) {
    if (!std::filesystem::exists(folder.path() / *link)) link->clear();
  }
  const std::vector<std::chrono::nanoseconds> moments = moments_of(results);
  links.log_lines = log_excerpt(folder.path(), {.moments = moments, .zero = results.zero_unix});
  if (!at && !moments.empty()) at = std::ranges::max(moments);
  if (at && !links.history.empty()) {
    OperationWindow window(*at);
    for_each_event(folder.history(), [&](const Event& event) { window.observe(event); });
    links.operations = window.events();
  }
  write_file(folder.report(), to_html(results, history, links));
}

}  // namespace ordeal::harness
