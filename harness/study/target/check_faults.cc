#include "harness/study/target/check_faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "harness/cluster/probes/target_control.h"
#include "harness/record/events/operations.h"
#include "harness/run/executor/fault_driver.h"
#include "harness/run/load/cluster_recovery.h"
#include "harness/spec/target/capabilities.h"
#include "harness/study/target/check_probes.h"
#include "harness/text/quantities.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using nemesis::NodeChoice;
using std::chrono::steady_clock;

struct FaultTest {
  std::string name;
  nemesis::FaultSpec kind;
  nemesis::Fault fault;
  std::string without_effect{};  // the failure if the fault has no effect; empty: it need not have any
  std::string recovery_hint{};
  bool write_meanwhile = false;
  // A young cluster may reject a change for a while: etcd does until its members have been connected for 5 s.
  std::chrono::seconds retry_for{0};
};

std::vector<FaultTest> fault_tests(const Target& target, int nodes, NodeChoice victim) {
  std::vector<FaultTest> tests{
      {.name = "clock",
       .kind = {.what = nemesis::ClockSpec()},
       .fault = nemesis::ClockChange{.selector = {.target = victim}, .clock = nemesis::AffectedClock::both, .by = 10ms},
       .write_meanwhile = true},
      {.name = "transfer",
       .kind = {.what = nemesis::TransferSpec()},
       .fault = nemesis::Transfer{},
       .without_effect = "the leader did not change; check `transfer` (${member.id} is the ID from `members.list`, or "
                         "the node's ${id} if `members` is not defined)",
       .retry_for = 10s},
      {.name = "membership",
       .kind = {.what = nemesis::MembershipSpec()},
       .fault = nemesis::Membership{.kind = nemesis::MembershipKind::replace, .least_voters = nodes - 1},
       .without_effect = "no member was replaced; check `members.add`, `members.remove` and `members.join`",
       .retry_for = 10s},
      {.name = "partition",
       .kind = {.what = nemesis::PartitionSpec()},
       .fault = nemesis::Partition{.isolate = nemesis::Selector{.target = victim}},
       .write_meanwhile = true},
      {.name = "kill",
       .kind = {.what = nemesis::KillSpec{.restart = !target.is_volatile}},
       .fault = nemesis::Kill{.selector = {.target = victim}, .restart = !target.is_volatile},
       .without_effect = "no node was killed",
       .recovery_hint =
           target.is_volatile
               ? ""
               : "a restart repeats only `command` and the setup steps with `when: each-start`. If the server "
                 "keeps nothing on disk, declare `storage: memory`",
       .write_meanwhile = true}};
  for (const std::string& program : names_of_programs(target)) {
    tests.push_back({.name = "kill",
                     .kind = {.what = nemesis::KillSpec()},
                     .fault = nemesis::Kill{{.target = NodeChoice::one,
                                             .group = find_role(target, program) != nullptr ? program : ""},
                                            program},
                     .without_effect = fmt::format("no process was found; see `programs.{}.matches`", program)});
  }
  tests.push_back({.name = "stop",
                   .kind = {.what = nemesis::StopSpec()},
                   .fault = nemesis::Stop{{.target = victim}},
                   .without_effect = "no node was stopped",
                   .write_meanwhile = true});
  tests.push_back({.name = "power-failure",
                   .kind = {.what = nemesis::PowerFailureSpec()},
                   .fault = nemesis::PowerFailure{.selector = {.target = NodeChoice::all}, .torn = nemesis::Torn::no},
                   .recovery_hint =
                       "the server may acknowledge writes before fsync, or may not fsync directories. If it relies on "
                       "ext4 or XFS to persist directory entries, set `disk: {directory-sync: journaled}`. If it keeps "
                       "nothing on disk, declare `storage: memory`"});
  return tests;
}

struct RecoveryFailure {
  std::string text;
  std::vector<TracedRequest> requests{};
  std::string hint{};  // empty: that of the test
};

// Injects all faults with one driver, as a run does.
class FaultTester {
 public:
  explicit FaultTester(const FaultCheck& check) : check_(check), cluster_(check.cluster), client_(check.client) {
    control_.trace_changes([this](const ProbeSpec& request, const ProbeResponse& response) {
      const std::lock_guard lock(mutex_);
      TracedRequest traced = traced_probe(request, response);
      std::erase(changes_, traced);
      changes_.push_back(std::move(traced));
    });
  }

  FaultObservations run(const ReportTest& report) {
    if (const auto failure = write_next_value()) {
      report({TestStatus::failed, "faults", failure->text, failure->requests});
      return observations_;
    }
    const int nodes = static_cast<int>(cluster_.members().size());
    const std::vector<FaultTest> at_leader = fault_tests(check_.target, nodes, NodeChoice::leader),
                                 at_any_node = fault_tests(check_.target, nodes, NodeChoice::one);
    for (std::size_t index = 0; index < at_leader.size(); ++index) {
      // A leader that can no longer be inferred is no fault of the target.
      if (!check_.target.leader) has_leader_ = await_leader();
      const FaultTest& test = (has_leader_ ? at_leader : at_any_node)[index];
      const std::string why = why_skipped(test.kind);
      report(why.empty() ? run_test(test) : TargetTestResult{TestStatus::skipped, test.name, "skipped: " + why});
      if (is_broken_) break;
    }
    return observations_;
  }

 private:
  std::string why_skipped(const nemesis::FaultSpec& kind) const {
    const Lack lack = Capabilities(check_.target, {check_.unavailable}).lack_of(kind).value_or(Lack());
    return lack.key.empty() ? lack.reason : "the target file does not define `" + lack.key + "`";
  }

  TargetTestResult run_test(const FaultTest& test) {
    const auto deadline = steady_clock::now() + test.retry_for;
    Injection last = inject_and_heal(test);
    while (!last.evidence.effect && !last.failure && steady_clock::now() < deadline) {
      std::this_thread::sleep_for(500ms);
      last = inject_and_heal(test);
    }
    const std::lock_guard lock(mutex_);
    std::vector<TracedRequest> requests = std::exchange(changes_, {});
    const std::string note = last.evidence.note.empty() ? "injected and healed" : last.evidence.note;
    if (last.failure) {
      is_broken_ = true;
      requests.insert(requests.end(), last.failure->requests.begin(), last.failure->requests.end());
      return {TestStatus::failed, test.name, fmt::format("{} (fault: {})", last.failure->text, note), requests,
              last.failure->hint.empty() ? test.recovery_hint : last.failure->hint};
    }
    if (test.name == nemesis::ClockChange::name) {
      observations_.clocks_have_effect = last.evidence.effect;
      if (!last.evidence.effect) return {TestStatus::skipped, test.name, "no effect: " + note};
    }
    if (std::ranges::any_of(last.evidence.counts, [](const auto& count) { return count.first == "nodes_untracked"; }))
      return {TestStatus::skipped, test.name, "durability was not tested: " + note};
    const bool passed = last.evidence.effect || test.without_effect.empty();
    return {passed ? TestStatus::passed : TestStatus::failed, test.name, note, requests, test.without_effect};
  }

  struct Injection {
    nemesis::Evidence evidence;
    std::optional<RecoveryFailure> failure{};
  };

  bool await_leader() const {
    const auto deadline = steady_clock::now() + check_.target.elects_within + 10s;
    while (has_leader_ && !cluster_.leader() && steady_clock::now() < deadline) std::this_thread::sleep_for(20ms);
    return has_leader_ && cluster_.leader();
  }

  Injection inject_and_heal(const FaultTest& test) {
    await_leader();
    const FaultState injected = driver_.inject({.fault = test.fault});
    if (injected.phase == FaultState::Phase::skipped) return {injected.evidence};
    const std::optional<TracedOutcome> write =
        test.write_meanwhile ? std::optional(client_.await_service()) : std::nullopt;
    Injection result{driver_.heal(injected.id)};
    for (const nemesis::Node& node : is_final_kill(test.fault) ? injected.aim.nodes : nemesis::Nodes())
      control_.retire(node);
    if (write && !write->ok() && check_.target.roles.empty())  // another role may need that node
      result.failure =
          RecoveryFailure{fmt::format("no write succeeded within {} while the fault affected one node (last error: {})",
                                      duration_text(client_.service_timeout()), write->error),
                          write->requests, "if a failover may take longer by design, declare `elects-within`"};
    if (const auto unhealed = driver_.heal_all()) result.failure = RecoveryFailure{*unhealed};
    // A run does not probe `ready` after a restart, so the nodes must serve without a side effect of that probe.
    if (!result.failure) result.failure = await_every_node();
    if (!result.failure) result.failure = read_last_value();
    if (!result.failure) result.failure = write_next_value();
    if (!result.failure) result.failure = await_readiness();
    return result;
  }

  // Demands what a run demands after its faults, and in the same way.
  std::optional<RecoveryFailure> await_every_node() {
    AskOptions ask{
        .endpoints = {}, .client = client_.spec(), .timeout = check_request_timeout, .first_process = next_process_};
    for (const nemesis::Node& node : cluster_.serving_nodes()) ask.endpoints.push_back({node, cluster_.endpoint(node)});
    const RecoveryReport report = await_recovery_of(cluster_, ask, read_, client_.service_timeout(), recorder_);
    next_process_ = report.next_process;
    for (const NodeRecovery& node : report.nodes) {
      if (node.after) observations_.slowest_recovery = std::max(observations_.slowest_recovery, *node.after);
      if (node.after || !node.excused.empty()) continue;
      if (node.ended) return RecoveryFailure{node.node + " exited unexpectedly"};
      return RecoveryFailure{fmt::format("{} served no read within {}; last error: {}", node.node,
                                         duration_text(client_.service_timeout()), node.last_error),
                             perform_once(client_.options_at(node.node), read_, check_request_timeout).requests};
    }
    return std::nullopt;
  }

  std::optional<RecoveryFailure> read_last_value() {
    const auto& declared = check_.target.promises;
    const bool may_be_stale = declared.contains("") || declared.contains("linearizable");
    const auto deadline = steady_clock::now() + (may_be_stale ? client_.service_timeout() : 0s);
    while (true) {
      const TracedOutcome seen = client_.perform_anywhere(read_);
      if (!seen.ok()) return RecoveryFailure{"no node serves reads", seen.requests};
      if (seen.value == checker::Value(last_value_)) return std::nullopt;
      if (steady_clock::now() >= deadline) {
        return RecoveryFailure{
            fmt::format("lost write or stale read: a read returned {} after the write of {} was acknowledged",
                        value_text(seen.value), last_value_),
            seen.requests};
      }
      std::this_thread::sleep_for(50ms);
    }
  }

  std::optional<RecoveryFailure> write_next_value() {
    const TracedOutcome outcome = client_.perform_anywhere({"write", read_.key, ++last_value_});
    if (outcome.ok()) return std::nullopt;
    return RecoveryFailure{"no node accepts writes", outcome.requests};
  }

  std::optional<RecoveryFailure> await_readiness() {
    const auto timeout = std::chrono::duration_cast<std::chrono::milliseconds>(check_.target.ready_within);
    for (const nemesis::Node& node : cluster_.nodes()) {
      if (const auto why = cluster_.why_not_ready(node, timeout)) {
        return RecoveryFailure{fmt::format("{} did not become ready after the fault: {}", node, *why)};
      }
    }
    return std::nullopt;
  }

  const FaultCheck& check_;
  NodeProcesses& cluster_;
  ClusterClient& client_;
  bool has_leader_ = cluster_.leader().has_value();
  const workloads::Operation read_{"read", "kept", checker::Nil{}};
  std::mutex mutex_;
  std::vector<TracedRequest> changes_;  // the distinct requests of the current test; guarded by mutex_
  Recorder recorder_{check_.history};
  TargetControl control_{check_.target, cluster_};
  const std::unique_ptr<nemesis::Injector> injector_ =
      nemesis::make_injector(cluster_, &control_, check_.target.corruptible);
  FaultDriver driver_{{real_time(), cluster_, *injector_, control_, cluster_.observer(), recorder_}};
  checker::Process next_process_ = 0;
  std::int64_t last_value_ = 0;
  FaultObservations observations_;
  bool is_broken_ = false;
};

}  // namespace

FaultObservations check_faults(const FaultCheck& check, const ReportTest& report) {
  if (check.client.reads_and_writes()) return FaultTester(check).run(report);
  report({TestStatus::skipped, "faults", "skipped: the client does not support both read and write"});
  return {};
}

}  // namespace ordeal::harness
