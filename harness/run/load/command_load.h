// Runs the target's test commands in place of ordeal's clients, and records what happens to each. Nothing more starts
// after a command has failed. One thread calls it; a task of its own starts and reaps the processes.
//
//   set_up()  ->  start_drivers()  ->  faults  ->  stop_starting()  ->  healing  ->  await_drivers()  ->  verify()

#pragma once

#include <atomic>
#include <functional>
#include <list>
#include <mutex>

#include "harness/cluster/commands/command_process.h"
#include "harness/cluster/commands/command_schedule.h"
#include "harness/run/cluster_session.h"
#include "harness/run/executor/scheduler.h"

namespace ordeal::harness {

class CommandLoad {
 public:
  // The session must have started, and must outlive it.
  CommandLoad(ClusterSession& session, std::uint64_t seed);

  // These call `continues` while they wait, and stop the commands once it returns false.
  using Continues = std::function<bool()>;
  void set_up(const Continues& continues);
  void await_drivers(const Continues& continues);
  void verify(const Continues& continues);

  void start_drivers();
  void stop_starting();
  // If a command has asked for a time without faults, calls `heal`, and then lets the command continue.
  void grant_quiet_time(const std::function<void()>& heal);

  bool suspends_faults() const { return scheduler_.now() < quiet_until_.load(); }  // any thread
  bool has_failed() const { return has_failed_; }
  bool has_finished_driving() const { return has_finished_driving_; }
  std::exception_ptr failure() const { return task_ ? task_->failure() : nullptr; }

 private:
  void run_alone(const std::optional<TestCommand>& command, const Continues& continues);
  void await_exits(const Continues& continues);
  // These need `mutex_`.
  void advance();
  void start(const TestCommand& command);
  void end_all(CommandEvent::State as);
  void record(CommandEvent event);

  ClusterSession& session_;
  const TestSpec& test_ = session_.target().test.value();
  Scheduler& scheduler_ = real_time();
  CommandSite site_{session_.target(), session_.cluster()};
  const std::vector<TestTemplate> templates_ = test_templates(test_);
  std::atomic<Scheduler::Time> quiet_until_{};
  std::atomic<bool> has_failed_ = false, has_finished_driving_ = false;

  std::mutex mutex_;  // guards the next five
  nemesis::Draw seeds_;
  CommandSchedule schedule_{templates_, test_.concurrency, seeds_.next_seed()};
  std::list<CommandProcess> running_;
  int invocations_ = 0;
  Scheduler::Time next_start_ = Scheduler::never;

  std::unique_ptr<Scheduler::Task> task_;
};

}  // namespace ordeal::harness
