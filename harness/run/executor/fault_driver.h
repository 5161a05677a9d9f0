// Injects, records and heals every fault: immediately, at a time, or at a trigger. One thread calls it; what is
// scheduled happens in a background task.
//
// No fault is dropped silently. If it finds no target, or its trigger does not occur, it is recorded without effect.
//
// An injection takes milliseconds, in which a cluster does much. So faults that begin together choose their targets
// first, and are injected while all nodes are paused: no node runs under only some of them.

#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/run/executor/environment.h"
#include "harness/run/executor/trigger_watch.h"
#include "nemesis/inject/membership/reconfiguration.h"

namespace ordeal::harness {

using FaultId = std::uint64_t;  // from 1, in the order in which the driver received the faults

struct FaultState {
  enum class Phase : std::uint8_t { scheduled, skipped, active, healed };

  FaultId id = 0;
  script::Inject step;  // with `aim` set if it names its targets
  Phase phase = Phase::scheduled;
  nemesis::Aim aim{};
  nemesis::Evidence evidence{};  // the latest
  std::string trigger{};         // describes what became of its trigger
  Scheduler::Time injected_at{};
  Scheduler::Time heal_at = Scheduler::never;
};

std::string to_string(const FaultState& fault);  // "partition halves", "kill leader (n2)"

bool is_request_to_target(const nemesis::Fault& fault);  // a transfer or a membership change
// Such a fault stays active, whoever heals it, until its nodes are removed from the cluster.
bool is_final_kill(const nemesis::Fault& fault);

class FaultDriver {
 public:
  explicit FaultDriver(Environment environment);  // the times of steps count from now
  ~FaultDriver();

  // Injects a fault now. If it has no target yet, usually for want of a leader, waits a few seconds for one.
  FaultState inject(const script::Inject& step, const Bindings& bindings = {});
  // Schedules faults that have a time or a trigger. Their ids are consecutive; returns the first. A trigger without a
  // time is armed before this returns. If the earliest time has passed, all of them are delayed by that much.
  FaultId schedule(const std::vector<script::Inject>& steps, const Bindings& bindings);
  // Arms a trigger without a fault. Its state becomes `healed` if it occurs, and otherwise `skipped`. It releases
  // `waiting` at the last event, or when it gives up.
  FaultId watch(const nemesis::Trigger& trigger, const Bindings& bindings, nemesis::Hold waiting = {});
  // Heals an active fault or cancels a scheduled one. Returns the evidence of its whole duration.
  nemesis::Evidence heal(FaultId id);
  // Cancels all scheduled faults, heals the selected ones, and waits until their effects are undone. Returns what is
  // still not as before.
  std::optional<std::string> heal_all(const std::function<bool(const nemesis::Fault&)>& selects = {});
  // Like heal_all(), but the scheduled faults remain. These two are also for the auditor's thread.
  void heal_active(const std::function<bool(const nemesis::Fault&)>& selects = {});
  void hold(bool is_held);  // no scheduled fault begins or heals meanwhile

  FaultId take_id();  // for something else that the history shows among the faults

  // A step's membership change. No fault changes the node in between, and none undoes the change afterwards.
  void begin_change(const nemesis::Node& node);
  // Faults begin and heal on time while this waits for the target, but not while it starts or stops a node.
  void advance_change(nemesis::Reconfiguration& change, const nemesis::Node& asked);
  void end_change(bool took_effect);  // records the change if it took effect
  nemesis::Roster roster();
  void change_roster(
      const std::function<void(nemesis::Roster&)>& change);  // for what a step has done without a request

  // Ends all background activity, without waiting. heal_all() then only heals what keeps a node from serving.
  void abort() { aborted_ = true; }
  // Pauses all nodes, calls `work`, and resumes them even if it throws. Nothing is injected or healed meanwhile.
  void while_frozen(const std::function<void(const nemesis::Evidence& pause)>& work);

  // These do not wait for an injection that is in progress.
  FaultState state(FaultId id) const;
  std::vector<FaultState> active() const;
  nemesis::Nodes damaged() const;  // nodes that may be unable to run even after healing
  // A bound for recovery that begins now, extended by the time for which healed connections may still be silent.
  std::chrono::nanoseconds with_tcp_backoff(std::chrono::nanoseconds bound) const;
  // Why the background task gave up. Always a failure of the harness or the machine, never of the target.
  std::exception_ptr failure() const { return task_->failure(); }

 private:
  using Time = Scheduler::Time;
  using Phase = FaultState::Phase;

  // Faults with the same time and trigger.
  struct Group {
    std::vector<FaultId> faults;
    Time start;
    Time due;  // when to act next: to start, to look for targets again, to inject, or to give up
    std::optional<nemesis::Trigger> trigger;
    std::shared_ptr<const Bindings> bindings;
    bool only_watches = false;
    nemesis::Hold waiting{};
    std::shared_ptr<TriggerWatch> watch{};
    bool triggered = false;
  };

  // All of these need `acting_`.
  FaultId add(script::Inject step, const Bindings& bindings);
  Time advance();
  void start_next_group();
  void arm(Group group);
  bool is_cut(const nemesis::Node& sender, const nemesis::Node& receiver) const;
  bool poll(Group& group);
  void fire(Group& group, const SeenEvent& event);
  nemesis::Aim choose_targets(FaultId id, const std::optional<nemesis::Node>& event_node = {}) const;
  void inject_together(Group& group, const std::optional<nemesis::Node>& event_node = {});
  void inject_one(FaultId id, const nemesis::Aim& aim, Time start, std::chrono::nanoseconds began);
  void heal_one(FaultId id);
  std::optional<std::string> heal_selected(const std::function<bool(const nemesis::Fault&)>& selects);
  void record(FaultState fault, Phase phase, nemesis::Evidence evidence, std::optional<std::chrono::nanoseconds> began);
  void store(const FaultState& fault);
  void freeze(const std::function<void(const nemesis::Evidence&)>& work);

  Time now() const { return environment_.scheduler.now(); }

  const Environment environment_;
  const Time origin_ = now();
  std::atomic<Time> tcp_backoff_ends_ = origin_;
  std::atomic<bool> aborted_ = false, is_held_ = false;
  std::atomic<bool> healing_all_ = false;  // makes a task that is behind its schedule give up `acting_`

  mutable std::mutex states_;  // guards the next two; never held while acting
  std::vector<FaultState> faults_;
  std::set<std::pair<Time, FaultId>> active_;  // by `heal_at`; changed only under `acting_` too

  std::mutex acting_;  // guards the injector, the roster and the next four; locked before `states_`
  const std::unique_ptr<nemesis::PacketWatch> packets_ = environment_.cluster.make_packet_watch();
  std::deque<Group> scheduled_;  // by `start`
  std::list<Group> armed_;
  std::map<FaultId, std::shared_ptr<TriggerWatch>> stalls_;  // each holds its point

  const std::unique_ptr<Scheduler::Task> task_;
};

}  // namespace ordeal::harness
