#include "harness/run/sandboxed_run.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <random>
#include <set>
#include <utility>

#include "harness/record/directory/exchanges_file.h"
#include "harness/record/directory/points_file.h"
#include "harness/record/logs/sdk_assertions.h"
#include "harness/run/executor/cluster_clients.h"
#include "harness/run/executor/executor.h"
#include "harness/run/executor/fault_cutoff.h"
#include "harness/run/freeze_cluster.h"
#include "harness/run/load/command_load.h"
#include "harness/run/process/interruption.h"
#include "harness/run/run_life.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/pace.h"
#include "harness/verdict/online_check.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

RunIntent intent_of_test(const Test& test) {
  const script::Script& script = test.script;
  std::set<std::string> kinds;
  for (const script::Step& step : script.steps) {
    if (const auto* inject = std::get_if<script::Inject>(&step.action)) kinds.insert(nemesis::kind_of(inject->fault));
    const auto* change = std::get_if<script::ChangeMember>(&step.action);
    if (change != nullptr && change->expect != script::Expect::failed && script.is_search())
      kinds.insert(nemesis::kind_of(nemesis::Membership{}));
  }
  const bool has_clients = !test.target.target.test;
  return {{kinds.begin(), kinds.end()},
          script.has_load && has_clients,
          !script.is_search(),
          test.policy.checks_steps,
          has_clients ? test.policy.min_operations : 0,
          /*has_final_write=*/true};
}

// Everything that happens inside the sandbox.
class SandboxedRun {
 public:
  // The nodes see the run directory as `working`.
  SandboxedRun(const PreparedRun& run, const RunDirectory& working)
      : test_(run.test),
        output_(run.output),
        folder_(run.folder),
        working_(working),
        branch_(run.branch),
        target_(with_setup(test_.target.target, plan_, run.setup)),
        display_(run.display),
        session_({.plan = plan_,
                  .target = target_,
                  .binary = test_.build,
                  .folder = working,
                  .origin = run.origin,
                  .mechanisms = run.setup.mechanisms,
                  .uses_firewall = run.setup.uses_firewall,
                  .print = [this](const std::string& line) { print(line); },
                  .hosts = run.hosts.empty() ? nullptr : &run.hosts}) {}

  int run(const std::function<void()>& before_verdict) {
    test_cluster();
    before_verdict();
    return conclude();
  }

 private:
  void test_cluster() {
    enter("starting");
    if (!session_.start()) return;
    target_.test ? test_with_commands() : test_with_clients();
    session_.end_history();
    enter("stopping");
    session_.stop(/*saves_samples=*/std::ranges::count(intent_of_test(test_).fault_kinds, nemesis::CorruptFile::name) >
                  0);
  }

  void test_with_commands() {
    const auto continues = [this] { return supervise() == RunState::running; };
    session_.await_readiness();
    CommandLoad& commands = commands_.emplace(session_, *plan_.seed);
    commands.set_up(continues);
    const bool steps_hold = execute();
    enter("recovery");
    const bool has_recovered = session_.await_recovery({}, 0, recovery_bound());
    // A crash fails the run by itself. It must not also fail the commands, which may expect all nodes to serve.
    int restarts_left = 3;
    const auto is_down = [this](const nemesis::Node& node) {
      return session_.cluster().end_of(node) && session_.cluster().processes(node).empty();
    };
    const auto can_finish = [&] {
      if (has_recovered && restarts_left > 0 && std::ranges::any_of(session_.cluster().nodes(), is_down)) {
        --restarts_left;
        session_.start_nodes_that_are_down();
      }
      return continues() && has_recovered;
    };
    enter("waiting for drivers");
    commands.await_drivers(can_finish);
    session_.recorder().record(stage_event(stage::load_ended));
    if (!commands.has_failed() && can_finish()) await_calm();
    enter("verifying");
    commands.verify(can_finish);
    if (!steps_hold || commands.has_failed() || !can_finish() ||
        (test_.policy.stops_at_crash && session_.lost_a_node()))
      session_.recorder().record(stage_event(stage::failed));
  }

  // A test command may assume that the cluster serves when there are no faults.
  void await_calm() {
    while (faults_->with_tcp_backoff(0s) > 0s && !interrupted()) scheduler_.sleep(50ms);
    session_.await_readiness();
  }

  // False: the commands have made the remaining steps pointless.
  bool supervise_commands() {
    commands_->grant_quiet_time([this] {
      if (!faults_) return;
      session_.say(faults_suspended_note);
      faults_->heal_active();
      await_calm();
    });
    return !runs_steps_ || !(commands_->has_failed() || (commands_->has_finished_driving() && script_.is_search()));
  }

  void test_with_clients() {
    await_first_election();
    const bool steps_hold = execute();
    enter("recovery");
    bool has_failed = violated_ || !steps_hold;
    if (violated_ || (!steps_hold && script_.is_search())) {
      session_.await_majority(clients_.probe(), clients_.next_process());
    } else if (!session_.await_recovery(clients_.probe(), clients_.next_process(), recovery_bound())) {
      has_failed |= checks_liveness_;
    }
    if (has_failed) session_.recorder().record(stage_event(stage::failed));
    // This comes first, because some targets append reads to their log, which could free a stuck follower.
    if (!has_failed && checks_liveness_) compare_members();
    read_keys_back(has_failed);
    if (!has_failed && checks_liveness_) write_at_the_end();
  }

  std::chrono::nanoseconds recovery_bound() const { return faults_->with_tcp_backoff(plan_.recovery_within); }

  void compare_members() {
    enter("convergence");
    const std::vector<MemberProgress> members = executor_->await_convergence();
    if (supervise() != RunState::running) return;  // the wait was cut short
    for (const MemberProgress& member : members) session_.recorder().record(to_event(member));
  }

  void write_at_the_end() {
    enter("final write");
    FinalWrites writes = executor_->await_final_writes(clients_.acknowledged().keys_that_reject_writes());
    if (writes.accepted == 0 && writes.failure.empty() && load_wrote_after_healing_) {  // the client has no plain write
      writes.accepted = *load_wrote_after_healing_ ? 1 : 0;
      if (writes.accepted == 0) writes.excuse = "the client supports no other write with which to try longer";
      if (writes.accepted == 0) writes.failure = "no write of the load succeeded after all faults were healed";
    }
    if (supervise() == RunState::running) session_.recorder().record(to_event(writes));
  }

  void record_failed_assertions() {
    for (const FailedSdkAssertion& failure : read_sdk_assertions(working_.path()).failures)
      session_.recorder().record(harness_event(failed_assertion_event, {{"place", failure.place}}, failure.node));
  }

  // The availability check takes a long silence for a suspended harness.
  void record_silence() {
    if (load_ == nullptr || load_has_ended_ || scheduler_.now() < next_silence_check_) return;
    next_silence_check_ = scheduler_.now() + 400ms;
    const LoadCounts counts = load_->counts();
    const std::uint64_t completed = counts.ok + counts.fail + counts.info;
    if (std::exchange(completed_, completed) == completed && counts.open > 0)
      session_.recorder().record(stage_event(stage::waiting));
  }

  // After a failure, the reads only help to explain it.
  void read_keys_back(bool has_failed) {
    enter("final reads");
    std::vector<workloads::Operation> reads = clients_.final_reads();
    if (!has_failed) std::ranges::shuffle(reads, std::mt19937_64(*plan_.seed));  // so that any prefix is a fair sample
    session_.read_at_the_end(reads, {.within = has_failed ? 0s : recovery_bound(),
                                     .budget = has_failed ? 10s : plan_.recovery_within + session_.recorder().now(),
                                     .at_every_node = !has_failed && checks_liveness_ && plan_.pin.empty(),
                                     .value_bytes = plan_.value_bytes,
                                     .writes = &clients_.acknowledged(),
                                     .interrupted = interrupted,
                                     .progress = [&](std::size_t done) { show(done, reads.size()); }});
  }

  // A node may be ready long before the first election. The first faults would then hit a cluster without any data.
  void await_first_election() {
    if (load_ == nullptr) return;
    const Scheduler::Time deadline = scheduler_.now() + 2 * pace_of(target_, plan_.knobs).extra_outage;
    while (scheduler_.now() < deadline && !session_.cluster().leader() && !interrupted()) scheduler_.sleep(20ms);
  }

  // False: a step has proved the target invalid or unavailable.
  bool execute() {
    Recorder& recorder = session_.recorder();
    capture_ = script::needs_packet_capture(script_, target_) ? session_.cluster().capture_traffic() : nullptr;
    // A directed test continues to the step that fails, which explains more than the history does.
    if (script_.is_search()) online_.emplace(recorder, online_options(plan_, target_));
    recorder.record(to_event(intent_of_test(test_)));
    recorder.record(stage_event(stage::load_began));
    if (load_ != nullptr) load_->start();
    if (commands_) commands_->start_drivers();
    Executor& executor = executor_.emplace(script_, session_.target(),
                                           Executor::Context{.environment = environment_,
                                                             .faults = faults_.emplace(environment_),
                                                             .clients = clients_,
                                                             .traffic = [this] { return capture_->traffic(); },
                                                             .supervise = [this] { return supervise(); }});
    enter("load");
    runs_steps_ = true;
    const bool steps_hold = executor.run(script::Duration(test_.policy.time_limit_ns));
    runs_steps_ = false;
    if (commands_) commands_->stop_starting();
    if (load_ == nullptr && !commands_) recorder.record(stage_event(stage::load_ended));
    enter("healing");
    executor.finish();
    session_.restart_ended_nodes();
    if (load_ != nullptr) end_load(executor, /*awaits_write=*/steps_hold);
    online_.reset();
    capture_.reset();
    load_has_ended_ = true;
    return steps_hold;
  }

  // After healing, the clients continue until one of them has written: a cluster that serves reads but no writes has
  // not recovered. If that takes too long, the availability check reports it.
  void end_load(const Executor& executor, bool awaits_write) {
    enter("first write after healing");
    load_->set_paused(false);
    const std::uint64_t before = load_->counts().written;
    const Scheduler::Time deadline = scheduler_.now() + faults_->with_tcp_backoff(plan_.availability_within) + 1s;
    Scheduler::Time next_write = test_.policy.accepts_new_client ? scheduler_.now() + 100ms : Scheduler::never;
    while (awaits_write && workloads::writes(plan_.workload) && supervise() == RunState::running &&
           load_->counts().written == before && scheduler_.now() < deadline) {
      scheduler_.sleep(10ms);
      if (scheduler_.now() < next_write || load_->counts().ok == 0) continue;
      if (executor.accepts_writes()) break;
      next_write = scheduler_.now() + 250ms;
    }
    load_->stop();
    if (workloads::writes(plan_.workload)) load_wrote_after_healing_ = load_->counts().written > before;
    rethrow_failures();
    session_.recorder().record(stage_event(stage::load_ended));
  }

  RunState supervise() {
    rethrow_failures();
    record_silence();
    if (online_ && !violation_reported_) check_online();
    if (online_ && scheduler_.now() >= next_refresh_) {
      next_refresh_ = scheduler_.now() + online_look_interval;
      online_->look(load_ != nullptr ? load_->take_retired_keys() : std::vector<std::string>());
      const LoadCounts counts = load_counts();
      show(online_->checked(), online_->judges_operations() ? counts.ok + counts.fail + counts.info : 0);
    }
    // A crash ends only the steps, since it may be a known failure that must not hide another.
    if (violated_ || (runs_steps_ && test_.policy.stops_at_crash && session_.lost_a_node())) return RunState::decided;
    if (commands_ && !supervise_commands()) return RunState::decided;
    if (branch_ && !load_has_ended_ && session_.recorder().now().count() > branch_->load_until_ns)
      return RunState::decided;
    if (!session_.interrupted()) return RunState::running;
    if (load_ != nullptr) load_->begin_stop();
    return RunState::interrupted;
  }

  // Of the rest of a run with a violation only the final reads matter: they distinguish a lost write from a stale read.
  void check_online() {
    const std::optional<checker::Finding> violation = online_->violation();
    if (!violation) return;
    violation_reported_ = true;
    // The fingerprint comes only with the final check, so any known failure of this check lets the run continue.
    const bool may_be_known = std::ranges::any_of(test_.known, [&](const std::string& pattern) {
      return pattern.starts_with(violation->check + "/") || fingerprint_matches(pattern, violation->check);
    });
    violated_ = !test_.policy.keep_going && !may_be_known;
    if (violated_) faults_->abort();
    session_.tell_violation(*violation, /*ends_load=*/violated_);
    if (!violated_) return;  // pausing all nodes for a copy would be a fault of its own
    if (load_ != nullptr) load_->begin_stop();
    enter("copying node data");
    freeze_cluster(session_, *faults_, working_);
  }

  int conclude() {
    enter("checking");
    const RunCheckInput input{
        .plan = plan_,
        .target = target_,
        .folder = folder_,
        .progress = [this](std::size_t decided, std::size_t total) { show(decided, total); },
        // A signal that was recorded before has already had its effect, and must not cut the checks short.
        .cancelled = session_.interruption_recorded() ? std::function<bool()>() : interrupted};
    const auto print_verdict = [this](const CheckedRun& judged) {
      if (output_ < RunOptions::Output::summary) return;
      display_.erase();
      for (const std::string& warning : judged.warnings) os::log_warning("{}", warning);
      print_results(judged, as_typed(folder_.report()), output_ == RunOptions::Output::json);
    };
    const auto save = [this](const CheckedRun& judged) {
      save_exchanges(folder_.path(), judged.results, session_.recorder().exchanges());
      if (judged.results.verdict >= checker::Verdict::unavailable)
        session_.save_observations(folder_, judged.results, judged.history);
    };
    return check_and_report(input, {.compact = test_.policy.compact, .save_evidence = save, .tell = print_verdict});
  }

  void rethrow_failures() const {
    session_.rethrow_failures();
    for (const std::exception_ptr& failure :
         {faults_ ? faults_->failure() : nullptr, commands_ ? commands_->failure() : nullptr,
          load_ != nullptr ? load_->failure() : nullptr, online_ ? online_->failure() : nullptr}) {
      if (failure) std::rethrow_exception(failure);
    }
  }

  LoadCounts load_counts() const { return load_ != nullptr ? load_->counts() : LoadCounts(); }

  void print(const std::string& line) {
    if (output_ != RunOptions::Output::none) display_.print(line);
  }

  void enter(std::string phase) {
    phase_ = std::move(phase);
    show(0, 0);
  }

  void show(std::size_t checked, std::size_t total) {
    if (output_ < RunOptions::Output::summary) return;
    const LoadCounts counts = load_counts();
    Status status;
    status.elapsed = session_.recorder().now();
    status.duration = plan_.duration;
    status.phase = phase_;
    status.counts = {.ok = counts.ok, .fail = counts.fail, .info = counts.info};
    for (const FaultState& fault : faults_ ? faults_->active() : std::vector<FaultState>())
      status.faults.push_back(to_string(fault));
    status.leader = session_.cluster().leader().value_or("");
    status.checked = checked;
    status.total = total;
    status.live = online_.has_value();
    status.has_clients = !target_.test;
    display_.show(std::move(status));
  }

  // In the order of their construction.
  const Test& test_;
  const RunOptions::Output output_;
  const script::Script& script_ = test_.script;
  const Plan& plan_ = script_.settings;
  const bool checks_liveness_ = std::ranges::count(plan_.checks, "liveness") > 0;
  const RunDirectory &folder_, &working_;
  const std::optional<SimulationInput::Branch> branch_;
  const Target target_;
  Scheduler& scheduler_ = real_time();
  RunDisplay& display_;
  ClusterSession session_;
  ClusterClients clients_{script_, session_};
  Load* const load_ = clients_.load();
  std::optional<CommandLoad> commands_;
  FaultCutoff injector_{session_.make_injector(),
                        [this] { return branch_ && session_.recorder().now().count() > branch_->at_ns; }};
  const Environment environment_{
      .scheduler = scheduler_,
      .cluster = session_.cluster(),
      .injector = injector_,
      .control = session_.control(),
      .status = session_.observer(),
      .recorder = session_.recorder(),
      .log = [this](const std::string& line) { session_.say(line); },
      .resources = [this](const nemesis::Node& node) { return session_.cluster().resources(node); },
      .save_points = [this](const std::vector<nemesis::Point>& points) { write_points(working_, points); },
      .before_corruption = [this] { record_failed_assertions(); },
      .faults_are_suspended = [this] { return commands_ && commands_->suspends_faults(); }};
  std::optional<FaultDriver> faults_;
  std::optional<OnlineCheck> online_;
  std::unique_ptr<TrafficCapture> capture_;
  std::optional<Executor> executor_;

  std::string phase_;
  Scheduler::Time next_refresh_, next_silence_check_;
  std::optional<std::uint64_t> completed_;        // operations of the load, at the last such check
  std::optional<bool> load_wrote_after_healing_;  // nullopt: there is no load that writes
  bool runs_steps_ = false, load_has_ended_ = false;
  bool violation_reported_ = false;
  bool violated_ = false;  // so the run ends early
};

}  // namespace

int run_prepared(const PreparedRun& run, const RunDirectory& working, const std::function<void()>& before_verdict) {
  return SandboxedRun(run, working).run(before_verdict);
}

}  // namespace ordeal::harness
