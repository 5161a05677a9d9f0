#include "harness/scenario/play_scenario.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <optional>
#include <vector>

#include "harness/config/plan.h"
#include "harness/report/model/results.h"
#include "harness/run/before_start.h"
#include "harness/run/cluster_session.h"
#include "harness/run/process/interruption.h"
#include "harness/run/record/run_events.h"
#include "harness/run/run_life.h"
#include "harness/run/verdict/online_check.h"
#include "harness/scenario/player.h"

namespace ordeal::harness {
namespace {

// A plan that tells how to judge the history; `ordeal check RUN` reads it again.
Plan plan_of(const Scenario& scenario, const Target& target, std::uint64_t seed) {
  Plan plan;
  plan.name = scenario.name;
  plan.target = target.name;
  plan.nodes = scenario.nodes;
  plan.spares = scenario.spares;
  plan.seed = seed;
  plan.clients = 1;
  if (scenario.workload == ScenarioWorkload::counter) {
    plan.workload = workloads::CounterSpec{};
    plan.checks = {"counter", "liveness", "log-alarms", "status"};
    if (scenario.searches()) plan.checks.emplace_back("availability");  // no step demands that an increment succeeds
  }
  plan.availability_within = std::max(plan.availability_within, target.elects_within);
  plan.recovery_within = std::max(plan.recovery_within, target.elects_within);
  plan.check_time_limit = std::chrono::minutes(1);
  return plan;
}

// Adds the scenario's arguments to the target's commands.
Target target_for(const Scenario& scenario, Target target) {
  const auto add = [&](const auto& words_by_target, std::vector<std::string>& to) {
    const auto words = words_by_target.find(target.name);
    if (words != words_by_target.end()) to.insert(to.end(), words->second.begin(), words->second.end());
  };
  add(scenario.arguments, target.command);
  for (const auto& [knob, choice] : scenario.knobs) {
    const std::vector<std::string>& words = target.knobs.at(knob).at(choice);
    target.command.insert(target.command.end(), words.begin(), words.end());
  }
  if (target.members) add(scenario.joining, target.members->join);
  return target;
}

std::vector<workloads::Operation> reads_of(const std::vector<std::string>& keys) {
  std::vector<workloads::Operation> reads;
  for (const std::string& key : keys) reads.push_back({.f = "read", .key = key, .value = {}});
  return reads;
}

// Judges the history while the steps are played. One thread.
class ViolationWatch {
 public:
  ViolationWatch(ClusterSession& session, const Plan& plan)
      : session_(session), online_(session.recorder(), online_options(plan, session.target())) {}

  // Whether a violation was seen so far. Says and records the first.
  bool look() {
    if (seen_) return true;
    if (const std::exception_ptr failure = online_.failure()) std::rethrow_exception(failure);
    if (const auto now = std::chrono::steady_clock::now(); now >= next_look_) {
      next_look_ = now + online_look_interval;
      online_.look(/*retired_keys=*/{});
    }
    const std::optional<checker::Finding> violation = online_.violation();
    if (violation) session_.tell_violation(*violation, /*ends_load=*/true);
    return seen_ = violation.has_value();
  }

 private:
  ClusterSession& session_;
  OnlineCheck online_;
  std::chrono::steady_clock::time_point next_look_;
  bool seen_ = false;
};

// Everything that happens inside the sandbox.
int play(const Scenario& scenario, const SessionOptions& options, bool compact) {
  ClusterSession session(options);
  // A directed test goes on to the step that fails, which tells more than the history does.
  std::optional<ViolationWatch> watch;
  if (scenario.searches()) watch.emplace(session, options.plan);
  const auto is_violated = [&] { return watch && watch->look(); };
  ScenarioPlayer player({.target = session.target(),
                         .cluster = session.cluster(),
                         .control = session.control(),
                         .recorder = session.recorder(),
                         .service_bound = options.plan.availability_within,
                         .say = [&](const std::string& line) { session.say(line); },
                         .interrupted = interrupted,
                         .has_failed = [&] { return is_violated() || (watch && session.lost_a_node()); }});
  const JudgeInput recorded{.plan = options.plan, .target = session.target(), .folder = options.folder};
  if (!session.start()) return judge_and_report(recorded, {.compact = compact});
  session.recorder().record(stage_event(stage::load_began));
  const bool is_blamed = !player.play(scenario);
  session.recorder().record(stage_event(stage::load_ended));
  player.finish();
  session.restart_ended_nodes();
  const std::vector<workloads::Operation> reads = reads_of(player.keys());
  const workloads::Operation probe = reads.empty() ? reads_of({"x"}).front() : reads.front();
  if (is_violated() || (scenario.searches() && is_blamed)) {
    session.await_majority(probe, player.next_process());
  } else {
    session.await_recovery(probe, player.next_process());
  }
  watch.reset();
  session.read_at_the_end(reads);
  session.stop();
  return judge_and_report(recorded, {.compact = compact});
}

}  // namespace

PlayedScenario play_scenario(const ScenarioRequest& request) {
  const Scenario& scenario = request.scenario;
  const Mechanisms mechanisms = mechanisms_for(scenario);
  require_mechanisms(mechanisms);
  const Target target = target_for(scenario, request.target);
  const Plan plan = plan_of(scenario, target, request.seed);
  const RunFolder folder = new_run_folder(request.folder, request.store, plan, request.target_yaml);
  write_file(folder.path() / "scenario.yaml", request.scenario_yaml);
  PlayedScenario played{.folder = folder.path()};
  played.exit_code = run_in_sandbox_with_log(folder, [&] {
    return play(scenario,
                {.plan = plan,
                 .target = target,
                 .binary = request.binary,
                 .folder = folder,
                 .repeat_command = request.repeat_command,
                 .mechanisms = mechanisms,
                 .print =
                     [&](const std::string& line) {
                       if (request.say_steps) fmt::print(stderr, "{}\n", line);
                     }},
                request.compact);
  });
  if (std::filesystem::exists(folder.results())) {
    played.results = results_in(folder);
  }
  return played;
}

}  // namespace ordeal::harness
