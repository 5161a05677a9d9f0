// The findings that follow directly from the events that the harness itself wrote into a history. Pure; one thread at a
// time.

#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <vector>

#include "checker/event.h"
#include "checker/verdict.h"
#include "harness/record/events/obligation_events.h"
#include "harness/record/events/run_events.h"
#include "harness/record/results/results.h"
#include "harness/record/results/role_history.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/target/target.h"
#include "harness/verdict/violation.h"

namespace ordeal::harness {

inline constexpr const char* udp_passes_faults = "a node uses UDP, which passes every network fault without namespaces";

// How long the machine was too slow for the run.
struct Overload {
  int seconds = 0;
  Strain worst;
  // Whether it was overloaded for so much of `time` that this may be why something failed in it.
  bool explains_failure_in(std::chrono::nanoseconds time) const { return 4 * std::chrono::seconds(seconds) >= time; }
};

// Collects what the harness itself wrote into the history, event by event.
class RunStages {
 public:
  // A history without an intent had the policy of a scenario if it has steps, and otherwise that of a plan.
  RunIntent intent_or_default() const {
    return intent.value_or(steps.empty() ? RunIntent() : RunIntent{.checks_steps = true, .min_operations = 0});
  }

  // A calibration records no intent, and has no phase after its load. A replay of it is an ordinary run.
  bool is_calibration(const Plan& plan) const { return plan.name == "calibration" && !intent && !healed; }

  void observe(const checker::Event& event);

  std::optional<RunBegan> began;
  std::optional<std::chrono::nanoseconds> load_began, load_ended;
  std::optional<std::chrono::nanoseconds> healed;
  bool ended = false;
  bool udp_passed = false;
  std::optional<std::chrono::nanoseconds> first_network_fault;
  bool setup_crashed = false;                           // there was no load, and nothing but the crash can be checked
  std::optional<std::chrono::nanoseconds> interrupted;  // when a signal came
  std::optional<std::chrono::nanoseconds> nodes_signalled;  // from then on it ended nodes, whose `exits` are expected
  Overload overload_under_load, overload_after_load;
  bool outage_was_overloaded = false;  // during the step that found the cluster unavailable
  std::vector<NodeRecovery> recoveries;
  std::optional<RunIntent> intent;
  bool failed_early = false;  // see stage::failed
  std::optional<ReadBack> read_back;
  std::vector<MemberProgress> members;
  std::optional<FinalWrites> final_writes;
  std::optional<DriverEvidence> drivers;
  std::set<std::string> failed_assertions;  // the places of those that were seen during the run
  std::vector<NodeExit> exits;
  std::optional<SeenViolation> seen_online;  // the first violation that the online check saw
  std::vector<FrozenNode> frozen;
  std::vector<ExecutedStep> steps;                          // only for a scenario
  std::map<std::string, std::chrono::nanoseconds> damaged;  // when the nemesis first damaged the files of a node
  // From this moment on the target may lose data, because a majority held damaged files, or a node was wiped.
  std::optional<DamagedFiles> loss_permitted;
  std::vector<std::chrono::nanoseconds> overloaded_at;  // the end of each such second
  // The times of overdue exits at which another fault affected that node, and may have slowed it down.
  std::set<std::chrono::nanoseconds> hindered_stops;

 private:
  void excuse_signalled_nodes();

  std::map<std::int64_t, std::vector<std::string>> affected_nodes_;  // by fault
  Overload overload_in_step_;
  std::chrono::nanoseconds step_began_{0};
};

// unknown, with when and why the run was cut short; nullopt: it came to its end.
std::optional<checker::Finding> check_completeness(const Plan& plan, const RunStages& stages);
checker::Finding check_liveness(const Plan& plan, const RunStages& stages);
// nullopt: the online check saw nothing, or the final checks confirm it.
std::optional<checker::Finding> check_agreement(const std::optional<SeenViolation>& seen, const RunEvidence& evidence);
// For a scenario: did every step succeed?
checker::Finding check_steps(const RunStages& stages);
// One for each exit that is unexpected or has a declared message. `exits` are those of `stages`, with their full
// reports.
std::vector<Violation> crashes_among(const std::vector<NodeExit>& exits, const RunStages& stages,
                                     const RoleHistory& roles = {});

}  // namespace ordeal::harness
