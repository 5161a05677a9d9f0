#include "harness/execute/execute.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <utility>

#include "harness/cluster/secrets.h"
#include "harness/config/pace.h"
#include "harness/execute/cluster_clients.h"
#include "harness/execute/executor.h"
#include "harness/execute/fault_cutoff.h"
#include "harness/execute/freeze_cluster.h"
#include "harness/execute/simulated_run.h"
#include "harness/report/text/quantities.h"
#include "harness/run/before_start.h"
#include "harness/run/directory/exchanges_file.h"
#include "harness/run/process/interruption.h"
#include "harness/run/run_display.h"
#include "harness/run/run_life.h"
#include "harness/run/verdict/online_check.h"
#include "harness/script/scenario.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

// What is decided before the sandbox is entered.
struct PreparedRun {
  const RunRequest& request;
  const NodeSetup& setup;
  const RunFolder& folder;
  const Hosts& hosts;
  const RunOrigin& origin;
  std::optional<SimulationInput::Branch> branch;
  RunDisplay& display;
};

RunIntent intent_of_script(const script::Script& script) {
  std::set<std::string> kinds;
  for (const script::Step& step : script.steps) {
    if (const auto* inject = std::get_if<script::Inject>(&step.action)) kinds.insert(nemesis::kind_of(inject->fault));
    const auto* change = std::get_if<script::ChangeMember>(&step.action);
    if (change != nullptr && change->expect != script::Expect::failed && script.is_search())
      kinds.insert(nemesis::kind_of(nemesis::Membership{}));
  }
  return {{kinds.begin(), kinds.end()}, script.has_load, !script.is_search()};
}

// Everything that happens inside the sandbox.
class SandboxedRun {
 public:
  // The nodes see the run directory as `working`.
  SandboxedRun(const PreparedRun& run, const RunFolder& working)
      : request_(run.request),
        folder_(run.folder),
        working_(working),
        branch_(run.branch),
        target_(with_setup(request_.target, plan_, run.setup)),
        display_(run.display),
        session_({.plan = plan_,
                  .target = target_,
                  .binary = request_.binary,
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
    await_first_election();
    const bool steps_hold = execute();
    enter("recovery");
    bool has_failed = violated_ || !steps_hold;
    if (violated_ || (!steps_hold && script_.is_search())) {
      session_.await_majority(clients_.probe(), clients_.next_process());
    } else if (!session_.await_recovery(clients_.probe(), clients_.next_process())) {
      has_failed |= checks_liveness_;
    }
    has_failed |= session_.lost_a_node();
    if (has_failed) session_.recorder().record(stage_event(stage::failed));
    // This comes first, because some targets append reads to their log, which could free a stuck follower.
    if (!has_failed && checks_liveness_) compare_members();
    read_keys_back(has_failed);
    enter("stopping");
    session_.stop();
  }

  void compare_members() {
    enter("convergence");
    const std::vector<MemberProgress> members = executor_->await_convergence();
    if (supervise() != RunState::running) return;  // the wait was cut short
    for (const MemberProgress& member : members) session_.recorder().record(to_event(member));
  }

  // After a failure, the reads only help to explain it.
  void read_keys_back(bool has_failed) {
    enter("final reads");
    std::vector<workloads::Operation> reads = clients_.final_reads();
    if (!has_failed) std::ranges::shuffle(reads, std::mt19937_64(*plan_.seed));  // so that any prefix is a fair sample
    session_.read_at_the_end(reads, {.within = has_failed ? 0s : plan_.recovery_within,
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
    recorder.record(to_event(intent_of_script(script_)));
    recorder.record(stage_event(stage::load_began));
    if (load_ != nullptr) load_->start();
    Executor& executor = executor_.emplace(script_, session_.target(),
                                           Executor::Context{.environment = environment_,
                                                             .faults = faults_.emplace(environment_),
                                                             .clients = clients_,
                                                             .traffic = [this] { return capture_->traffic(); },
                                                             .supervise = [this] { return supervise(); }});
    enter("load");
    const bool steps_hold = executor.run(request_.time_limit);
    if (load_ == nullptr) recorder.record(stage_event(stage::load_ended));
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
    const Scheduler::Time deadline = scheduler_.now() + plan_.availability_within + 1s;
    // A scenario may have removed the nodes of all clients, so a write of a new client suffices there.
    Scheduler::Time next_write = is_scenario_ ? scheduler_.now() + 100ms : Scheduler::never;
    while (awaits_write && workloads::writes(plan_.workload) && supervise() == RunState::running &&
           load_->counts().written == before && scheduler_.now() < deadline) {
      scheduler_.sleep(10ms);
      if (scheduler_.now() < next_write || load_->counts().ok == 0) continue;
      if (executor.accepts_writes()) break;
      next_write = scheduler_.now() + 250ms;
    }
    load_->stop();
    rethrow_failures();
    session_.recorder().record(stage_event(stage::load_ended));
  }

  RunState supervise() {
    rethrow_failures();
    if (online_ && !violation_reported_) check_online();
    if (online_ && scheduler_.now() >= next_refresh_) {
      next_refresh_ = scheduler_.now() + online_look_interval;
      online_->look(load_ != nullptr ? load_->take_retired_keys() : std::vector<std::string>());
      const LoadCounts counts = load_counts();
      show(online_->checked(), online_->judges_operations() ? counts.ok + counts.fail + counts.info : 0);
    }
    // In a plan, the rest of the load can still show what a crash has done to the data. Steps would wait for the node.
    const bool ends_at_crash =
        load_ == nullptr ? script_.is_search() : is_scenario_ && script_.exploratory && script_.strict;
    if (violated_ || (ends_at_crash && session_.lost_a_node())) return RunState::decided;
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
    violated_ = !request_.keep_going;
    if (violated_) faults_->abort();
    session_.tell_violation(*violation, /*ends_load=*/violated_);
    if (!violated_) return;  // pausing all nodes for a copy would be a fault of its own
    if (load_ != nullptr) load_->begin_stop();
    enter("copying node data");
    freeze_cluster(session_, *faults_, working_);
  }

  int conclude() {
    enter("checking");
    const JudgeInput input{
        .plan = plan_,
        .target = target_,
        .folder = folder_,
        .progress = [this](std::size_t decided, std::size_t total) { show(decided, total); },
        // A signal that was recorded before has already had its effect, and must not cut the checks short.
        .cancelled = session_.interruption_recorded() ? std::function<bool()>() : interrupted};
    const auto print_verdict = [this](const Judgement& judged) {
      if (request_.output < RunRequest::Output::summary) return;
      display_.erase();
      for (const std::string& warning : judged.warnings) fmt::print(stderr, "ordeal: warning: {}\n", warning);
      print_results(judged, as_typed(folder_.report()), request_.output == RunRequest::Output::json);
    };
    const auto save = [this](const Judgement& judged) {
      save_exchanges(folder_.path(), judged.results, session_.recorder().exchanges());
      if (judged.results.verdict >= checker::Verdict::unavailable)
        session_.save_observations(folder_, judged.results, judged.history);
    };
    return judge_and_report(input, {.compact = request_.compact, .save_evidence = save, .tell = print_verdict});
  }

  void rethrow_failures() const {
    session_.rethrow_failures();
    for (const std::exception_ptr& failure :
         {faults_->failure(), load_ != nullptr ? load_->failure() : nullptr, online_ ? online_->failure() : nullptr}) {
      if (failure) std::rethrow_exception(failure);
    }
  }

  LoadCounts load_counts() const { return load_ != nullptr ? load_->counts() : LoadCounts(); }

  void print(const std::string& line) {
    if (request_.output != RunRequest::Output::none) display_.print(line);
  }

  void enter(std::string phase) {
    phase_ = std::move(phase);
    show(0, 0);
  }

  void show(std::size_t checked, std::size_t total) {
    if (request_.output < RunRequest::Output::summary) return;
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
    display_.show(std::move(status));
  }

  // In the order of their construction.
  const RunRequest& request_;
  const script::Script& script_ = request_.script;
  const Plan& plan_ = script_.settings;
  const bool is_scenario_ = std::ranges::any_of(script_.steps, &script::Step::line);
  const bool checks_liveness_ = std::ranges::count(plan_.checks, "liveness") > 0;
  const RunFolder &folder_, &working_;
  const std::optional<SimulationInput::Branch> branch_;
  const Target target_;
  Scheduler& scheduler_ = real_time();
  RunDisplay& display_;
  ClusterSession session_;
  ClusterClients clients_{script_, session_};
  Load* const load_ = clients_.load();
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
      .resources = [this](const nemesis::Node& node) { return session_.cluster().resources(node); }};
  std::optional<FaultDriver> faults_;
  std::optional<OnlineCheck> online_;
  std::unique_ptr<TrafficCapture> capture_;
  std::optional<Executor> executor_;

  std::string phase_;
  Scheduler::Time next_refresh_;
  bool load_has_ended_ = false;
  bool violation_reported_ = false;
  bool violated_ = false;  // so the run ends early
};

// Makes the request and its origin agree with the result.
SimulationInput simulation_input(RunRequest& request, RunOrigin& origin) {
  if (request.simulation.empty()) {
    origin.command += " --deterministic";
    // Otherwise a measurement that is stored later would change the run.
    if (!request.target.calibration && origin.command.find(" --calibration ") == std::string::npos)
      origin.command += " --calibration off";
    return {origin.command, origin.started, request.keep_going, request.time_limit.count(), simulated_environment()};
  }
  SimulationInput input = read_simulation(request.simulation).input;
  origin.command = input.command;
  origin.started = input.started;
  request.keep_going = input.keep_going;
  request.time_limit = script::Duration(input.time_limit_ns);
  return input;
}

// A simulation is not prepared for the faults of other seeds, so that a plan runs exactly like its scenario.
script::Script without_unscheduled_faults(script::Script script) {
  script.settings.nemesis.faults.clear();
  return script;
}

}  // namespace

ScriptRun run_script(RunRequest request) {
  const Plan& plan = request.script.settings;
  const bool simulates = request.deterministic || !request.simulation.empty();
  if (simulates) require_simulation_of(request.script);
  const NodeSetup setup = setup_for(simulates ? without_unscheduled_faults(request.script) : request.script,
                                    request.target, request.binary);
  if (plan.hosts.empty() && !simulates) require_mechanisms(setup.mechanisms);  // each host checks its own
  RunOrigin origin = origin_of(with_setup(request.target, plan, setup), request.binary, request.repeat_command);
  const SimulationInput input = simulates ? simulation_input(request, origin) : SimulationInput();
  add_credentials(credentials_of_document(parse_document(request.target_yaml, "target.yaml")));
  const Hosts hosts = connect_hosts(plan, request.target_yaml, setup);
  const RunFolder folder = new_run_folder(request.directory, request.store, plan, request.target_yaml);
  for (const auto& [name, text] : request.sources) write_file(folder.path() / name, text);
  if (request.output >= RunRequest::Output::summary) {
    const auto faults = std::ranges::count_if(request.script.steps, [](const script::Step& step) {
      return std::holds_alternative<script::Inject>(step.action);
    });
    fmt::print(stderr, "ordeal: {} on {}, {}, seed {}, {} planned\nordeal: run directory {}\n", plan.name,
               request.target.name, counted(static_cast<std::uint64_t>(plan.nodes), "node"), *plan.seed,
               counted(static_cast<std::uint64_t>(faults), "fault"), as_typed(folder.path()));
  }
  const auto inside = [&] {
    spdlog::info("{}: seed {}, target {}", plan.name, *plan.seed, request.target.name);
    RunDisplay display;
    const PreparedRun prepared{request, setup, folder, hosts, origin, input.branch, display};
    const SimulatedCluster cluster = [&](const RunFolder& working, const std::function<void()>& finish) {
      return SandboxedRun(prepared, working).run(finish);
    };
    return simulates ? run_simulated(folder, *plan.seed, {input, std::string(request.ordeal_version)}, cluster)
                     : cluster(folder, [] {});
  };
  return {folder.path(),
          run_in_sandbox_with_log(folder, inside, hosts.empty() ? SandboxNetwork::own : SandboxNetwork::of_machine)};
}

}  // namespace ordeal::harness
