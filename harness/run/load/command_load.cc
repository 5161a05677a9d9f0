#include "harness/run/load/command_load.h"

#include <fmt/format.h>

#include "harness/record/logs/log_marks.h"

namespace ordeal::harness {
namespace {

constexpr std::chrono::milliseconds command_poll_interval{20}, command_start_interval{50};

}  // namespace

CommandLoad::CommandLoad(ClusterSession& session, std::uint64_t seed) : session_(session), seeds_(seed) {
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

void CommandLoad::set_up(const Continues& continues) {
  run_alone(schedule_.setup(), continues);
}

void CommandLoad::start_drivers() {
  const std::lock_guard lock(mutex_);
  next_start_ = scheduler_.now();
  advance();
}

void CommandLoad::stop_starting() {
  const std::lock_guard lock(mutex_);
  next_start_ = Scheduler::never;
  // A driver that is killed may not have written all of its history.
  if (schedule_.verifier() && schedule_.verifier()->kind == CommandKind::eventually && !test_.history)
    end_all(CommandEvent::State::stopped);
}

void CommandLoad::await_drivers(const Continues& continues) {
  site_.ask_drivers_to_exit();
  await_exits(continues);
}

void CommandLoad::verify(const Continues& continues) {
  run_alone(schedule_.verifier(), continues);
  task_.reset();
  site_.redact_assertions();
}

void CommandLoad::grant_quiet_time(const std::function<void()>& heal) {
  for (const auto& [file, duration] : site_.quiet_requests()) {
    const Scheduler::Time granted = quiet_until_.exchange(Scheduler::never);
    if (granted <= scheduler_.now()) heal();
    quiet_until_ = std::max(granted, scheduler_.now() + duration + 2 * command_start_interval);  // the command polls
    std::filesystem::remove(file);
  }
}

void CommandLoad::run_alone(const std::optional<TestCommand>& command, const Continues& continues) {
  if (!command || has_failed_ || !continues()) return;
  {
    const std::lock_guard lock(mutex_);
    start(*command);
  }
  await_exits(continues);
}

void CommandLoad::await_exits(const Continues& continues) {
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
  for (const TestCommand& command : schedule_.next_under_faults(kinds)) start(command);
}

void CommandLoad::start(const TestCommand& command) {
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
