#include "harness/cluster/nodes/bring_up.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include <fstream>
#include "harness/cluster/groups/supervisor.h"
#include "harness/cluster/leader/leader_tracker.h"
#include "harness/cluster/nodes/setup_steps.h"

namespace ordeal::harness {

namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

void do_step(NodeProcesses& cluster, const SetupStep& step, const nemesis::Node& node) {
  constexpr milliseconds answer_within{5000}, pause{100};
  const auto deadline = steady_clock::now() + step.within;
  while (true) {
    const auto left = std::chrono::ceil<milliseconds>(deadline - steady_clock::now());
    // A step may take long, and may not be repeatable. But one that hangs gets another try.
    const milliseconds most = std::max(answer_within, left / 2);
    const std::string why = cluster.try_step_and_wait(node, step, std::clamp(left, milliseconds(1), most));
    if (why.empty()) return;
    if (steady_clock::now() + pause >= deadline) {
      throw ClusterError(
          fmt::format("{}: a setup step did not succeed within {:g} s: {}; see `setup` in the target file", node,
                      std::chrono::duration<double>(step.within).count(), why));
    }
    std::this_thread::sleep_for(pause);
  }
}

void do_steps(NodeProcesses& cluster, std::span<const SetupStep> steps, SetupStep::When when) {
  for (const SetupStep& step : steps) {
    if (step.when != when) continue;
    const std::vector<nemesis::Node> nodes =
        step.role.empty() ? cluster.nodes() : cluster.variables("n1").roles.at(step.role);
    const std::size_t count = step.at_each ? nodes.size() : 1;
    for (std::size_t i = 0; i < count; ++i) do_step(cluster, step, nodes[i]);
  }
}

// Starts the nodes role by role. A cluster without roles counts as one role.
void start_in_order(NodeProcesses& cluster, const Target& target) {
  const auto hold = [&](const Role& role, const nemesis::Node& node) {
    return hold_file(cluster.data_folder(node).parent_path(), role.name);
  };
  for (const Role& role : target.roles) {
    for (const nemesis::Node& node : role.nodes) std::ofstream(hold(role, node)).close();
  }
  bool first_alone = std::ranges::count(target.setup, SetupStep::When::first_ready, &SetupStep::when) > 0;
  nemesis::Nodes started;
  for (const Role& role : target.roles.empty() ? std::vector{Role{.nodes = cluster.nodes()}} : target.roles) {
    for (const std::string& earlier : role.after)
      cluster.await_ready(target.ready_within, find_role(target, earlier)->nodes);
    for (const nemesis::Node& node : role.nodes) {
      if (!role.name.empty()) remove(hold(role, node));
      if (started.insert(node).second) cluster.start(node);
      if (first_alone || role.starts_one_at_a_time) cluster.await_ready(target.ready_within, {node});
      if (!std::exchange(first_alone, false)) continue;
      do_steps(cluster, std::span(target.setup).subspan(steps_before_readiness(target.setup).size()),
               SetupStep::When::first_ready);
    }
  }
}

}  // namespace

void bring_up(NodeProcesses& cluster, const Target& target) {
  start_in_order(cluster, target);
  if (LeaderTracker* tracker = cluster.observer().leader_tracker()) tracker->start(cluster.capture_peer_packets());
  cluster.await_ready(target.ready_within);
  do_steps(cluster, target.setup, SetupStep::When::all_ready);
  if (!target.roles.empty()) cluster.watch_groups();
}

void bring_up_again(NodeProcesses& cluster, const Target& target) {
  start_in_order(cluster, target);
  cluster.await_ready(target.ready_within);
  do_steps(cluster, target.setup, SetupStep::When::all_ready);
}

}  // namespace ordeal::harness
