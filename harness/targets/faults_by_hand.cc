#include "harness/targets/faults_by_hand.h"

#include <fmt/format.h>

#include <chrono>
#include <memory>
#include <optional>
#include <thread>

#include "harness/execute/fault_driver.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using nemesis::Evidence;
using nemesis::Fault;
using nemesis::NodeChoice;

constexpr auto leads_within = 10s;  // beyond the target's own bound
constexpr auto accepts_changes_within = 10s;

// Tries all faults with the same driver, as in a run.
class Trial {
 public:
  explicit Trial(const FaultTrial& trial)
      : trial_(trial), injector_(nemesis::make_injector(trial.cluster, &trial.control, trial.target.corruptible)) {}

  bool cluster_is_broken() const { return cluster_is_broken_; }

  TriedFault clock() {
    if (const auto why = trial_.unavailable.find(nemesis::Mechanism::clocks); why != trial_.unavailable.end()) {
      return missing("clock", why->second);
    }
    const Struck struck = strike(
        nemesis::ClockChange{
            .selector = {.target = leader_or_one()}, .clock = nemesis::AffectedClock::both, .by = 10ms},
        trial_.write);
    if (struck.evidence.effect || !struck.trouble.empty()) return judged("clock", struck, "");
    return missing("clock",
                   "no effect: the node never read the changed clocks. Clock faults reach only the program that "
                   "`command` starts directly, not one that a shell or another wrapper executes");
  }

  TriedFault transfer() {
    if (!trial_.target.transfer) return missing("transfer", "skipped: the target file does not define `transfer`");
    return judged("transfer", insist(nemesis::Transfer{}),
                  "the leader did not change; check `transfer` (${member.id} is the ID from `members.list`, or the "
                  "node's ${id} if `members` is not defined)");
  }

  TriedFault replace() {
    if (!trial_.target.members) return missing("membership", "skipped: the target file does not define `members`");
    const int voters = static_cast<int>(trial_.cluster.nodes().size());
    return judged("membership",
                  insist(nemesis::Membership{.kind = nemesis::MembershipKind::replace, .least_voters = voters - 1}),
                  "no member was replaced; check `members.add`, `members.remove` and `members.join`");
  }

  TriedFault kill() {
    return judged("kill", strike(nemesis::Kill{{.target = leader_or_one()}}, trial_.write), "no node was killed");
  }

  TriedFault stop() {
    return judged("stop", strike(nemesis::Stop{{.target = leader_or_one()}}, trial_.write), "no node was stopped");
  }

  TriedFault kill(const std::string& program) {
    return judged("kill", strike(nemesis::Kill{{.target = NodeChoice::one}, program}),
                  fmt::format("no process was found; see `programs.{}.matches`", program));
  }

  TriedFault power_failure() {
    if (const auto why = trial_.unavailable.find(nemesis::Mechanism::disks); why != trial_.unavailable.end()) {
      return missing("power-failure", why->second);
    }
    const Fault all = nemesis::PowerFailure{.selector = {.target = NodeChoice::all}, .torn = nemesis::Torn::no};
    TriedFault tried = judged("power-failure", strike(all), "");
    if (!tried.wrong.empty()) {
      tried.wrong +=
          ". The server may acknowledge writes before fsync, or may not fsync directories. If it relies on ext4 or XFS "
          "to persist directory entries, set `disk: {directory-sync: journaled}`";
    }
    return tried;
  }

 private:
  struct Struck {
    Evidence evidence;
    std::string trouble{};  // what has not recovered; empty: everything has
  };

  static TriedFault missing(std::string fault, std::string why) {
    return {.fault = std::move(fault), .came = std::move(why), .unsupported = true};
  }

  NodeChoice leader_or_one() const { return trial_.target.leader ? NodeChoice::leader : NodeChoice::one; }

  Struck strike(const Fault& fault, const std::function<void()>& meanwhile = {}) {
    await_leader();
    const FaultState injected = driver_.inject({.fault = fault});
    if (injected.phase == FaultState::Phase::skipped) return {.evidence = injected.evidence};
    if (meanwhile) meanwhile();
    Struck struck{.evidence = driver_.heal(injected.id), .trouble = driver_.heal_all().value_or("")};
    // A run does not probe `ready` after a restart, so the nodes must serve without a side effect of that probe.
    if (struck.trouble.empty()) struck.trouble = trial_.what_is_lost();
    const auto within = std::chrono::duration_cast<std::chrono::milliseconds>(trial_.target.ready_within);
    for (const nemesis::Node& node : trial_.cluster.nodes()) {
      if (!struck.trouble.empty()) break;
      const std::optional<std::string> late = trial_.cluster.why_not_ready(node, within);
      if (late) struck.trouble = fmt::format("{} did not become ready after the fault: {}", node, *late);
    }
    cluster_is_broken_ = !struck.trouble.empty();
    return struck;
  }

  // A young cluster may reject a change for a while: etcd does until its members have been connected for 5 s.
  Struck insist(const Fault& fault) {
    const auto deadline = std::chrono::steady_clock::now() + accepts_changes_within;
    while (true) {
      Struck struck = strike(fault);
      if (struck.evidence.effect || !struck.trouble.empty() || std::chrono::steady_clock::now() >= deadline)
        return struck;
      std::this_thread::sleep_for(500ms);
    }
  }

  static TriedFault judged(const char* fault, const Struck& struck, const std::string& without_effect) {
    TriedFault tried{.fault = fault, .came = struck.evidence.note};
    if (tried.came.empty()) tried.came = "injected and healed";
    tried.wrong = struck.trouble;
    if (tried.wrong.empty() && !struck.evidence.effect) tried.wrong = without_effect;
    return tried;
  }

  void await_leader() const {
    const auto deadline = std::chrono::steady_clock::now() + trial_.target.elects_within + leads_within;
    while (trial_.target.leader && !trial_.cluster.leader() && std::chrono::steady_clock::now() < deadline)
      std::this_thread::sleep_for(20ms);
  }

  const FaultTrial& trial_;
  const std::unique_ptr<nemesis::Injector> injector_;
  FaultDriver driver_{
      {real_time(), trial_.cluster, *injector_, trial_.control, trial_.cluster.observer(), trial_.recorder}};
  bool cluster_is_broken_ = false;
};

}  // namespace

void try_faults(const FaultTrial& trial, const std::function<void(const TriedFault&)>& tell) {
  Trial faults(trial);
  const auto attempt = [&](const std::function<TriedFault()>& fault) {
    if (!faults.cluster_is_broken()) tell(fault());
  };
  attempt([&] { return faults.clock(); });
  attempt([&] { return faults.transfer(); });
  attempt([&] { return faults.replace(); });
  attempt([&] { return faults.kill(); });
  for (const std::string& program : names_of_programs(trial.target)) attempt([&] { return faults.kill(program); });
  attempt([&] { return faults.stop(); });
  attempt([&] { return faults.power_failure(); });
}

}  // namespace ordeal::harness
