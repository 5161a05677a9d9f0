// What keeps the cluster busy during a run, and checks it afterwards: ordeal's clients, or the target's test commands.
// The run's main thread calls it in this order:
//
//   prepare()  ->  start()  ->  steps  ->  end_steps()  ->  healing  ->  end()  ->  recover()  ->  verify()

#pragma once

#include <memory>

#include "harness/record/directory/test.h"
#include "harness/run/executor/cluster_clients.h"
#include "harness/run/executor/executor.h"

namespace ordeal::harness {

class RunLoad {
 public:
  // All references must outlive the load.
  struct Run {
    const Test& test;
    ClusterSession& session;  // it has started before prepare()
    ClusterClients& clients;
    std::optional<FaultDriver>& faults;   // from the steps on
    std::optional<Executor>& executor;    // likewise
    std::function<RunState()> supervise;  // every wait must call it
    std::function<void(const std::string& phase, std::size_t done, std::size_t total)> show;
  };

  virtual ~RunLoad() = default;

  virtual void prepare() = 0;
  // Before a script that begins with faults. False: the cluster has served nothing, so they would prove nothing.
  virtual bool await_first_write() { return true; }
  virtual void start() {}
  virtual void end_steps() {}
  virtual void end(bool /*steps_hold*/) {}
  // Waits until the cluster serves, as far as the run still needs that. These two return false if the run has failed.
  virtual bool recover(bool is_decided) = 0;
  virtual bool verify(bool has_failed) = 0;

  // Part of Run::supervise. Rethrows what the load's threads have thrown. False: the remaining steps are pointless.
  virtual bool supervise() = 0;
  virtual bool suspends_faults() const { return false; }  // any thread
};

std::unique_ptr<RunLoad> make_load(const RunLoad::Run& run);  // the one that the target asks for

}  // namespace ordeal::harness
