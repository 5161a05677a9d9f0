// Plays the steps of a scenario on a running cluster, one after the other, and records the outcome of each. Ends at the
// first step on which the others cannot build (outcome.h), or when the run has failed otherwise. One thread.

#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/cluster/node_processes.h"
#include "harness/cluster/target_control.h"
#include "harness/execute/wire.h"
#include "harness/run/record/recorder.h"
#include "harness/scenario/callers.h"
#include "harness/scenario/faults.h"
#include "harness/scenario/outcome.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/stage.h"

namespace ordeal::harness {

class ScenarioPlayer {
 public:
  struct World {
    const Target& target;
    NodeProcesses& cluster;
    TargetControl& control;
    Recorder& recorder;
    std::chrono::nanoseconds service_bound;  // how long a connected majority may take to serve
    std::function<void(const std::string&)> say;
    std::function<bool()> interrupted;  // called while a step waits
    std::function<bool()> has_failed;   // likewise. True: the verdict is certain, so further steps would only delay it
  };
  explicit ScenarioPlayer(World world);

  bool play(const Scenario& scenario);  // false: a step has proved the target invalid or unavailable
  // Ends what the steps left active: drops, pauses, nodes that are down. Then waits for open operations.
  void finish();

  std::vector<std::string> keys() const { return callers_.keys(); }
  checker::Process next_process() const { return callers_.next_process(); }

 private:
  StepOutcome play(const Step& step);
  StepOutcome play_one(const Await& await);
  StepOutcome play_one(const Assert& assertion);
  StepOutcome play_one(const Note& note);
  StepOutcome play_one(const Report& report);
  StepOutcome play_one(const Invoke& invoke);
  StepOutcome play_one(const Send& send);
  StepOutcome play_one(const Answer& answer);
  StepOutcome play_one(const Drop& drop);
  StepOutcome play_one(const Delay& delay);
  StepOutcome play_one(const Inject& inject);
  StepOutcome play_one(const Heal& heal);
  StepOutcome play_one(const Act& act);
  StepOutcome play_one(const Member& member);
  StepOutcome play_one(const TransferTo& transfer);

  // `since`: when the step began.
  Observation look_for(const AwaitLeader& await, WireTime since);
  Observation look_for(const AwaitConditions& await, WireTime since);
  Observation look_for(const AwaitLine& await, WireTime since);
  Observation look_for(const AwaitSameMembers& await, WireTime since);
  Observation look_for(const Stage& stage, WireTime since);
  // Calls `look` until its result holds or cannot be decided, at most for `within`. Returns the last result.
  Observation poll(std::chrono::nanoseconds within, const std::function<Observation()>& look) const;
  std::chrono::nanoseconds default_wait() const;
  std::optional<Observation> look_for_a_silent_leader(const Await& await);
  Observation bind(const AwaitLeader& await, const std::string& leader, const std::set<std::string>& except);
  void pause_in_step(std::chrono::steady_clock::time_point began) const;  // before it looks or asks again
  void look(const Mentioned& mentioned);
  void send(const std::string& as, const Call& call);
  StepOutcome act_on(ProcessAction action, const std::string& node);

  std::optional<std::string> await_successor(const std::string& from, std::chrono::milliseconds within);
  void depose(const std::string& leader);
  void restart_if_it_gave_up(const std::string& joining);
  void note_change(Change change, const std::string& changed);
  nemesis::Reply ask_for(const Member& member, const std::string& asked, std::chrono::milliseconds within);

  // player_service.cc
  StepOutcome after_timeout(const Step& step, const std::string& missed);
  nemesis::Nodes voters() const;
  nemesis::Nodes failed_nodes() const;
  nemesis::Nodes healthy_voters() const;
  Observation try_write();
  Observation await_replication(const nemesis::Nodes& nodes);

  bool must_end() const { return world_.interrupted() || world_.has_failed(); }
  std::string node(const std::string& name) const;
  std::set<std::string> nodes(const Names& names) const;
  void bind_anyone(const Step& step);
  void settle(const std::string& node);
  void record(const PlayedStep& step);

  World world_;
  ClusterStatus& observer_;
  ScenarioFaults faults_;
  Callers callers_;
  Bindings known_;
  std::optional<Wire> wire_;               // only if the scenario has stages that the target does not tell
  std::map<std::string, WireTime> noted_;  // when each note was taken
  bool on_course_ = true;                  // every step so far has reached its state
  std::set<std::string> doubtful_;         // nodes for which it is unknown whether they were added or removed
  std::set<std::string> attempted_;  // nodes whose addition or removal a step expected to fail, for the time being
  std::set<std::string> learners_;   // nodes that were added, and wait to be promoted
  std::set<std::string> removed_;    // nodes that are no longer members but still run
  bool searches_ = false;            // the scenario is no directed test
};

}  // namespace ordeal::harness
