// Executes the steps of a script in order, and records the outcome of each. Ends at the first step on which the later
// ones cannot build (outcome.h), or when the run must end for another reason. One thread.

#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <future>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/run/executor/operations.h"
#include "harness/run/executor/outcome.h"
#include "harness/run/executor/progress.h"
#include "harness/run/executor/resource_watch.h"
#include "harness/spec/script/reserved_keys.h"
#include "harness/spec/script/script.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

class Executor {
 public:
  // `traffic` is needed if script::needs_packet_capture().
  explicit Executor(RunContext run, std::function<Traffic()> traffic = {});
  ~Executor() { stop_bulk_.request_stop(); }

  // False: a step has proved the target invalid or unavailable. No step starts after `time_limit`, but one that has
  // started ends as usual, with its service probe.
  bool run(script::Duration time_limit = script::Duration::max());
  void finish();  // heals all faults, waits for open requests, and settles unfinished membership changes
  bool has_lost_cluster() const { return operations_.has_lost_cluster(); }
  std::exception_ptr failure() const { return auditor_.failure(); }  // of its background task
  bool accepts_writes() const { return service_.accepts_writes(); }
  // These two are for the time after finish(), when the load has stopped, and in this order.
  std::vector<MemberProgress> await_convergence() { return service_.await_convergence(auditor_); }
  FinalWrites await_final_writes(const std::vector<std::string>& keys) const {
    return service_.await_final_writes(keys, unhealed_.value_or(""));
  }

 private:
  using Time = Scheduler::Time;
  using Duration = script::Duration;

  // executor.cc
  StepOutcome outcome_of(const script::Step& step);
  StepOutcome tolerate(const script::Step& step, const StepOutcome& outcome);
  bool all_members_logged(const std::string& activity) const;
  void bind_defaults(const script::Step& step);
  void record(const ExecutedStep& step) const;
  StepOutcome execute(const script::Await& await);
  StepOutcome execute(const script::Assert& assertion);
  StepOutcome execute(const script::Resources& step);
  StepOutcome execute(const script::Let& let);
  StepOutcome execute(const script::CompareState& step);
  template <script::Operation Kind>
  StepOutcome execute(Kind operation) {
    for (std::string* name : operation.nodes()) *name = node(*name);
    if constexpr (std::is_same_v<Kind, script::Rebuild>) {
      return operations_.perform(operation, [this] { end_requests(); });
    } else {
      return operations_.perform(operation);
    }
  }
  void end_requests();
  void audit_after(const script::Step& step);
  Observation observe(const script::Leader& leader);
  Observation observe(const script::Conditions& conditions);
  Observation observe(const script::LogLine& line);
  Observation observe(const script::Progress& progress);
  Observation observe(const script::Elapsed& elapsed) const;
  Observation observe(const script::ClientsContinue&) const { return service_.observe_clients(); }
  Observation bind(const script::Leader& wanted, const nemesis::Node& leader);
  void bind_any(const script::Leader& wanted);
  std::optional<Observation> find_unresponsive_leader(const script::Leader& wanted);
  void query(const Mentioned& mentioned);

  // fault_steps.cc
  std::size_t schedule_leading_faults(std::span<const script::Step> steps);
  Bindings bindings_for(std::span<const script::Step> steps) const;
  StepOutcome execute(const script::Inject& inject);
  StepOutcome execute(const script::Heal& heal);
  StepOutcome inject_now(const script::Inject& inject, std::vector<FaultId>& injected);
  StepOutcome restore(script::Heal::Kind kind, const script::Names& names);
  std::vector<FaultId> faults_healed_by(script::Heal::Kind kind, const nemesis::Node& node) const;
  Observation observe(const script::FaultInjected& awaited) const;
  Observation observe(const nemesis::Trigger& trigger) const;
  Observation observe_start_of(FaultId id) const;
  bool background_fault_was_missed() const;
  void report_background_faults_without_effect() const;

  // request_steps.cc
  StepOutcome execute(const script::Invoke& invoke);
  StepOutcome execute(const script::Send& send);
  StepOutcome execute(const script::Receive& receive);
  StepOutcome execute(script::Bulk bulk);
  StepOutcome execute(const script::SwitchLoad& load);
  StepOutcome execute(const script::ChangeMember& change);
  StepOutcome execute(const script::TransferLeadership& step);
  script::Call resolved(script::Call call) const;
  std::future<checker::Event> send(const script::Call& call) const { return run_.clients.send(resolved(call)); }
  nemesis::Reconfiguration::Progress reconfigure(const script::ChangeMember& change, Duration within);
  Observation observe(const script::SameMembers& among) const;

  // request_oracle.cc
  StepOutcome require_request(const script::Step& step, const std::string& missed);
  void require_restored_membership() const;
  std::string why_refusable(const script::Action& request) const;

  // service_probe.cc
  StepOutcome probe_service(const script::Step& step, const std::string& missed);

  bool group_has_changed() const;
  static constexpr const char* merged_note = "the group under test was merged into another group";
  const nemesis::Node& node(const std::string& name) const { return bindings_.nodes.at(name); }
  nemesis::Nodes nodes(const script::Names& names) const;

  RunContext run_;
  const std::vector<nemesis::Node> first_members_ = run_.environment.cluster.members();
  const Time run_start_ = run_.now() - run_.environment.recorder.now();
  Membership membership_{run_};
  Service service_{run_, membership_};
  Auditor auditor_{run_, membership_};
  Operations operations_{run_, membership_, service_, auditor_};
  ProgressWatch progress_;
  std::optional<ResourceWatch> resources_;  // from the first step that needs it
  Bindings bindings_;
  std::optional<std::string> unhealed_;  // what finish() could not undo
  bool on_course_ = true;                // every step so far has reached its state
  bool load_is_paused_ = false;
  std::map<std::string, FaultId> named_faults_;
  std::map<FaultId, const script::Step*> background_faults_;            // those that begin or end in the background
  std::map<std::string, std::shared_future<checker::Event>> requests_;  // sent and not yet received
  std::vector<std::shared_future<BulkCounts>> bulk_results_;
  std::stop_source stop_bulk_;
  // By activity and log file: the file's size when the latest step that forces the activity began.
  std::map<std::pair<std::string, std::filesystem::path>, std::uint64_t> forced_at_;
  std::set<std::string> seen_activities_;
  std::map<std::string, ExecutedStep> missed_activities_;  // the first tolerated miss of each
  bool startup_looks_like_installation_ = false;           // even to the first leader, which had no snapshot to receive
};

}  // namespace ordeal::harness
