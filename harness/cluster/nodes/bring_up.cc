#include "harness/cluster/nodes/bring_up.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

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
  const std::vector<nemesis::Node> nodes = cluster.nodes();
  for (const SetupStep& step : steps) {
    if (step.when != when) continue;
    const std::size_t count = step.at_each ? nodes.size() : 1;
    for (std::size_t i = 0; i < count; ++i) do_step(cluster, step, nodes[i]);
  }
}

}  // namespace

void bring_up(NodeProcesses& cluster, const Target& target) {
  const std::vector<nemesis::Node> nodes = cluster.nodes();
  const bool first_alone = std::ranges::any_of(
      target.setup, [](const SetupStep& step) { return step.when == SetupStep::When::first_ready; });
  if (first_alone) {
    cluster.start(nodes.front());
    cluster.await_ready(target.ready_within, {nodes.front()});
    do_steps(cluster, std::span(target.setup).subspan(steps_before_readiness(target.setup).size()),
             SetupStep::When::first_ready);
  }
  for (const nemesis::Node& node : nodes) {
    if (!first_alone || node != nodes.front()) cluster.start(node);
  }
  if (LeaderTracker* tracker = cluster.observer().leader_tracker()) tracker->start(cluster.capture_peer_packets());
  cluster.await_ready(target.ready_within);
  do_steps(cluster, target.setup, SetupStep::When::all_ready);
}

}  // namespace ordeal::harness
