#include "harness/run/cluster_session.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <memory>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include "harness/cluster/adapter/adapter.h"
#include "harness/cluster/builds/version.h"
#include "harness/cluster/groups/group_watch.h"
#include "harness/cluster/hosts/host_injector.h"
#include "harness/cluster/hosts/hosted_nodes.h"
#include "harness/cluster/leader/leader_tracker.h"
#include "harness/cluster/nodes/bring_up.h"
#include "harness/cluster/probes/packet_recorder.h"
#include "harness/cluster/probes/run_sampler.h"
#include "harness/record/directory/coverage_environment.h"
#include "harness/record/events/fault_event.h"
#include "harness/record/events/inferred_leader.h"
#include "harness/record/events/reason_for_end.h"
#include "harness/record/events/run_events.h"
#include "harness/record/redaction/secrets.h"
#include "harness/run/load/cluster_recovery.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/process/interruption.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/loopback_section.h"
#include "harness/spec/target/pace.h"
#include "harness/verdict/failure_evidence.h"
#include "nemesis/inject/network/firewall.h"
#include "nemesis/inject/network/relay.h"
#include "nemesis/plan/schedule.h"
#include "nemesis/plan/voting_group.h"
#include "os/log.h"
#include "simulator/guest/guest.h"

namespace ordeal::harness {
namespace {

// After a violation: how long to wait for a majority before the last reads, and how long a single read may take.
constexpr std::chrono::nanoseconds majority_within = std::chrono::seconds(5);
constexpr std::chrono::nanoseconds longest_read_after_violation = std::chrono::seconds(1);

std::string utc_now() {
  return fmt::format("{:%Y-%m-%dT%H:%M:%SZ}",
                     fmt::gmtime(std::chrono::system_clock::to_time_t(std::chrono::system_clock::now())));
}

std::string recovery_text(const NodeRecovery& node) {
  if (!node.excused.empty()) return fmt::format("{} is exempt from the liveness check: {}", node.node, node.excused);
  if (!node.after) return fmt::format("{} did NOT recover: {}", node.node, node.last_error);
  return fmt::format("{} recovered after {:.2f} s", node.node, std::chrono::duration<double>(*node.after).count());
}

std::unique_ptr<Network> make_network(const SessionOptions& options) {
  if (options.hosts != nullptr) return nullptr;
  const int count =
      cluster_size(options.target, options.plan.nodes) + added_spares(options.target, options.plan.spares);
  return std::make_unique<Network>(count, loopback_ports(options.target.loopback, count));
}

// A signal can interrupt an intercepted socket() or bind(), which otherwise never fails that way.
void require_no_interrupted_call(const NodeExit& exit) {
  static const RE2 interrupted_call("(?i)interrupted system call|EINTR");
  static const RE2 not_intercepted(R"((?i)poll|select|sleep|wait|accept|recv|futex|\bread|\bsem)");
  const std::string reason = reason_for_end(exit.last_lines);
  if (!RE2::PartialMatch(reason, interrupted_call) || RE2::PartialMatch(reason, not_intercepted)) return;
  throw std::system_error(EINTR, std::generic_category(),
                          fmt::format("{} exited after an error that the relay may have caused; use namespaces, or "
                                      "install its signal handlers with SA_RESTART",
                                      exit.node));
}

std::string firewall_of(const Network* network) {
  if (network == nullptr) return "iptables";  // the nodes run on remote hosts
  return nemesis::sandbox_firewall(network->nodes().front().network_namespace)->name();
}

}  // namespace

RunOrigin origin_of(const Target& target, const std::filesystem::path& binary, const std::string& command) {
  const char* pcap = std::getenv(pcap_variable);
  return {command, utc_now(), build_of(target, binary), pcap != nullptr && std::string_view(pcap) == "1"};
}

ClusterSession::ClusterSession(SessionOptions options)
    : options_(std::move(options)),
      network_(make_network(options_)),
      target_(with_running_adapter(options_.target, options_.folder)),
      recorder_(options_.folder.history()),
      nodes_(make_nodes()),
      cluster_(*nodes_),
      machine_(recorder_, options_.hosts != nullptr ? std::nullopt : std::optional(options_.folder.path())),
      control_(target_, cluster_) {
  // Commands and the adapter inherit these variables, as the nodes do some, and may log them.
  for (char** variable = ::environ; *variable != nullptr; ++variable)
    add_credentials(credentials_of_inherited(*variable));
  target_.client.guide = cluster_.guide();
  target_.client.access = cluster_.access();
}

ClusterSession::~ClusterSession() {
  recorder_.unlisten(observer().leader_tracker());
}

std::unique_ptr<NodeProcesses> ClusterSession::make_nodes() {
  const auto clock = [this] { return recorder_.now(); };
  const NodeProcesses::Listeners listeners{
      .exit = [this](const NodeExit& exit) { node_exited(exit); },
      .emptied = [this](const nemesis::Node& node) { recorder_.record(emptied_event(node)); },
      .outside_file =
          [this](const nemesis::OutsideFile& file) {
            try {
              recorder_.record(outside_file_event(file));
            } catch (const std::system_error&) {
              const std::lock_guard lock(cluster_failure_mutex_);
              if (!cluster_failure_) cluster_failure_ = std::current_exception();
            }
          }};
  const std::filesystem::path& folder = options_.folder.path();
  const bool watch_disks = options_.mechanisms.contains(nemesis::Mechanism::disks);
  if (options_.hosts != nullptr) {
    return std::make_unique<HostedNodes>(target_, *options_.hosts, options_.binary, folder, clock, listeners,
                                         options_.plan.spares, watch_disks);
  }
  return std::make_unique<NodeProcesses>(target_, network_->nodes(), options_.binary, folder, clock, listeners,
                                         added_spares(target_, options_.plan.spares), watch_disks);
}

std::unique_ptr<nemesis::Injector> ClusterSession::make_injector() {
  if (auto* hosted = dynamic_cast<HostedNodes*>(nodes_.get())) return make_host_injector(*hosted, &control_);
  return nemesis::make_injector(cluster_, &control_, target_.corruptible);
}

bool ClusterSession::start() {
  const Plan& plan = options_.plan;
  const auto& [command, started, build, wants_pcap, missing] = options_.origin;
  ask(simulator::guest::StartClock{recorder_.now().count()});
  recorder_.record(run_began_event({.seed = plan.seed.value(),
                                    .started = started,
                                    .command = command,
                                    .build = build,
                                    .zero_unix = std::chrono::system_clock::now().time_since_epoch() - recorder_.now(),
                                    .firewall = options_.uses_firewall ? firewall_of(network_.get()) : "",
                                    .missing = missing}));
  if (network_) {
    sampler_ = std::make_unique<RunSampler>(
        network_->nodes(), options_.folder.path(), [this] { return recorder_.now(); },
        std::chrono::milliseconds(options_.is_search && !checks_need_samples() ? 100 : 25));
    if (wants_pcap) packets_ = std::make_unique<PacketRecorder>(network_->nodes());
  } else if (wants_pcap) {
    say("--pcap is ignored: packets cannot be recorded on remote hosts");
  }
  if (!start_nodes()) {
    machine_.stop();
    recorder_.record(stage_event(stage::setup_crashed));
    stop();
    return false;
  }
  if (options_.hosts != nullptr) {
    for (const HostOfNode& host : *options_.hosts) {
      const bool spare = cluster_.spares().contains(host.node);
      say(fmt::format("{} {} on {} ({})", host.node, spare ? "is a spare" : "runs", host.connection->host(),
                      host.address));
    }
  }
  const int size = cluster_size(target_, plan.nodes);
  say(fmt::format("{} {} {} ready", size, target_.name, size == 1 ? "node is" : "nodes are"));
  if (const checker::Group group = cluster_.group_watch().under_test(); !group.name.empty()) {
    say(fmt::format("the group under test is {} ({})", group.name, fmt::join(group.members, ", ")));
    cluster_.group_watch().record_to([this](checker::Event event) { recorder_.record(std::move(event)); });
    recorder_.record(voters_event({group.members.begin(), group.members.end()}));
  }
  const bool judged = std::ranges::find(plan.checks, "status") != plan.checks.end();
  const bool awaited = nemesis::waits_for(plan.nemesis, nemesis::EventKind::behind);
  if (LeaderTracker* tracker = observer().leader_tracker())
    recorder_.listen(tracker, std::bind_front(&LeaderTracker::observe, tracker));
  const auto record = [this](checker::Event event) {
    if (const auto leader = inferred_leader_of(event)) say(to_string(*leader));
    recorder_.record(std::move(event));
  };
  // The step-down check must see for how long a node keeps its claim.
  observer().start_recording(record, judged || awaited, /*every_claim=*/target_.steps_down_within.has_value());
  return true;
}

// If the disk is full or the machine is overloaded, nodes fail to start through no fault of their own.
bool ClusterSession::start_nodes() {
  try {
    // The simulator always controls the clocks.
    if (options_.mechanisms.contains(nemesis::Mechanism::clocks) && !simulator::guest::is_active)
      cluster_.control_clocks();
    if (options_.mechanisms.contains(nemesis::Mechanism::reads)) cluster_.intercept_reads();
    bring_up(cluster_, target_);
    return true;
  } catch (const ClusterError& error) {
    rethrow_failures();
    require_space(options_.folder.path());
    const auto crashed = [](const NodeExit& exit) {
      return !exit.expected && crashed_during_setup(exit.status, exit.last_lines);
    };
    if (std::ranges::any_of(cluster_.exits(), crashed)) return false;
    const std::optional<Strain> strain = machine_.overload();
    if (strain) throw ClusterError(fmt::format("{}; {}", error.what(), words_of(*strain, options_.plan.nodes)));
    throw;
  }
}

bool ClusterSession::await_readiness() {
  using std::chrono::steady_clock;
  const auto within = std::chrono::ceil<std::chrono::milliseconds>(options_.plan.recovery_within);
  for (const nemesis::Node& node : cluster_.nodes()) cluster_.why_not_ready(node, within);
  // A new leader may still be deposed by a node that returns, and the other nodes need time to learn of it.
  const auto settling = 2 * election_timeout(target_, options_.plan.knobs);
  const auto deadline =
      steady_clock::now() + (target_.leader ? within : 2 * settling);  // an inference may never succeed
  std::optional<nemesis::Node> leader;
  bool saw_leader = false;
  for (auto since = steady_clock::now(); steady_clock::now() < deadline && !interrupted();) {
    const std::optional<nemesis::Node> previous =
        std::exchange(leader, observer().find_leader({}, /*newly_elected=*/false));
    if (!leader || leader != previous) since = steady_clock::now();
    saw_leader |= leader.has_value();
    if (steady_clock::now() - since > settling) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  return saw_leader;
}

void ClusterSession::restart_ended_nodes() {
  start_nodes_that_are_down();
  recorder_.record(stage_event(stage::healed));
}

void ClusterSession::start_nodes_that_are_down() {
  rethrow_failures();
  control_.restart_crashed();
  const std::lock_guard lock(restart_mutex_);
  for (const nemesis::Node& node : cluster_.nodes()) {
    // A node that has forgotten its vote and its log could break safety, and the run has recorded its exit anyway.
    if (!cluster_.processes(node).empty() || target_.is_volatile) continue;
    say(fmt::format("restarting {}, which had exited", node));
    cluster_.start(node);
  }
}

void ClusterSession::restart_declared_exits(const nemesis::Nodes& except) {
  const std::lock_guard lock(restart_mutex_);
  for (const nemesis::Node& node : cluster_.nodes()) {
    if (!restarts_nodes_ || except.contains(node) || !cluster_.has_exited_by_design(node)) continue;
    say(fmt::format("restarting {}, which has exited with one of its exit-messages", node));
    cluster_.start(node);
  }
}

bool ClusterSession::await_recovery(const workloads::Operation& probe, checker::Process first_process,
                                    std::chrono::nanoseconds within) {
  next_process_ = first_process;
  const RecoveryReport report = await_recovery_of(cluster_, ask_options(), probe, within, recorder_);
  next_process_ = report.next_process;
  for (const NodeRecovery& node : report.nodes) tell(node);
  return std::ranges::all_of(report.nodes,
                             [](const NodeRecovery& node) { return node.after || !node.excused.empty(); });
}

void ClusterSession::await_majority(const workloads::Operation& probe, checker::Process first_process) {
  next_process_ = first_process;
  AskOptions ask = ask_options();
  ask.timeout = std::min(ask.timeout, longest_read_after_violation);
  const RecoveryReport report = harness::await_recovery(
      ask, probe, majority_within, recorder_, nemesis::VotingGroup::of_cluster(cluster_.serving_nodes()).majority());
  next_process_ = report.next_process;
  for (const NodeRecovery& node : report.nodes) {
    if (node.after) tell(node);
  }
}

void ClusterSession::tell(const NodeRecovery& node) {
  recorder_.record(recovery_event(node));
  if (sends_requests(target_) || node.excused.empty()) say(recovery_text(node));
  if (std::ranges::count(cluster_.serving_nodes(), node.node) == 0) return;
  if (node.after || (!node.excused.empty() && !cluster_.processes(node.node).empty()))
    recovered_.push_back({.node = node.node, .address = cluster_.endpoint(node.node)});
}

void ClusterSession::read_at_the_end(const std::vector<workloads::Operation>& reads, const ReadBackOptions& options) {
  AskOptions ask = ask_options();
  ask.endpoints = recovered_;
  recorder_.record(to_event(read_back(ask, reads, options, recorder_)));
}

void ClusterSession::end_history() {
  {
    const std::lock_guard lock(restart_mutex_);
    restarts_nodes_ = false;
  }
  observer().stop_recording();
  cluster_.group_watch().stop();
  machine_.stop();
  rethrow_failures();
  interrupted();
  if (const nemesis::Relay* relay = nemesis::Relay::active(); relay != nullptr && relay->may_be_bypassed)
    recorder_.record(stage_event(stage::udp_passed));
  recorder_.record(stage_event(stage::ended));
}

// They show when a line without a timestamp was logged: before a corruption, or before another node's event.
bool ClusterSession::checks_need_samples() const {
  return options_.corrupts_files || target_.raft_events;
}

void ClusterSession::stop() {
  if (const std::shared_ptr<Adapter>& adapter = target_.client.running) {
    for (const std::string& remark : adapter->remarks()) say(redacted(remark));
    redact_file(options_.folder.path() / "adapter.log");
  }
  // Some servers take seconds to stop. A crash at the end of that is worth the wait in a part of the runs.
  if (options_.is_search && *options_.plan.seed % 4 != 0 && std::getenv(coverage_variable) == nullptr) {
    cluster_.stop_all(std::chrono::milliseconds(500));
  } else {
    for (const nemesis::Node& node : cluster_.stop_all()) say(fmt::format("{} did not stop and was killed", node));
  }
  if (sampler_) write_file(options_.folder.path() / samples_file, sampler_->finish().to_csv());
  rethrow_failures();
}

// The verdict matters more than this file, so a full disk only costs the file.
void ClusterSession::save_observations(const RunDirectory& folder, const Results& results,
                                       const HistoryDigest& history) {
  const bool has_failed = results.verdict >= checker::Verdict::unavailable;
  try {
    if (!has_failed && !checks_need_samples()) std::filesystem::remove(folder.path() / samples_file);
    if (!has_failed || !packets_) return;
    const FailureWindow window = locate_failure(results, history, folder);
    const auto capture = packets_->finish(results.zero_unix + window.from, results.zero_unix + window.to);
    write_file(folder.path() / pcap_file, capture.pcap);
    say(fmt::format("wrote {}{}", as_typed(folder.path() / pcap_file),
                    capture.complete ? "" : "; packets are missing, because there were too many to keep"));
  } catch (const std::system_error& error) {
    say(error.what());
  }
}

void ClusterSession::say(const std::string& line) {
  os::log_to_file(os::LogLevel::info, line);
  options_.print(fmt::format("{:8.3f} s  {}", std::chrono::duration<double>(recorder_.now()).count(), line));
}

void ClusterSession::tell_violation(const checker::Finding& violation, bool ends_load) {
  say(fmt::format("violation: {}", violation.summary));
  recorder_.record(
      violation_event({.time = {}, .check = violation.check, .summary = violation.summary, .ended_load = ends_load}));
}

bool ClusterSession::interrupted() {
  if (!harness::interrupted()) return false;
  if (!std::exchange(interruption_recorded_, true)) {
    say("interrupted: stopping early and checking the history so far (interrupt again to quit immediately)");
    recorder_.record(stage_event(stage::interrupted));
  }
  return true;
}

void ClusterSession::rethrow_failures() const {
  const auto rethrow = [](const std::exception_ptr& failure) {
    if (failure) std::rethrow_exception(failure);
  };
  rethrow(cluster_.observer().failure());
  rethrow(machine_.failure());
  rethrow(cluster_.group_watch().failure());
  rethrow(cluster_.failure());
  if (target_.client.running) rethrow(target_.client.running->failure());
  const std::lock_guard lock(cluster_failure_mutex_);
  rethrow(cluster_failure_);
}

std::vector<Endpoint> ClusterSession::endpoints() const {
  std::vector<Endpoint> all;
  for (const nemesis::Node& node : cluster_.serving_nodes())
    all.push_back({.node = node, .address = cluster_.endpoint(node)});
  return all;
}

// Runs on the cluster's thread, where an exception would have no caller.
void ClusterSession::node_exited(const NodeExit& exit) {
  try {
    // A node that could not write because of a full disk is not to blame.
    if (!exit.expected) require_space(options_.folder.path());
    if (!exit.expected && nemesis::Relay::active() != nullptr) require_no_interrupted_call(exit);
    recorder_.record(exit_event(exit));
  } catch (const std::system_error& error) {
    os::log_to_file(os::LogLevel::error, error.what());
    const std::lock_guard lock(cluster_failure_mutex_);
    if (!cluster_failure_) cluster_failure_ = std::current_exception();
  }
  if (exit.expected) return;
  lost_a_node_ = true;
  say(exit.was_overdue ? exit.node + " exceeded `stops-within`, and was killed"
                       : fmt::format("{} exited unexpectedly: {}", exit.node, exit.status));
  for (const std::string& line : exit.last_lines) os::log_to_file(os::LogLevel::warning, exit.node + " | " + line);
}

// The timeout leaves time for several reads, since one may be lost.
AskOptions ClusterSession::ask_options() const {
  return {.endpoints = sends_requests(target_) ? endpoints() : std::vector<Endpoint>(),
          .client = target_.client,
          .timeout = std::min(options_.plan.timeout.most, options_.plan.recovery_within / 4),
          .first_process = next_process_};
}

}  // namespace ordeal::harness
