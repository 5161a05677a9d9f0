#include "harness/run/measure_target.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <memory>
#include <stdexcept>
#include <thread>
#include <utility>

#include "harness/cluster/sandbox/isolation.h"
#include "harness/record/directory/test_files.h"
#include "harness/record/events/run_events.h"
#include "harness/record/logs/log_tail.h"
#include "harness/run/cluster_session.h"
#include "harness/run/executor/fault_driver.h"
#include "harness/run/load/load.h"
#include "harness/run/run_life.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/spec/target/limits_section.h"
#include "harness/spec/target/pace.h"
#include "harness/text/quantities.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

// Plain writes, or else the first workload that the target supports.
workloads::WorkloadSpec calibration_workload(const Target& target) {
  workloads::WorkloadSpec workload = workloads::RegisterSpec{.read_share = 0, .cas_share = 0};
  workloads::Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if (!Capabilities(target).can(LoadNeed{workload})) workload = Spec();
  });
  return workload;
}

bool can_measure(std::string_view activity, const Target& target, const Plan& plan) {
  return target.activities.contains(std::string(activity)) && plan.hosts.empty() &&
         (activity != snapshot_install_activity ||
          (plan.nodes >= 3 && Capabilities(target).can({nemesis::KillSpec{}})));
}

// False also if the command has one of its flags, which some servers reject the second time.
bool can_snapshot_often(const Target& target) {
  if (!target.knobs.contains("snapshots") || !target.knobs.at("snapshots").contains("often")) return false;
  const auto flag_of = [](const std::string& word) { return word.substr(0, word.find('=')); };
  return std::ranges::none_of(target.knobs.at("snapshots").at("often").arguments, [&](const std::string& word) {
    return word.starts_with('-') && std::ranges::count(target.command, flag_of(word), flag_of) > 0;
  });
}

class Measurement {
 public:
  explicit Measurement(const SessionOptions& options) : plan_(options.plan), session_(options) {}

  // Fills in one value after the other, and throws at the first that cannot be measured.
  void run(Calibration& result) {
    const Duration began = now();
    if (!session_.start()) throw std::runtime_error("a node crashed during startup");
    startup_ = since(began);
    injector_ = session_.make_injector();
    faults_.emplace(Environment{real_time(), session_.cluster(), *injector_, session_.control(), session_.observer(),
                                session_.recorder()});
    result.rate = measure_rate();
    result.startup = startup_;  // only now, since a cluster that never serves has not started
    warn_about_empty_data();
    result.failover = measure_failover(Pace{.max_rate = result.rate}.request_timeout(50ms));
    for (std::size_t i = 0; i < sized_activities.size(); ++i) {
      if (can_measure(sized_activities.at(i), session_.target(), plan_))
        result.volumes.at(i) = measure_volume(sized_activities.at(i), result.rate);
    }
  }

  // False: the cluster never came up, which every run will report.
  bool stop() {
    if (!faults_) return false;
    end_load();
    faults_->heal_all([](const nemesis::Fault& fault) { return std::holds_alternative<nemesis::Pause>(fault); });
    faults_.reset();
    session_.stop();
    return true;
  }

  // The faults so far, under load. In a replay any node may be the leader, so each fault outlasts a failover.
  script::Script as_scenario(std::chrono::nanoseconds failover) {
    const Duration rest = lap();
    for (script::Step& step : steps_) {
      auto* fault = std::get_if<script::Inject>(&step.action);
      if (fault != nullptr) fault->duration = fault->duration.value_or(rest) + failover;
    }
    steps_.push_back({script::Await{script::Elapsed{rest + 2s}}});
    return {.settings = plan_, .description = "A calibration", .has_load = true, .strict = false, .steps = steps_};
  }

 private:
  using Duration = std::chrono::nanoseconds;

  struct Writers {
    Writers(Measurement& owner, const std::vector<Endpoint>& endpoints, int clients, Duration timeout,
            std::uint64_t value_bytes = 0)
        : generator(workloads::make_generator(owner.plan_.workload, 0)),
          load({.clients = clients,
                .value_bytes = value_bytes,
                .timeout = {timeout, timeout},
                .endpoints = endpoints,
                .client = owner.session_.target().client,
                .first_process = owner.first_process_ += 1'000'000},
               *generator, owner.session_.recorder()) {
      load.start();
    }
    std::unique_ptr<workloads::Generator> generator;
    Load load;
  };

  Duration now() { return session_.recorder().now(); }
  Duration since(Duration began) { return std::chrono::ceil<std::chrono::milliseconds>(now() - began); }
  Duration lap() { return since(std::exchange(last_step_, now())); }

  FaultId inject(const nemesis::Fault& fault, const nemesis::Node& node) {
    steps_.push_back({script::Await{script::Elapsed{lap()}}});
    const script::Inject step{.fault = fault, .nodes = {node}};
    steps_.push_back({step});
    return faults_->inject(step, {.nodes = {{node, node}}}).id;
  }
  void heal(FaultId fault) {
    std::get<script::Inject>(steps_.back().action).duration = lap();
    faults_->heal(fault);
  }

  // From here on, a correct cluster may not serve the writers, so the availability check ends.
  void end_load() {
    if (std::exchange(is_under_load_, false)) session_.recorder().record(stage_event(stage::load_ended));
  }

  // Long enough for the availability check to prove an outage.
  Duration longest_wait() { return std::max(session_.target().elects_within, plan_.availability_within + 3s); }

  void sleep() {
    session_.rethrow_failures();
    if (session_.interrupted()) throw std::runtime_error("interrupted");
    if (session_.lost_a_node()) throw std::runtime_error("a node exited unexpectedly");
    // The availability check takes a long silence for a suspended harness.
    if (now() / 500ms != std::exchange(last_sleep_, now()) / 500ms)
      session_.recorder().record(stage_event(stage::waiting));
    std::this_thread::sleep_for(5ms);
  }

  // Returns how long it took until so many writes had succeeded.
  Duration await_write(const Writers& writers, const std::string& when, std::uint64_t count = 1) {
    const Duration began = now(), limit = longest_wait() + 20ms * (count - 1);
    for (; writers.load.counts().written < count; sleep()) {
      if (since(began) > limit)
        throw std::runtime_error(fmt::format("no write succeeded within {} {}", duration_text(limit), when));
    }
    return since(began);
  }

  double measure_rate() {
    // A request that arrives before the first election may hang, and must not occupy one of the measured clients.
    await_write({*this, session_.endpoints(), plan_.nodes, 3s}, "of the start");
    session_.recorder().record(stage_event(stage::load_began));
    is_under_load_ = true;
    const Writers writers(*this, session_.endpoints(), calibration_clients, 5s);
    const Duration began = now();
    while (since(began) < (writers.load.counts().written < 100 ? 4s : 1s)) sleep();
    const std::chrono::duration<double> time = since(began);
    return std::max(1.0, std::round(static_cast<double>(writers.load.counts().written) / time.count()));
  }

  // A split vote doubles a sample, so the shorter of two rounds counts, unless one round takes long already.
  Duration measure_failover(Duration timeout) {
    if (plan_.nodes < 3) return 0s;
    if (!session_.target().roles.empty()) return pause_leader();
    const Duration first = pause_each_node(timeout);
    return first > 3s ? first : std::min(first, pause_each_node(timeout));
  }

  // Writes would not show this failover, because other groups keep accepting them.
  Duration pause_leader() {
    const auto await_leader = [this](const nemesis::Nodes& except) {
      for (const Duration began = now(); since(began) < longest_wait(); sleep()) {
        if (const auto leader = session_.observer().find_leader(except, /*newly_elected=*/false)) return *leader;
      }
      throw std::runtime_error("the group under test elected no leader");
    };
    const nemesis::Node leader = await_leader({});
    const Writers writers(*this, session_.endpoints(), plan_.nodes, 2s);  // so that an outage is recorded
    const FaultId pause = inject(nemesis::Pause{}, leader);
    const Duration began = now();
    await_leader({leader});
    heal(pause);
    return since(began);
  }

  Duration pause_each_node(Duration timeout) {
    Duration longest{0};
    for (const Endpoint& paused : session_.endpoints()) {
      std::vector<Endpoint> others = session_.endpoints();
      std::erase(others, paused);
      const FaultId pause = inject(nemesis::Pause{}, paused.node);
      // Writes that are merely slower than `timeout` are no outage.
      const Writers patient(*this, others, plan_.nodes - 1, std::max<Duration>(timeout, 2s));
      longest = std::max(longest, await_write({*this, others, plan_.nodes - 1, timeout}, "of pausing " + paused.node));
      heal(pause);
      if (longest > std::max<Duration>(3s, 2 * timeout)) break;  // that was the leader
      await_write({*this, session_.endpoints(), plan_.nodes, timeout}, "of resuming " + paused.node);
    }
    return longest;
  }

  // Tries small values first, and then the largest. Unknown: no affordable volume was enough.
  Volume measure_volume(const std::string& activity, double rate) {
    const bool installs = activity == snapshot_install_activity;
    const auto measure = [&](Volume most) { return installs ? lag_for_snapshot(most) : period_of(activity, most); };
    const std::uint64_t bytes = max_value_bytes(session_.target());
    const auto writes = static_cast<std::uint64_t>(installs ? std::clamp(10 * rate, 1024.0, 16'384.0) : 512);
    Volume volume = measure({writes});
    if (volume.writes == 0 && bytes > 0) {
      end_load();
      volume = measure({std::min(writes, session_.target().limits.state_bytes / bytes * 2 / 3), bytes});
    }
    if (volume.writes == 0)
      os::log_warning("{} writes, small or large, caused no {}; make it more frequent with the knob `snapshots: often`",
                      writes, activity);
    return volume;
  }

  // 64, 96, 128, 192 and so on; without a knob, success is unlikely, so the steps are larger. It cannot go back,
  // because a leader may keep its log for a while after it has sent a snapshot.
  Volume lag_for_snapshot(Volume most) {
    const bool is_small = most.value_bytes == 0, is_fine = is_small && !plan_.knobs.empty();
    for (std::uint64_t writes = is_small ? 64 : 16; writes <= most.writes;
         writes += is_fine ? std::bit_floor(writes) / 2 : 3 * writes) {
      // It also depends on when the last snapshot was taken.
      if (needs_snapshot_after({writes, most.value_bytes}))
        return {is_small ? writes + 128 : 2 * writes, most.value_bytes};
    }
    return {};
  }

  // The writes between two occurrences at one node, and a quarter more.
  Volume period_of(const std::string& activity, Volume most) {
    std::vector<LogTail> logs;
    for (const std::filesystem::path& log : session_.cluster().outputs(session_.cluster().members().front()))
      logs.emplace_back(log).count(session_.target().activities.at(activity));
    const Writers writers(*this, session_.endpoints(), 4, 5s, most.value_bytes);
    std::optional<std::uint64_t> first;
    for (std::uint64_t written = 0; written < first.value_or(0) + most.writes;) {
      await_write(writers, "of the previous write", written + 1);
      written = writers.load.counts().written;
      const auto has_logged = [&](LogTail& log) { return log.wrote(session_.target().activities.at(activity)); };
      if (std::ranges::count_if(logs, has_logged) == 0) continue;
      if (first) return {(written - *first) * 5 / 4 + 1, most.value_bytes};
      first = written;
    }
    return {};
  }

  bool needs_snapshot_after(Volume volume) {
    const std::vector<nemesis::Node> members = session_.cluster().members();
    const nemesis::Node absent = session_.observer().find_leader({}, /*newly_elected=*/false) == members.back()
                                     ? members.front()
                                     : members.back();
    std::vector<Endpoint> others = session_.endpoints();
    std::erase_if(others, [&](const Endpoint& one) { return one.node == absent; });
    const FaultId kill = inject(nemesis::Kill{}, absent);
    await_write({*this, others, volume.value_bytes > 0 ? 4 : 32, 3s, volume.value_bytes}, "of killing " + absent,
                volume.writes);
    end_load();
    heal(kill);
    session_.cluster().why_not_ready(absent,
                                     std::chrono::ceil<std::chrono::milliseconds>(session_.target().ready_within));
    if (has_duty(session_.target(), absent, &Role::serves))
      await_write({*this, {{absent, session_.cluster().endpoint(absent)}}, 1, 1s}, "of restarting " + absent);
    const auto has_installed = [&](const std::filesystem::path& log) {
      return LogTail(log, present_life(log)).wrote(session_.target().activities.at(snapshot_install_activity));
    };
    // The write may have been forwarded to the leader.
    for (const Duration began = now(); since(began) < std::max<Duration>(200ms, startup_ / 4); sleep()) {
      if (std::ranges::any_of(session_.cluster().outputs(absent), has_installed)) return true;
    }
    return false;
  }

  // Only the user knows whether that is the design or a bug.
  void warn_about_empty_data() {
    std::error_code ignored;
    if (session_.target().is_volatile || !session_.cluster().stores_data("n1") || !plan_.hosts.empty()) return;
    if (!std::filesystem::is_empty(session_.cluster().data_folder("n1"), ignored)) return;
    os::log_warning(
        "n1 wrote nothing to ${{data}}; if the target keeps nothing on disk, add `storage: "
        "memory` to its file, or restarts will be reported as data loss");
  }

  const Plan& plan_;
  ClusterSession session_;
  checker::Process first_process_ = 0;
  std::vector<script::Step> steps_;  // that repeat the measurement
  Duration startup_{0}, last_step_{0}, last_sleep_{0};
  std::unique_ptr<nemesis::Injector> injector_;
  std::optional<FaultDriver> faults_;  // while the cluster runs
  bool is_under_load_ = false;
};

}  // namespace

Calibration measure_target(const TargetFile& file, const std::filesystem::path& binary,
                           const std::vector<std::string>& hosts, const std::filesystem::path& directory) {
  // Until more is known the target counts as slow, which lengthens the timeouts that its file does not declare.
  const TargetFile slow = with_calibration(file, {.startup = 12s, .failover = 4s});
  Plan plan;
  plan.name = "calibration";
  plan.seed = 0;
  plan.hosts = hosts;
  plan.nodes = nearest_size(file.target, 3);
  if (!hosts.empty()) plan.nodes = std::min(plan.nodes, static_cast<int>(hosts.size()));
  plan.workload = calibration_workload(file.target);
  plan.checks = {"availability", "log-alarms", "status"};  // all writers send the same values
  plan.availability_within = file.target.elects_within;
  plan.clients = calibration_clients;
  plan.duration = 5s;  // for a replay without faults
  if (!file.target.activities.empty() && can_snapshot_often(file.target)) plan.knobs["snapshots"] = "often";
  const NodeSetup setup = setup_for({.settings = plan}, slow.target, binary);
  const Target target = with_setup(slow.target, plan, setup);
  const SandboxNetwork network = hosts.empty() ? network_for(target, binary) : SandboxNetwork::of_machine;
  const Hosts connected = connect_hosts(plan, slow.yaml, setup);
  const RunDirectory folder = RunDirectory::create_at(directory);
  const std::filesystem::path result_file = folder.path() / "calibration.yaml";
  const auto inside = [&] {
    Calibration result;
    std::optional<Measurement> measurement;
    try {
      measurement
          .emplace(SessionOptions{.plan = plan,
                                  .target = target,
                                  .binary = binary,
                                  .folder = folder,
                                  .origin = origin_of(target, binary, /*command=*/""),
                                  .mechanisms = setup.mechanisms,
                                  .print = [](const std::string&) {},
                                  .hosts = connected.empty() ? nullptr : &connected})
          .run(result);
    } catch (const std::runtime_error& error) {
      os::log_warning("the calibration is incomplete (logs in {}): {}", as_typed(directory), error.what());
    }
    write_file(result_file, to_yaml(result));
    if (!measurement || !measurement->stop()) return 0;
    script::Script steps = measurement->as_scenario(result.failover > 0s ? result.failover : 4s);
    steps.settings.rate = result.rate;
    steps.exploratory = true;
    measurement.reset();
    try {
      write_test(with_script({.target = slow, .build = binary}, steps), folder);
    } catch (const ConfigError&) {  // a scenario cannot name the nodes of every role
      write_test(with_schedule({.target = slow, .build = binary}, plan), folder);
    }
    check_and_report({.plan = plan, .target = target, .folder = folder});
    return 0;
  };
  if (run_in_sandbox_with_log(folder, inside, network) != 0) return {};
  return parse_calibration(read_file(result_file), result_file.string());
}

}  // namespace ordeal::harness
