#include "harness/run/load/cluster_recovery.h"

#include <optional>
#include <string>

#include "nemesis/inject/disk/node_disk.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

// Time for a node with damaged files to give up, before it is asked whether it serves.
constexpr auto refusal_within = 1s;
constexpr const char* refusal = "it shut down after a fault corrupted one of its files";

// Whether the node ended, without a crash, because of files that the nemesis had damaged.
bool refuses(NodeProcesses& cluster, const nemesis::Node& node, std::chrono::milliseconds within) {
  const nemesis::NodeDisk* disk = cluster.disk(node);
  if (disk == nullptr || !disk->damaged()) return false;
  const std::optional<os::ExitStatus> end = cluster.await_exit(node, within);
  return end && !end->signal();
}

}  // namespace

RecoveryReport await_recovery_of(NodeProcesses& cluster, AskOptions options, const workloads::Operation& read,
                                 std::chrono::nanoseconds within, Recorder& recorder) {
  nemesis::Nodes refusing;
  for (const nemesis::Node& node : cluster.nodes()) {
    if (refuses(cluster, node, refusal_within)) refusing.insert(node);
  }
  std::erase_if(options.endpoints, [&](const Endpoint& endpoint) { return refusing.contains(endpoint.node); });
  options.has_ended = [&](const nemesis::Node& node) {
    return cluster.await_exit(node, 0ms) && !cluster.has_exited_by_design(node);
  };
  RecoveryReport report{.nodes = {}, .next_process = options.first_process};

  if (!options.endpoints.empty()) report = await_recovery(options, read, within, recorder);
  const std::string reason = "it gets no request from ordeal";
  for (const nemesis::Node& node : cluster.nodes()) {  // those without clients must at least be ready
    if (refusing.contains(node) || std::ranges::count(options.endpoints, node, &Endpoint::node) > 0) continue;
    const auto why = cluster.why_not_ready(node, std::chrono::ceil<std::chrono::milliseconds>(within));
    report.nodes.push_back({.node = node,
                            .after = {},
                            .attempts = 1,
                            .last_error = why ? reason + ", and its readiness probe failed: " + *why : "",
                            .excused = why ? "" : reason + ", and is ready",
                            .ended = options.has_ended(node)});
  }
  for (NodeRecovery& node : report.nodes) {
    if (!node.after && refuses(cluster, node.node, 0ms)) node.excused = refusal;  // it gave up only later
  }
  for (const nemesis::Node& node : refusing) {
    report.nodes.push_back({.node = node, .after = {}, .attempts = 0, .last_error = {}, .excused = refusal});
  }
  return report;
}

}  // namespace ordeal::harness
