#include "harness/run/sandboxed_run.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <set>
#include <utility>

#include "harness/record/directory/exchanges_file.h"
#include "harness/record/directory/points_file.h"
#include "harness/record/logs/sdk_assertions.h"
#include "harness/record/results/stored_json.h"
#include "harness/run/executor/cluster_clients.h"
#include "harness/run/executor/executor.h"
#include "harness/run/executor/fault_cutoff.h"
#include "harness/run/freeze_cluster.h"
#include "harness/run/images/crash_images.h"
#include "harness/run/load/run_load.h"
#include "harness/run/process/interruption.h"
#include "harness/run/run_life.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/capabilities.h"
#include "harness/verdict/online_check.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

RunIntent intent_of_test(const Test& test) {
  const script::Script& script = test.script;
  std::set<std::string> kinds;
  for (const script::Step& step : script.steps) {
    if (const auto* inject = std::get_if<script::Inject>(&step.action)) kinds.insert(nemesis::kind_of(inject->fault));
    const auto* change = std::get_if<script::ChangeMember>(&step.action);
    if (change != nullptr && change->expect != script::Expect::failed && script.is_search())
      kinds.insert(nemesis::kind_of(nemesis::Membership{}));
  }
  const auto step_down =
      script.arguments.empty() ? step_down_limit(test.target.target, script.settings.knobs) : std::nullopt;
  const bool has_clients = sends_requests(test.target.target);
  return {{kinds.begin(), kinds.end()},
          script.has_load && has_clients,
          !script.is_search(),
          test.policy.checks_steps,
          has_clients ? test.policy.min_operations : 0,
          /*has_final_write=*/true,
          step_down.value_or(std::chrono::nanoseconds(0))};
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
        session_(
            {.plan = plan_,
             .target = target_,
             .binary = test_.build,
             .folder = working,
             .origin = run.origin,
             .mechanisms = run.setup.mechanisms,
             .uses_firewall = run.setup.uses_firewall,
             .print = [this](const std::string& line) { print(line); },
             .hosts = run.hosts.empty() ? nullptr : &run.hosts,
             .corrupts_files = std::ranges::count(intent_of_test(test_).fault_kinds, nemesis::CorruptFile::name) > 0,
             .is_search = script_.exploratory}) {}

  int run(const std::function<void()>& before_verdict) {
    test_cluster();
    before_verdict();
    return conclude();
  }

 private:
  void test_cluster() {
    enter("starting");
    if (!session_.start()) return;
    load_ = make_load({test_, session_, clients_, faults_, executor_, [this] { return supervise(); },
                       std::bind_front(&SandboxedRun::enter, this)});
    load_->prepare();
    const bool steps_hold = execute();
    if (executor_->has_lost_cluster()) {
      session_.recorder().record(stage_event(stage::failed));
      session_.end_history();
      return session_.stop();
    }
    enter("recovery");
    const bool has_recovered = load_->recover(/*is_decided=*/violated_ || (!steps_hold && script_.is_search()));
    const bool has_failed = !steps_hold || !has_recovered;
    if (has_failed) session_.recorder().record(stage_event(stage::failed));
    if (!load_->verify(has_failed) && !has_failed) session_.recorder().record(stage_event(stage::failed));
    session_.end_history();
    enter("stopping");
    const bool starts_images = test_.policy.takes_images && !has_failed && !session_.lost_a_node();
    if (starts_images) session_.cluster().stop_all();  // a search would not wait for a clean stop
    session_.stop();
    if (starts_images) start_on_images();
  }

  void start_on_images() {
    enter("starting nodes on crash images");
    const auto must_stop = [this] {
      return interrupted() || session_.recorder().now().count() > test_.policy.time_limit_ns;
    };
    write_file(working_.path() / images_file, to_json_line(images_.start_nodes(must_stop)));
  }

  void record_failed_assertions() {
    for (const FailedSdkAssertion& failure : read_sdk_assertions(working_.path()).failures)
      session_.recorder().record(harness_event(failed_assertion_event, {{"place", failure.place}}, failure.node));
  }

  // False: a step has proved the target invalid or unavailable.
  bool execute() {
    Recorder& recorder = session_.recorder();
    capture_ = script::needs_packet_capture(script_, target_) ? session_.cluster().capture_traffic() : nullptr;
    // A directed test continues to the step that fails, which explains more than the history does.
    if (script_.is_search()) online_.emplace(recorder, online_options(plan_, target_));
    recorder.record(to_event(intent_of_test(test_)));
    const bool begins_with_fault =
        !script_.steps.empty() && std::holds_alternative<script::Inject>(script_.steps.front().action);
    const bool has_served = !begins_with_fault || load_->await_first_write();
    recorder.record(stage_event(stage::load_began));
    load_->start();
    Executor& executor =
        executor_.emplace(RunContext{script_, session_.target(), environment_, faults_.emplace(environment_), clients_,
                                     [this] { return supervise(); }},
                          [this] { return capture_->traffic(); });
    enter("load");
    runs_steps_ = true;
    const bool steps_hold = !has_served || executor.run(script::Duration(test_.policy.time_limit_ns));
    runs_steps_ = false;
    load_->end_steps();
    enter("healing");
    executor.finish();
    if (!executor.has_lost_cluster()) session_.restart_ended_nodes();
    load_->end(steps_hold);
    online_.reset();
    capture_.reset();
    load_has_ended_ = true;
    return steps_hold;
  }

  RunState supervise() {
    rethrow_failures();
    const bool has_use = load_->supervise();
    if (online_ && !violation_reported_) check_online();
    if (online_ && scheduler_.now() >= next_refresh_) {
      next_refresh_ = scheduler_.now() + online_look_interval;
      online_->look(background_ != nullptr ? background_->take_retired_keys() : std::vector<std::string>());
      const LoadCounts counts = load_counts();
      show(online_->checked(), online_->judges_operations() ? counts.ok + counts.fail + counts.info : 0);
    }
    // A crash ends only the steps, since it may be a known failure that must not hide another.
    if (violated_ || (runs_steps_ && test_.policy.stops_at_crash && session_.lost_a_node())) return RunState::decided;
    if (runs_steps_ && !has_use) return RunState::decided;
    if (branch_ && !load_has_ended_ && session_.recorder().now().count() > branch_->load_until_ns)
      return RunState::decided;
    if (!session_.interrupted()) return RunState::running;
    if (background_ != nullptr) background_->begin_stop();
    return RunState::interrupted;
  }

  // Of the rest of a run with a violation only the final reads matter: they distinguish a lost write from a stale read.
  void check_online() {
    const std::optional<checker::Finding> violation = online_->violation();
    if (!violation) return;
    violation_reported_ = true;
    // The fingerprint comes only with the final check, so any known failure of this check lets the run continue.
    const bool may_be_known = std::ranges::any_of(
        test_.known, [&](const KnownPattern& known) { return may_match_check(known.failure, violation->check); });
    violated_ = !test_.policy.keep_going && !may_be_known;
    if (violated_) faults_->abort();
    session_.tell_violation(*violation, /*ends_load=*/violated_);
    if (!violated_) return;  // pausing all nodes for a copy would be a fault of its own
    if (background_ != nullptr) background_->begin_stop();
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
      if (judged.results.verdict != checker::Verdict::valid)
        save_exchanges(folder_.path(), judged.results, session_.recorder().exchanges());
      session_.save_observations(folder_, judged.results, judged.history);
    };
    return check_and_report(input, {.compact = test_.policy.compact, .save_evidence = save, .tell = print_verdict});
  }

  void rethrow_failures() const {
    session_.rethrow_failures();
    for (const auto& failure : {faults_ ? faults_->failure() : nullptr, online_ ? online_->failure() : nullptr,
                                executor_ ? executor_->failure() : nullptr}) {
      if (failure) std::rethrow_exception(failure);
    }
  }

  LoadCounts load_counts() const { return background_ != nullptr ? background_->counts() : LoadCounts(); }

  void print(const std::string& line) {
    if (output_ != RunOptions::Output::none) display_.print(line);
  }

  void enter(const std::string& phase, std::size_t done = 0, std::size_t total = 0) {
    phase_ = phase;
    show(done, total);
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
    status.has_clients = sends_requests(target_);
    display_.show(std::move(status));
  }

  // In the order of their construction.
  const Test& test_;
  const RunOptions::Output output_;
  const script::Script& script_ = test_.script;
  const Plan& plan_ = script_.settings;
  const RunDirectory &folder_, &working_;
  const std::optional<SimulationInput::Branch> branch_;
  const Target target_;
  Scheduler& scheduler_ = real_time();
  RunDisplay& display_;
  ClusterSession session_;
  ClusterClients clients_{script_, session_};
  Load* const background_ = clients_.load();  // nullptr: the script has no clients besides its steps
  std::unique_ptr<RunLoad> load_;
  CrashImages images_{session_.cluster(), target_, working_.path()};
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
      .before_file_operation =
          [this](const nemesis::Node& node, const nemesis::Point& point, const nemesis::UndoLog& disk) {
            if (test_.policy.takes_images) images_.take(node, point, disk);
          },
      .before_corruption = [this] { record_failed_assertions(); },
      .faults_are_suspended = [this] { return load_->suspends_faults(); },
      .restart_nodes =
          std::ranges::all_of(target_.exit_messages,
                              [](const ExitMessage& one) { return one.when == ExitMessage::Condition::removed; })
              ? std::function<void(const nemesis::Nodes&)>()
              : std::bind_front(&ClusterSession::restart_declared_exits, &session_)};
  std::optional<FaultDriver> faults_;
  std::optional<OnlineCheck> online_;
  std::unique_ptr<TrafficCapture> capture_;
  std::optional<Executor> executor_;

  std::string phase_;
  Scheduler::Time next_refresh_;
  bool runs_steps_ = false, load_has_ended_ = false;
  bool violation_reported_ = false;
  bool violated_ = false;  // so the run ends early
};

}  // namespace

int run_prepared(const PreparedRun& run, const RunDirectory& working, const std::function<void()>& before_verdict) {
  return SandboxedRun(run, working).run(before_verdict);
}

}  // namespace ordeal::harness
