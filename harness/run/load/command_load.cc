#include "harness/run/load/command_load.h"

#include <fmt/format.h>

#include "harness/record/logs/log_marks.h"
#include "harness/run/process/interruption.h"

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
  session_.await_readiness();
  run_alone(schedule_.setup());
}

void CommandLoad::start() {
  const std::lock_guard lock(mutex_);
  next_start_ = scheduler_.now();
  advance();
}

void CommandLoad::end_steps() {
  const std::lock_guard lock(mutex_);
  next_start_ = Scheduler::never;
  // A driver that is killed may not have written all of its history.
  if (schedule_.verifier() && schedule_.verifier()->kind == CommandKind::eventually && !test_.history)
    end_all(CommandEvent::State::stopped);
}

bool CommandLoad::recover(bool) {
  has_recovered_ =
      session_.await_recovery({}, 0, run_.faults->with_tcp_backoff(run_.test.script.settings.recovery_within));
  run_.show("waiting for drivers", 0, 0);
  site_.ask_drivers_to_exit();
  await_exits();
  session_.recorder().record(stage_event(stage::load_ended));
  return *has_recovered_;
}

bool CommandLoad::verify(bool) {
  if (!has_failed_ && continues()) await_calm();
  run_.show("verifying", 0, 0);
  run_alone(schedule_.verifier());
  const bool holds = !has_failed_ && continues() && !(run_.test.policy.stops_at_crash && session_.lost_a_node());
  task_.reset();
  site_.redact_assertions();
  return holds;
}

// A crash fails the run by itself. It must not also fail the commands, which may expect all nodes to serve.
bool CommandLoad::continues() {
  const auto is_down = [&cluster = session_.cluster()](const nemesis::Node& node) {
    return cluster.end_of(node) && cluster.processes(node).empty();
  };
  if (has_recovered_ == true && std::ranges::any_of(session_.cluster().nodes(), is_down) && restarts_left_-- > 0)
    session_.start_nodes_that_are_down();
  return run_.supervise() == RunState::running && has_recovered_ != false;
}

// A test command may assume that the cluster serves when there are no faults.
void CommandLoad::await_calm() {
  while (run_.faults->with_tcp_backoff({}).count() > 0 && !interrupted()) scheduler_.sleep(command_start_interval);
  session_.await_readiness();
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

void CommandLoad::advance() {
  std::vector<CommandKind> kinds;
  for (auto process = running_.begin(); process != running_.end();) {
    if (process->poll()) {
      kinds.push_back(process++->state().kind);
    } else {
      record(process->state());
      process = running_.erase(process);
    }
  }
  if (has_failed_ || has_finished_driving_ || scheduler_.now() < next_start_) return;
  next_start_ = scheduler_.now() + command_start_interval;
  for (const TestCommand& command : schedule_.next_under_faults(kinds)) launch(command);
}

void CommandLoad::launch(const TestCommand& command) {
  record({command.name, command.kind, CommandEvent::State::started, ++invocations_});
  running_.emplace_back(site_, command, invocations_, seeds_.below(1U << 31));
}

void CommandLoad::end_all(CommandEvent::State as) {
  for (; !running_.empty(); running_.pop_front()) {
    running_.front().end(as);
    record(running_.front().state());
  }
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
