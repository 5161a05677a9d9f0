#include "harness/run/run.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <chrono>
#include <functional>
#include <memory>
#include <thread>
#include <utility>

#include "harness/config/client_abilities.h"
#include "harness/config/nemesis_section.h"
#include "harness/report/text/quantities.h"
#include "harness/run/before_start.h"
#include "harness/run/cluster_session.h"
#include "harness/run/freeze_cluster.h"
#include "harness/run/load/load.h"
#include "harness/run/nemesis_player.h"
#include "harness/run/process/interruption.h"
#include "harness/run/record/run_events.h"
#include "harness/run/run_display.h"
#include "harness/run/run_life.h"
#include "harness/run/verdict/online_check.h"
#include "nemesis/plan/schedule.h"
#include "nemesis/plan/schedule_text.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// Separates the random numbers for the schedule from those for the workload, so that the schedule of a seed does not
// change when the workload draws one number more.
constexpr std::uint64_t schedule_stream = 0x5c4ed01e;

nemesis::Schedule drawn_schedule(const Plan& plan) {
  const nemesis::NemesisSpec faults = nemesis::feasible(plan.nemesis, node_names(plan.nodes));
  return nemesis::draw_schedule(faults, plan.duration, *plan.seed ^ schedule_stream);
}

// Everything that happens inside the sandbox. Members are made in their order, and destroyed in reverse.
class Run {
 public:
  Run(const RunRequest& request, const RunFolder& folder, const Hosts& hosts, nemesis::Schedule schedule)
      : request_(request),
        plan_(request.plan),
        folder_(folder),
        session_({.plan = plan_,
                  .target = request.target,
                  .binary = request.binary,
                  .folder = folder,
                  .repeat_command = request.repeat_command,
                  .mechanisms = mechanisms_for(plan_.nemesis),
                  .print = [this](const std::string& line) { display_.print(line); },
                  .hosts = hosts.empty() ? nullptr : &hosts}),
        generator_(workloads::make_generator(plan_.workload, *plan_.seed)),
        load_(load_options(), *generator_, session_.recorder()),
        nemesis_(
            std::move(schedule), session_.cluster(), session_.make_injector(), session_.recorder(),
            [this](const std::string& line) { session_.say(line); }, &session_.observer()) {}

  int story() {
    show("starting");
    if (!session_.start()) return conclude();
    load_under_faults();
    show("recovery");
    if (violated_) {
      session_.await_majority(generator_->probe(), load_.next_process());
    } else {
      session_.await_recovery(generator_->probe(), load_.next_process());
    }
    const std::vector<workloads::Operation> reads = generator_->final_reads();
    session_.read_at_the_end(reads, [&](std::size_t done) { show("final reads", done, reads.size()); });
    show("stopping");
    session_.stop();
    return conclude();
  }

 private:
  void load_under_faults() {
    session_.recorder().record(stage_event(stage::load_began));
    const Clock::time_point began = Clock::now();
    load_.start();
    nemesis_.start();
    OnlineCheck online(session_.recorder(), online_options(plan_, request_.target));
    const bool whole = load_until(online, "load", [&] { return Clock::now() - began >= plan_.duration; });
    if (!whole) load_.stop();
    show("healing");
    nemesis_.finish();
    rethrow_failures();
    session_.restart_ended_nodes();
    if (whole && workloads::writes(plan_.workload)) await_write(online);
    load_.stop();
    rethrow_failures();
    session_.recorder().record(stage_event(stage::load_ended));
  }

  // After healing, clients go on until one of them has written something: a cluster that answers reads but takes no
  // writes has not recovered. If this takes too long, the availability check reports it.
  void await_write(OnlineCheck& online) {
    const std::uint64_t before = load_.counts().written;
    const Clock::time_point give_up = Clock::now() + plan_.availability_within + 1s;
    load_until(online, "first write after healing",
               [&] { return load_.counts().written > before || Clock::now() >= give_up; });
  }

  // False: the load was cut short.
  bool load_until(OnlineCheck& online, const std::string& phase, const std::function<bool()>& enough) {
    while (!cut_short(online)) {
      if (enough()) return true;
      std::this_thread::sleep_for(online_look_interval);
      online.look(load_.take_retired_keys());
      const LoadCounts counts = load_.counts();
      const std::uint64_t returned = counts.ok + counts.fail + counts.info;
      show(phase, online.checked(), online.judges_operations() ? returned : 0, /*live=*/true);
    }
    return false;
  }

  // Whether the load must end early. Prints and records the reason once.
  bool cut_short(const OnlineCheck& online) {
    rethrow_failures();
    if (const std::exception_ptr failure = online.failure()) std::rethrow_exception(failure);
    if (session_.interrupted()) return true;
    const std::optional<checker::Finding> violation = online.violation();
    if (!violation || std::exchange(violation_said_, true)) return false;
    if (!request_.keep_going) nemesis_.cease();
    session_.tell_violation(*violation, /*ends_load=*/!request_.keep_going);
    // The user wants no interruption; stopping all nodes for a copy would be a fault of its own.
    if (request_.keep_going) return false;
    violated_ = true;
    load_.begin_stop();
    show("copying node data");
    freeze_cluster(session_, nemesis_, folder_);
    // Of the rest of the run only the final reads are needed: they distinguish a lost write from a stale read. Healing
    // first lets open requests end sooner.
    show("healing");
    nemesis_.finish();
    return true;
  }

  int conclude() {
    const JudgeInput input{
        .plan = plan_,
        .target = request_.target,
        .folder = folder_,
        .progress = [this](std::size_t decided, std::size_t total) { show("checking", decided, total); },
        // A signal that was recorded before has already had its effect, and must not cut the judgement short.
        .cancelled = session_.interruption_recorded() ? std::function<bool()>() : interrupted};
    const auto tell = [this](const Judgement& judged) {
      display_.erase();
      print_results(judged.results, as_typed(folder_.report()), request_.json);
    };
    return judge_and_report(input, {.compact = request_.compact, .tell = tell});
  }

  LoadOptions load_options() const {
    LoadOptions options;
    options.clients = plan_.clients;
    options.rate = plan_.rate;
    options.bursts = plan_.bursts;
    options.seed = *plan_.seed;
    options.value_bytes = plan_.value_bytes;
    options.timeout = plan_.timeout;
    options.client = session_.target().client;
    options.read_modes = read_modes_of(plan_.workload, options.client);
    options.endpoints = session_.endpoints();
    if (!plan_.pin.empty()) std::erase_if(options.endpoints, [this](const auto& one) { return one.node != plan_.pin; });
    return options;
  }

  void rethrow_failures() const {
    session_.rethrow_failures();
    for (const std::exception_ptr& failure : {load_.failure(), nemesis_.failure()}) {
      if (failure) std::rethrow_exception(failure);
    }
  }

  void show(const std::string& phase, std::size_t checked = 0, std::size_t total = 0, bool live = false) {
    const LoadCounts counts = load_.counts();
    Status status;
    status.elapsed = session_.recorder().now();
    status.duration = plan_.duration;
    status.phase = phase;
    status.counts = {.ok = counts.ok, .fail = counts.fail, .info = counts.info};
    status.faults = nemesis_.active();
    status.leader = session_.cluster().leader().value_or("");
    status.checked = checked;
    status.total = total;
    status.live = live;
    display_.show(std::move(status));
  }

  const RunRequest& request_;
  const Plan& plan_;
  const RunFolder& folder_;
  RunDisplay display_;
  ClusterSession session_;
  std::unique_ptr<workloads::Generator> generator_;
  Load load_;
  NemesisPlayer nemesis_;
  bool violation_said_ = false;
  bool violated_ = false;  // so the run ends early
};

}  // namespace

int run(const RunRequest& request) {
  const Plan& plan = request.plan;
  require_target_for(plan.nemesis, request.target, request.binary);
  if (plan.hosts.empty()) require_mechanisms(mechanisms_for(plan.nemesis));  // else each host checks its own
  const Hosts hosts =
      connect_hosts(plan, request.target_yaml, programs_for(plan.nemesis, request.target, request.binary));
  const nemesis::Schedule schedule = request.schedule ? *request.schedule : drawn_schedule(plan);
  const RunFolder folder = new_run_folder(request.folder, request.store, plan, request.target_yaml);
  write_file(folder.schedule(), nemesis::to_json_lines(schedule));
  fmt::print(stderr, "ordeal: {} on {}, {}, seed {}, {} planned\nordeal: run directory {}\n", plan.name,
             request.target.name, counted(static_cast<std::uint64_t>(plan.nodes), "node"), *plan.seed,
             counted(schedule.size(), "fault"), as_typed(folder.path()));
  const auto story = [&] {
    spdlog::info("{}: seed {}, target {}", plan.name, *plan.seed, request.target.name);
    return Run(request, folder, hosts, schedule).story();
  };
  return run_in_sandbox_with_log(folder, story, hosts.empty() ? SandboxNetwork::own : SandboxNetwork::of_machine);
}

}  // namespace ordeal::harness
