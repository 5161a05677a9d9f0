#include "harness/run/load/command_load.h"

#include <fmt/format.h>

#include "harness/cluster/nodes/process_table.h"
#include "harness/cluster/sandbox/init.h"
#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/sdk_assertions.h"
#include "harness/run/process/interruption.h"
#include "nemesis/inject/disk/node_disk.h"

namespace ordeal::harness {
namespace {

constexpr std::chrono::milliseconds command_poll_interval{20}, command_start_interval{50};

}  // namespace

CommandLoad::CommandLoad(Run run, const TestSpec& test) : run_(std::move(run)), test_(test) {
  for (const TestTemplate& commands : templates_) {
    for (const TestCommand& command : commands)
      session_.recorder().record(to_event(CommandEvent{command.name, command.kind}));
  }
  task_ = scheduler_.start([this] {
    const std::lock_guard lock(mutex_);
    advance();
    return scheduler_.now() + command_poll_interval;
  });
}

void CommandLoad::prepare() {
  if (const std::string why = site_.make_tmp_private(); !why.empty())
    session_.say("the test commands share /tmp with other runs: " + why);
  had_leader_ = session_.await_readiness() && session_.target().leader;
  run_alone(schedule_.setup());
  {
    const std::lock_guard lock(mutex_);
    evidence_.setup_checks = read_sdk_assertions(site_.run_directory()).checks;
    evidence_.has_daemons = !with_children_.empty();
    evidence_.saw_packets = test_.needs_traffic && loopback_subnet().empty();  // the relay does not see the commands
    if (evidence_.saw_packets)
      capture_ = capture_traffic_here(session_.cluster(), {}, session_.cluster().all_nodes(),
                                      [this] { return session_.recorder().now(); });
    next_start_ = scheduler_.now();
    advance();
  }
  await_traffic();
}

void CommandLoad::await_traffic() {
  run_.show("waiting for the drivers' first request", 0, 0);
  for (const auto deadline = scheduler_.now() + test_.within; scheduler_.now() < deadline;
       scheduler_.sleep(command_poll_interval)) {
    if (!continues() || has_failed_ || has_finished_driving_ || session_.lost_a_node()) return;
    const std::lock_guard lock(mutex_);
    if (!capture_ || evidence_.first_traffic.count() > 0) return;
  }
  session_.say("no request of the drivers has reached a node; the faults begin anyway");
}

bool CommandLoad::recover(bool) {
  const bool is_ready =
      session_.await_recovery({}, 0, run_.faults->with_tcp_backoff(run_.test.script.settings.recovery_within));
  has_recovered_ = is_ready;
  // A node that crashes meanwhile may have been the leader, and is restarted only by continues().
  const auto has_no_leader = [this] {
    return !has_failed_ && continues() && !await_calm() && had_leader_ && !interrupted();
  };
  const bool lost_leader = has_no_leader() && (!session_.lost_a_node() || has_no_leader());
  has_recovered_ = is_ready && !lost_leader;
  restarts_before_calm_ = restarts_;
  run_.show("waiting for drivers", 0, 0);
  end_drivers();
  const std::lock_guard lock(mutex_);
  capture_.reset();
  evidence_.lost_leader = lost_leader;
  const NodeProcesses& cluster = session_.cluster();
  for (const nemesis::Node& node : cluster.all_nodes()) {
    if (std::ranges::count(site_.present_nodes(), node) == 0) evidence_.absent.push_back(cluster.address(node));
    if (cluster.disk(node) != nullptr && cluster.disk(node)->damaged())
      evidence_.absent.push_back(cluster.data_folder(node));
  }
  session_.recorder().record(to_event(evidence_));
  session_.recorder().record(stage_event(stage::load_ended));
  return *has_recovered_;
}

// A verifier may assume that nothing else changes the data, apart from what the setup has started.
void CommandLoad::end_drivers() {
  {
    const std::lock_guard lock(mutex_);
    next_start_ = Scheduler::never;
    // A driver that is killed may not have written all of its history.
    if (schedule_.verifier() && schedule_.verifier()->kind == CommandKind::eventually && !test_.history)
      end_all(CommandEvent::State::stopped, is_driver);
  }
  site_.ask_drivers_to_exit();
  await_exits();
  const std::lock_guard lock(mutex_);
  for (CommandProcess& ended : with_children_) {
    if (runs_under_faults(ended.state().kind)) ended.kill_children();
  }
}

bool CommandLoad::verify(bool) {
  if (!has_failed_ && continues() && restarts_ > restarts_before_calm_) await_calm();
  run_.show("verifying", 0, 0);
  run_alone(schedule_.verifier());
  const bool holds = !has_failed_ && continues() && !(run_.test.policy.stops_at_crash && session_.lost_a_node());
  task_.reset();
  for (CommandProcess& ended : with_children_) ended.kill_children();
  site_.save_files();
  return holds;
}

// A crash fails the run by itself. It must not also fail the commands, which may expect all nodes to serve.
bool CommandLoad::continues() {
  const auto is_down = [&cluster = session_.cluster()](const nemesis::Node& node) {
    return cluster.end_of(node) && cluster.processes(node).empty();
  };
  if (has_recovered_ == true && std::ranges::any_of(site_.present_nodes(), is_down) && restarts_++ < 3)
    session_.start_nodes_that_are_down();
  return run_.supervise() == RunState::running && has_recovered_ != false;
}

// A test command may assume that the cluster serves when there are no faults. False: it has no leader.
bool CommandLoad::await_calm() {
  while (run_.faults->with_tcp_backoff({}).count() > 0 && !interrupted()) scheduler_.sleep(command_start_interval);
  return session_.await_readiness();
}

bool CommandLoad::supervise() {
  if (task_->failure()) std::rethrow_exception(task_->failure());
  for (const auto& [file, duration] : site_.quiet_requests()) {
    const Scheduler::Time granted = quiet_until_.exchange(Scheduler::never);
    if (granted <= scheduler_.now() && run_.faults) {
      session_.say(faults_suspended_note);
      run_.faults->heal_active();
      await_calm();
    }
    quiet_until_ = std::max(granted, scheduler_.now() + duration + 2 * command_start_interval);  // the command polls
    std::filesystem::remove(file);
    const std::lock_guard lock(mutex_);
    evidence_.quiet += quiet_until_.load() - std::max(granted, scheduler_.now());
  }
  return !has_failed_ && !(has_finished_driving_ && run_.test.script.is_search());
}

void CommandLoad::run_alone(const std::optional<TestCommand>& command) {
  if (!command || has_failed_ || !continues()) return;
  {
    const std::lock_guard lock(mutex_);
    launch(*command);
  }
  await_exits();
}

void CommandLoad::await_exits() {
  for (const Scheduler::Time deadline = scheduler_.now() + test_.within;; scheduler_.sleep(command_poll_interval)) {
    const bool must_stop = !continues() || has_failed_;
    const std::lock_guard lock(mutex_);
    if (must_stop || running_.empty()) return end_all(CommandEvent::State::stopped);
    if (scheduler_.now() > deadline) return end_all(CommandEvent::State::timed_out);
  }
}

// Records the commands that have ended.
void CommandLoad::reap() {
  for (CommandProcess& ended : with_children_) ended.poll();
  for (auto next = running_.begin(); next != running_.end();) {
    const auto process = next++;
    if (process->poll()) continue;
    record(process->state());
    with_children_.splice(with_children_.end(), running_, process);
    with_children_.remove_if(
        [table = read_process_table()](CommandProcess& ended) { return ended.children(table).empty(); });
  }
}

void CommandLoad::advance() {
  reap();
  for (const auto& [link, seen] : capture_ ? capture_->traffic() : Traffic())
    evidence_.last_traffic = std::max(evidence_.last_traffic, seen.of_commands);
  if (evidence_.first_traffic.count() == 0) evidence_.first_traffic = evidence_.last_traffic;
  std::vector<CommandKind> kinds;
  for (const CommandProcess& process : running_) kinds.push_back(process.state().kind);
  if (has_failed_ || has_finished_driving_ || scheduler_.now() < next_start_) return;
  next_start_ = scheduler_.now() + command_start_interval;
  for (const TestCommand& command : schedule_.next_under_faults(kinds)) launch(command);
}

void CommandLoad::launch(const TestCommand& command) {
  record({command.name, command.kind, CommandEvent::State::started, ++invocations_});
  running_.emplace_back(site_, command, invocations_, seeds_.below(1U << 31));
}

void CommandLoad::end_all(CommandEvent::State as, bool (*selects)(CommandKind)) {
  for (CommandProcess& process : running_) {
    if (selects == nullptr || selects(process.state().kind)) process.end(as);
  }
  reap();
}

void CommandLoad::record(CommandEvent event) {
  using enum CommandEvent::State;
  event.monotonic = scheduler_.now().time_since_epoch();
  const std::chrono::duration<double> time = session_.recorder().record(to_event(event)).time;
  const bool is_failure = event.state != started && event.state != stopped && !event.has_succeeded();
  const std::string text = fmt::format("{} #{} {}", event.name, event.number,
                                       event.state == started     ? "started"
                                       : event.state == stopped   ? "was stopped"
                                       : event.state == timed_out ? "timed out"
                                                                  : "ended: " + event.status.text());
  site_.log(fmt::format("{}{} at {:.3f} s\n", harness_mark, text, time.count()));
  const bool runs_once = !runs_under_faults(event.kind) || event.kind == CommandKind::singleton_driver;
  if (is_failure || runs_once) session_.say(text);
  if (is_failure) has_failed_ = true;
  if (event.state != started && event.kind == CommandKind::singleton_driver) has_finished_driving_ = true;
}

}  // namespace ordeal::harness
