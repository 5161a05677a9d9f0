// Runs the target's test commands in place of ordeal's clients, and records what happens to each. Nothing more starts
// after a command has failed. One thread calls it; a task of its own starts and reaps the processes.
//
// The drivers reach the cluster before the first fault, and continue until it has recovered from the last. So a
// verifier may demand that some of their requests have succeeded.

#pragma once

#include <atomic>
#include <list>
#include <mutex>

#include "harness/cluster/commands/command_process.h"
#include "harness/cluster/commands/command_schedule.h"
#include "harness/cluster/probes/traffic_capture.h"
#include "harness/run/load/run_load.h"

namespace ordeal::harness {

class CommandLoad final : public RunLoad {
 public:
  CommandLoad(Run run, const TestSpec& test);

  void prepare() override;
  bool recover(bool is_decided) override;
  bool verify(bool has_failed) override;
  bool supervise() override;
  bool suspends_faults() const override { return scheduler_.now() < quiet_until_.load(); }

 private:
  bool continues();
  void await_traffic();
  bool await_calm();
  void end_drivers();
  void run_alone(const std::optional<TestCommand>& command);
  void await_exits();
  // These need `mutex_`.
  void advance();
  void launch(const TestCommand& command);
  void reap();
  void end_all(CommandEvent::State as, bool (*selects)(CommandKind) = nullptr);
  void record(CommandEvent event);

  const Run run_;
  ClusterSession& session_ = run_.session;
  const TestSpec& test_;
  Scheduler& scheduler_ = real_time();
  CommandSite site_{test_, session_.target(), session_.cluster()};
  const std::vector<TestTemplate> templates_ = test_templates(test_);
  std::atomic<Scheduler::Time> quiet_until_{};
  std::atomic<bool> has_failed_ = false, has_finished_driving_ = false;
  std::optional<bool> has_recovered_;  // after healing
  int restarts_ = 0, restarts_before_calm_ = 0;
  bool had_leader_ = false;

  std::mutex mutex_;  // guards everything below
  nemesis::Draw seeds_{*run_.test.script.settings.seed};
  CommandSchedule schedule_{templates_, test_.concurrency, seeds_.next_seed()};
  std::list<CommandProcess> running_, with_children_;
  std::unique_ptr<TrafficCapture> capture_;
  DriverEvidence evidence_;
  int invocations_ = 0;
  Scheduler::Time next_start_ = Scheduler::never;
  std::unique_ptr<Scheduler::Task> task_;
};

}  // namespace ordeal::harness
