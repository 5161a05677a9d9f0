// Plays a schedule of faults on a cluster. When the time of a fault comes, it chooses the victims, injects it, and
// later heals it; both are recorded with what was observed. Owns one thread. Its functions may be called from any
// thread.
//
// A fault that must hit the leader waits for one, for at most half of its duration. If nobody leads, the fault is
// recorded as one without effect, never silently dropped. The same holds for a fault that waits for an event which does
// not come. Every fault that was injected is healed, whatever happens in between.
//
// An injection takes milliseconds, in which a cluster does much. So faults that begin together choose their victims
// before the first one strikes, and are injected while all nodes are stopped: no node runs under only some of them.

#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/run/record/recorder.h"
#include "nemesis/inject/cluster.h"
#include "nemesis/inject/injector.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

class ClusterStatus;

class NemesisPlayer {
 public:
  // `statuses` is needed by faults that wait until a node is behind, and must outlive the player. `say` is called from
  // the player's thread with a line for each injection and each healing.
  NemesisPlayer(nemesis::Schedule schedule, nemesis::Cluster& cluster, std::unique_ptr<nemesis::Injector> injector,
                Recorder& recorder, std::function<void(const std::string&)> say, ClusterStatus* statuses = nullptr);
  ~NemesisPlayer();  // calls finish()
  NemesisPlayer(const NemesisPlayer&) = delete;
  NemesisPlayer& operator=(const NemesisPlayer&) = delete;

  void start();  // the schedule's time 0 is now
  // Stops striking: nothing is injected any more, and active faults do nothing further. finish() then heals them,
  // except for those that keep no node from serving, such as a change of the members: undoing that would take too long.
  void cease();
  void finish();  // injects nothing more, heals all active faults, and joins the thread

  // Stops all nodes (SIGSTOP to every process), calls `meanwhile` with what was seen of that, and resumes them, even if
  // it throws. Meanwhile nothing is injected or healed. Nodes that were paused before stay paused.
  void freeze_all(const std::function<void(const nemesis::Evidence& stopped)>& meanwhile);

  std::vector<std::string> active() const;  // "partition halves", "kill leader (n2)"
  // Why the nemesis gave up, for example because the machine refused a mechanism. Always a failure of the harness,
  // never of the target.
  std::exception_ptr failure() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
