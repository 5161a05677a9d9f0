#include "harness/study/target/check_target.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <string.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <sstream>

#include "checker/phrases.h"
#include "harness/batch/import/test_importer.h"
#include "harness/cluster/adapter/adapter.h"
#include "harness/cluster/builds/build_files.h"
#include "harness/cluster/nodes/bring_up.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/redaction/secrets.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/load/run_adapter.h"
#include "harness/run/process/guarded_sandbox.h"
#include "harness/spec/generate/best_addition.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/loopback_section.h"
#include "harness/study/target/check_faults.h"
#include "harness/study/target/check_operations.h"
#include "harness/study/target/check_probes.h"
#include "harness/study/target/check_runs.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"
#include "nemesis/plan/schedule.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

using std::chrono::steady_clock;

void check_shutdown(const Target& target, NodeProcesses& cluster, const ReportTest& report) {
  for (const NodeExit& exit : cluster.exits()) {
    if (exit.expected) continue;
    report({TestStatus::failed, "nodes",
            fmt::format("{} exited unexpectedly: {}: {}", exit.node, exit.status, fmt::join(exit.last_lines, " | "))});
  }
  const auto start = steady_clock::now();
  const std::chrono::milliseconds limit = cluster.stops_within().value_or(std::chrono::seconds(5));
  const std::vector<nemesis::Node> killed = cluster.stop_all(limit);
  const std::string signal = fmt::format("SIG{}", ::sigabbrev_np(target.stop_signal));
  if (killed.empty()) {
    report({TestStatus::passed, "stop",
            fmt::format("all nodes exited within {} of {}", duration_text(steady_clock::now() - start), signal)});
  } else {
    report({target.stops_within ? TestStatus::failed : TestStatus::skipped, "stop",
            fmt::format(
                "{} did not exit within {} of {} and had to be killed; the server needs a longer `stops-within` or "
                "a different `stop-signal`",
                fmt::join(killed, ", "), duration_text(limit), signal)});
  }
}

void print_fault_support(const Target& target, const MachineGaps& unavailable, const FaultObservations& seen) {
  std::vector<std::string> supported, excluded, need_keys, need_machine, ineffective;
  const auto classify = [&](const std::string& name, const nemesis::FaultSpec& fault) {
    if (name == nemesis::Kill::name && target.is_volatile && target.roles.empty())
      return supported.push_back(name + " (without a restart)");
    if (const std::optional<Lack> lack = Capabilities(target, {unavailable}).lack_of(fault)) {
      if (lack->kind == Lack::Kind::unsupported)
        return need_keys.push_back(fmt::format("{} (needs {})", name, lack->key));
      return (lack->kind == Lack::Kind::machine ? need_machine : excluded).push_back(name);
    }
    if (name != nemesis::ClockChange::name) return supported.push_back(name);
    if (!seen.clocks_have_effect) return supported.push_back(name + " (its effect was not tested)");
    (*seen.clocks_have_effect ? supported : ineffective).push_back(name);
  };
  nemesis::FaultKinds::for_each(
      [&]<typename Spec>(std::type_identity<Spec>) { classify(std::string(Spec::Fault::name), {.what = Spec()}); });
  const auto print = [](const char* title, const std::vector<std::string>& faults) {
    if (!faults.empty()) fmt::print("{}: {}.\n", title, fmt::join(faults, ", "));
  };
  print("\nSupported faults", supported);
  print("Faults that the target file excludes", excluded);
  print("Faults that need more keys in the target file", need_keys);
  print("Faults that are unavailable on this machine (see `ordeal doctor`)", need_machine);
  print("Faults that have no effect on this target", ineffective);
  if (seen.slowest_recovery > Plan().recovery_within) {
    fmt::print("Plans need a longer `recovery.within`: a node took {} to recover.\n",
               duration_text(seen.slowest_recovery));
  }
}

// Runs inside the sandbox.
void check_cluster(const TargetCheck& check, const MachineGaps& unavailable, const ReportTest& report) {
  Target target = check.target;
  if (target.client.kind == ClientKind::adapter)  // probes share it; it starts once the certificates exist
    target.client.running = std::make_shared<Adapter>(adapter_spec_of(target, RunDirectory(check.folder)));
  const auto elapsed = [start = steady_clock::now()] { return steady_clock::now() - start; };
  Network network(check.nodes, loopback_ports(target.loopback, check.nodes));
  NodeProcesses cluster(target, network.nodes(), check.binary, check.folder, elapsed, {}, 0,
                        check.faults && !unavailable.contains(Facility::disks));
  if (check.faults && !unavailable.contains(Facility::clocks)) cluster.control_clocks();
  ClusterClient client(target, cluster);
  if (const ClientSpec& spec = client.spec(); spec.kind == ClientKind::adapter) {
    report(
        {TestStatus::passed, "adapter",
         fmt::format("operations: {}; read modes: {}", fmt::join(spec.operations, ", "), fmt::join(spec.reads, ", "))});
  }
  bring_up(cluster, target);
  report(
      {TestStatus::passed, "start",
       fmt::format("{} ready after {}", checker::quantity(cluster.nodes().size(), "node"), duration_text(elapsed()))});

  // `ready` may pass before the first election. Without a probe, accepted writes help to infer the leader.
  if (target.leader) report(check_leader_probe(target, cluster));
  const std::optional<TracedOutcome> service =
      sends_requests(target) ? std::optional(client.await_service()) : std::nullopt;
  if (!target.leader && service && service->ok()) report(check_leader_probe(target, cluster));
  if (!target.roles.empty()) report(check_groups(target, cluster));
  report(check_status_probe(target, cluster));
  report(check_member_list(target, cluster));

  FaultObservations seen;
  if (!service) {
    report({TestStatus::skipped, "faults",
            "the target defines `test`; use `ordeal run` to try its commands under faults"});
  } else if (service->ok()) {
    check_operations(target, cluster.serving_nodes(), client, report);
    for (const auto& [name, action] : target.actions) {
      if (check.faults) report(check_action(target, cluster, name));
    }
    if (check.faults && check.nodes > 2) {
      seen = check_faults({target, cluster, client, unavailable, check.folder / "history.jsonl"}, report);
    }
  } else {
    report({TestStatus::failed, "first write",
            fmt::format("no node accepted a write within {}; last error: {}", duration_text(client.service_timeout()),
                        service->error),
            service->requests, "check `endpoint` and the write request, and look for an election in the nodes' logs"});
  }
  check_shutdown(target, cluster, report);
  redact_file(check.folder / "adapter.log");
  print_fault_support(target, unavailable, seen);
  if (client.reads_and_writes() && !client.why_unable("cas").empty()) {
    fmt::print("Plans need `workload: {{mix: {{cas: 0}}}}` because the client does not support compare-and-set.\n");
  }
}

}  // namespace

int check_target(const TargetCheck& check) {
  fmt::print("\nstarting {}; logs and data are in {}\n",
             checker::quantity(static_cast<std::uint64_t>(check.nodes), "node"), as_typed(check.folder / "nodes"));
  std::fflush(stdout);
  const SandboxNetwork network = network_for(check.target, check.binary);
  const MachineGaps& unavailable = machine_gaps();
  const os::Descriptor skipped_file = os::memory_file("");  // a label per line, written in the sandbox's process
  const auto print = [&](const TargetTestResult& result) {
    if (result.status == TestStatus::skipped) skipped_file.write_at(skipped_file.size(), result.label + "\n");
    fmt::print("{}", to_text(result));
    std::fflush(stdout);
    return result.status == TestStatus::failed;
  };
  const auto began = steady_clock::now();
  const int code = run_in_guarded_sandbox(
      [&] {
        bool failed = false;
        std::vector<std::string> advice;
        if (is_only_launcher(check.target, check.binary)) {
          advice.push_back(fmt::format(
              "set `build` to the server's code, such as ${{here}}/src. Only the launcher `{}` identifies the build "
              "now, so reports and replays cannot tell versions of the server apart.",
              check.binary.filename().string()));
        }
        check_cluster(check, unavailable, [&](const TargetTestResult& result) {
          failed |= print(result);
          advice.insert(advice.end(), result.advice.begin(), result.advice.end());
        });
        for (const std::string& line : advice) fmt::print("Before a campaign: {}\n", for_terminal(line));
        if (failed) {
          fmt::print(
              "\nSome tests failed. Fix the target file or the server; see the FAIL lines above.\n"
              "If only a fault failed, plans without that fault can already run.\n");
        }
        return static_cast<int>(failed ? ExitCode::harness_failure : ExitCode::valid);
      },
      network);
  if (code != 0) return code;
  if (!sends_requests(check.target) && print(check_test_commands(check)))
    return static_cast<int>(ExitCode::harness_failure);
  // A system that is slow in real time is slow in the simulator too.
  const auto timeout =
      std::max(std::chrono::seconds(30), 4 * std::chrono::ceil<std::chrono::seconds>(steady_clock::now() - began));
  bool has_failed = false;
  const ReportTest report = [&](const TargetTestResult& result) { has_failed |= print(result); };
  if (check.faults && sends_requests(check.target)) check_calibration(check, report);
  if (check.faults) check_declared_operations(check, report);
  if (has_failed) {
    fmt::print("\nSome tests failed. Fix the target file or the server; see the FAIL lines above.\n");
    return static_cast<int>(ExitCode::harness_failure);
  }
  if (check.faults) fmt::print("{}\n", for_terminal(check_determinism(check, timeout)));
  std::vector<std::string> skipped;
  std::istringstream labels(skipped_file.read_at(0, skipped_file.size()));
  for (std::string label; std::getline(labels, label);) skipped.push_back(label);
  if (skipped.empty()) {
    fmt::print("\nThe target passed all tests.\n");
  } else {
    fmt::print("\nThe target passed the tests that ran. Skipped {}: {}.\n", counted(skipped.size(), "test"),
               for_terminal(fmt::to_string(fmt::join(skipped, ", "))));
  }
  if (sends_requests(check.target))
    fmt::print("\n{}", generate::describe_reach(check.target, load_shipped_scenarios(check.target)));
  return code;
}

}  // namespace ordeal::harness
