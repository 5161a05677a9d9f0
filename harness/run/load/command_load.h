// Runs the target's test commands in place of ordeal's clients, and records what happens to each. Nothing more starts
// after a command has failed. One thread calls it; a task of its own starts and reaps the processes.

#pragma once

#include <atomic>
#include <list>
#include <mutex>

#include "harness/cluster/commands/command_process.h"
#include "harness/cluster/commands/command_schedule.h"
#include "harness/run/load/run_load.h"

namespace ordeal::harness {

class CommandLoad final : public RunLoad {
 public:
  CommandLoad(Run run, const TestSpec& test);

  void prepare() override;
  void start() override;
  void end_steps() override;
  void end(bool) override {}
  bool recover(bool is_decided) override;
  bool verify(bool has_failed) override;
  bool supervise() override;
  bool suspends_faults() const override { return scheduler_.now() < quiet_until_.load(); }

 private:
  bool continues();
  void await_calm();
  void run_alone(const std::optional<TestCommand>& command);
  void await_exits();
  // These need `mutex_`.
  void advance();
  void launch(const TestCommand& command);
  void end_all(CommandEvent::State as);
  void record(CommandEvent event);

  const Run run_;
  ClusterSession& session_ = run_.session;
  const TestSpec& test_;
  Scheduler& scheduler_ = real_time();
  CommandSite site_{test_, session_.cluster()};
  const std::vector<TestTemplate> templates_ = test_templates(test_);
  std::atomic<Scheduler::Time> quiet_until_{};
  std::atomic<bool> has_failed_ = false, has_finished_driving_ = false;
  std::optional<bool> has_recovered_;  // after healing
  int restarts_left_ = 3;

  std::mutex mutex_;  // guards the next five
  nemesis::Draw seeds_{*run_.test.script.settings.seed};
  CommandSchedule schedule_{templates_, test_.concurrency, seeds_.next_seed()};
  std::list<CommandProcess> running_;
  int invocations_ = 0;
  Scheduler::Time next_start_ = Scheduler::never;

  std::unique_ptr<Scheduler::Task> task_;
};

}  // namespace ordeal::harness
