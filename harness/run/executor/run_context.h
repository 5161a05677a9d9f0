// What the parts of the executor share: the test, the cluster, and the way to wait. Everything in it must outlive its
// users. Only the executor's thread may wait.

#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "harness/run/executor/environment.h"
#include "harness/run/executor/fault_driver.h"
#include "harness/spec/script/script.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

enum class RunState : std::uint8_t {
  running,
  interrupted,  // by a signal
  decided       // the verdict is certain, so further steps would only delay it
};

struct RunContext {
  using Time = Scheduler::Time;
  using Duration = script::Duration;

  const script::Script& script;
  const Target& target;
  Environment environment;
  FaultDriver& faults;
  Clients& clients;
  std::function<RunState()> supervise;  // called after every step, and at least every 50 ms while one waits

  Duration service_bound = script.settings.availability_within;  // for a connected majority
  Duration default_timeout = std::max<Duration>(std::chrono::seconds(15), service_bound);

  std::optional<nemesis::Reply> unheeded{};  // to the last administrative request, which had no effect

  // Repeats `observe` until its result holds or can never be decided, at most for `within`. Returns the last result.
  Observation poll(Duration within, const std::function<Observation()>& observe) const;
  void back_off(Time began) const;
  Time now() const { return environment.scheduler.now(); }
  bool must_end() const { return supervise() != RunState::running; }

  bool has_active_fault() const;  // other than a request to the target
  bool group_was_merged() const { return environment.cluster.fate_of_group() == nemesis::GroupFate::merged; }
  std::optional<nemesis::Node> find_leader(const nemesis::Nodes& except = {}) const {
    return environment.status.find_leader(except, /*newly_elected=*/false);
  }
  nemesis::Nodes all_nodes() const {
    const std::vector<nemesis::Node> nodes = environment.cluster.nodes();
    return {nodes.begin(), nodes.end()};
  }
};

}  // namespace ordeal::harness
