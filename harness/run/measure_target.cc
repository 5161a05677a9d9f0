#include "harness/run/measure_target.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <memory>
#include <stdexcept>
#include <thread>

#include "harness/cluster/sandbox/isolation.h"
#include "harness/record/directory/test_files.h"
#include "harness/record/logs/log_tail.h"
#include "harness/run/cluster_session.h"
#include "harness/run/load/load.h"
#include "harness/run/run_life.h"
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

bool measures_snapshot_lag(const Target& target, const Plan& plan) {
  return target.activities.contains(snapshot_install_activity) && plan.nodes >= 3 && plan.hosts.empty() &&
         Capabilities(target).can({nemesis::KillSpec{}});
}

class Measurement {
 public:
  explicit Measurement(const SessionOptions& options) : plan_(options.plan), session_(options) {}

  // Fills in one value after the other, and throws at the first that cannot be measured.
  void run(Calibration& result) {
    const Duration began = now();
    if (!session_.start()) throw std::runtime_error("a node crashed during startup");
    const Duration startup = since(began);
    has_started_ = true;
    result.rate = measure_rate();
    result.startup = startup;  // only now, since a cluster that never serves has not started
    warn_about_empty_data();
    result.failover = measure_failover(Pace{.max_rate = result.rate}.request_timeout(50ms));
    if (measures_snapshot_lag(session_.target(), plan_)) result.snapshot_lag = measure_snapshot_lag(result.rate);
  }

  // False: the cluster never came up, which every run will report.
  bool stop() {
    if (has_started_) session_.stop();
    return has_started_;
  }

 private:
  using Duration = std::chrono::nanoseconds;

  struct Writers {
    Writers(Measurement& owner, const std::vector<Endpoint>& endpoints, int clients, Duration timeout)
        : generator(workloads::make_generator(owner.plan_.workload, 0)),
          load({.clients = clients,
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

  void sleep() {
    session_.rethrow_failures();
    if (session_.interrupted()) throw std::runtime_error("interrupted");
    if (session_.lost_a_node()) throw std::runtime_error("a node exited unexpectedly");
    std::this_thread::sleep_for(5ms);
  }

  // Returns how long it took until so many writes had succeeded.
  Duration await_write(const Writers& writers, const std::string& when, std::uint64_t count = 1) {
    const Duration began = now(), limit = session_.target().elects_within + 20ms * (count - 1);
    for (; writers.load.counts().written < count; sleep()) {
      if (since(began) > limit)
        throw std::runtime_error(fmt::format("no write succeeded within {} {}", duration_text(limit), when));
    }
    return since(began);
  }

  double measure_rate() {
    // A request that arrives before the first election may hang, and must not occupy one of the measured clients.
    await_write({*this, session_.endpoints(), plan_.nodes, 3s}, "of the start");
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
      for (const Duration began = now(); since(began) < session_.target().elects_within; sleep()) {
        if (const auto leader = session_.observer().find_leader(except, /*newly_elected=*/false)) return *leader;
      }
      throw std::runtime_error("the group under test elected no leader");
    };
    const std::unique_ptr<nemesis::Injector> injector = session_.make_injector();
    const nemesis::Node leader = await_leader({});
    injector->inject(++fault_id_, nemesis::Pause{}, {.nodes = {leader}});
    const Duration began = now();
    await_leader({leader});
    injector->heal(fault_id_);
    return since(began);
  }

  Duration pause_each_node(Duration timeout) {
    const std::unique_ptr<nemesis::Injector> injector = session_.make_injector();
    Duration longest{0};
    for (const Endpoint& paused : session_.endpoints()) {
      std::vector<Endpoint> others = session_.endpoints();
      std::erase(others, paused);
      injector->inject(++fault_id_, nemesis::Pause{}, {.nodes = {paused.node}});
      longest = std::max(longest, await_write({*this, others, plan_.nodes - 1, timeout}, "of pausing " + paused.node));
      injector->heal(fault_id_);
      if (longest > std::max<Duration>(3s, 2 * timeout)) break;  // that was the leader
      await_write({*this, session_.endpoints(), plan_.nodes, timeout}, "of resuming " + paused.node);
    }
    return longest;
  }

  // 64, 96, 128, 192 and so on. It cannot go back, because a leader may keep its log for a while after it has sent a
  // snapshot. 0: no affordable number was enough.
  std::uint64_t measure_snapshot_lag(double rate) {
    const auto most = static_cast<std::uint64_t>(std::clamp(10 * rate, 1024.0, 16'384.0));
    for (std::uint64_t writes = 64; writes <= most; writes += std::bit_floor(writes) / 2) {
      if (needs_snapshot_after(writes)) return writes + 128;  // it also depends on when the last snapshot was taken
    }
    os::log_warning(
        "a node that missed about {} writes logged no snapshot-install; make snapshots more frequent with the knob "
        "`snapshots: often`",
        most);
    return 0;
  }

  bool needs_snapshot_after(std::uint64_t writes) {
    const std::unique_ptr<nemesis::Injector> injector = session_.make_injector();
    const std::vector<nemesis::Node> members = session_.cluster().members();
    const nemesis::Node absent = session_.observer().find_leader({}, /*newly_elected=*/false) == members.back()
                                     ? members.front()
                                     : members.back();
    std::vector<Endpoint> others = session_.endpoints();
    std::erase_if(others, [&](const Endpoint& one) { return one.node == absent; });
    injector->inject(++fault_id_, nemesis::Kill{}, {.nodes = {absent}});
    await_write({*this, others, 32, 3s}, "of killing " + absent, writes);
    injector->heal(fault_id_);
    session_.cluster().why_not_ready(absent,
                                     std::chrono::ceil<std::chrono::milliseconds>(session_.target().ready_within));
    if (has_duty(session_.target(), absent, &Role::serves))
      await_write({*this, {{absent, session_.cluster().endpoint(absent)}}, 1, 1s}, "of restarting " + absent);
    const auto has_installed = [&](const std::filesystem::path& log) {
      return LogTail(log, present_life(log)).wrote(session_.target().activities.at(snapshot_install_activity));
    };
    // The write may have been forwarded to the leader.
    for (const Duration began = now(); since(began) < 200ms; sleep()) {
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
  std::uint64_t fault_id_ = 0;
  bool has_started_ = false;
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
  plan.nodes = std::clamp(3, file.target.nodes.least, file.target.nodes.most);
  if (!hosts.empty()) plan.nodes = std::min(plan.nodes, static_cast<int>(hosts.size()));
  plan.workload = calibration_workload(file.target);
  plan.checks = {"log-alarms", "status"};  // all writers send the same values
  plan.clients = calibration_clients;
  plan.duration = 5s;  // for a replay
  if (measures_snapshot_lag(file.target, plan) && file.target.knobs.contains("snapshots") &&
      file.target.knobs.at("snapshots").contains("often"))
    plan.knobs["snapshots"] = "often";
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
    measurement.reset();
    write_test(with_schedule({.target = slow, .build = binary}, plan), folder);
    check_and_report({.plan = plan, .target = target, .folder = folder});
    return 0;
  };
  if (run_in_sandbox_with_log(folder, inside, network) != 0) return {};
  return parse_calibration(read_file(result_file), result_file.string());
}

}  // namespace ordeal::harness
