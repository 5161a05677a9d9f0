#include "harness/targets/check_target.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <string.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cstdio>
#include <map>
#include <set>
#include <thread>

#include "checker/phrases.h"
#include "harness/clients/adapter.h"
#include "harness/cluster/bring_up.h"
#include "harness/cluster/node_description.h"
#include "harness/cluster/node_processes.h"
#include "harness/cluster/printable.h"
#include "harness/cluster/reported_status.h"
#include "harness/cluster/target_control.h"
#include "harness/config/abilities.h"
#include "harness/config/client_abilities.h"
#include "harness/config/loopback_section.h"
#include "harness/report/model/exit_code.h"
#include "harness/report/text/quantities.h"
#include "harness/run/before_start.h"
#include "harness/run/directory/run_folder.h"
#include "harness/run/load/cluster_recovery.h"
#include "harness/run/process/guarded_sandbox.h"
#include "harness/targets/faults_by_hand.h"
#include "harness/targets/operations_by_hand.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::harness {

namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr auto answer_within = 2s;

using Unavailable = std::map<nemesis::Mechanism, std::string>;  // what the machine lacks, with the reason

Unavailable unavailable_mechanisms() {
  Unavailable unavailable;
  for (const auto mechanism : {nemesis::Mechanism::clocks, nemesis::Mechanism::disks, nemesis::Mechanism::packets}) {
    try {
      require_mechanisms({mechanism});
    } catch (const SandboxError& error) {
      unavailable.emplace(mechanism, error.what());
    }
  }
  return unavailable;
}

std::string on_one_line(std::string text) {
  std::ranges::replace(text, '\n', '|');
  return printable(text, 400);
}

const char* mark_of(bool unsupported, const std::string& wrong) {
  return unsupported ? "-" : wrong.empty() ? "ok" : "FAIL";
}

// One check of a target, inside the sandbox.
class Check {
 public:
  Check(const TargetCheck& check, Unavailable unavailable)
      : check_(check),
        target_(check.target),
        network_(check.nodes, loopback_ports(target_.loopback, check.nodes)),
        cluster_(
            target_, network_.nodes(), check.binary, check.folder, [this] { return Clock::now() - began_; }, {}, 0,
            check.faults && !unavailable.contains(nemesis::Mechanism::disks)),
        control_(target_, cluster_),
        client_(target_.client),
        unavailable_(std::move(unavailable)) {
    if (check.faults && !unavailable_.contains(nemesis::Mechanism::clocks)) cluster_.control_clocks();
    client_.guide = cluster_.guide();
    client_.access = cluster_.access();
  }

  int story() {
    start_adapter();
    bring_up(cluster_, target_);
    say("ok", "start",
        fmt::format("{} ready after {}", checker::quantity(cluster_.nodes().size(), "node"),
                    duration_text(Clock::now() - began_)));
    ask_for_leader();
    await_service();
    ask_for_status();
    ask_for_members();
    operate();
    operate_everywhere();
    if (check_.faults && check_.nodes > 2) strike();
    require_alive();
    stop();
    say_for_plans();
    fmt::print("\n{}\n", failed_ ? "Some tests failed. Fix the target file or the server; see the FAIL lines above.\n"
                                   "If only a fault failed, plans without that fault can already run."
                                 : "The target passed all tests.");
    return static_cast<int>(failed_ ? ExitCode::harness_failure : ExitCode::valid);
  }

 private:
  void say(const char* verdict, const std::string& label, const std::string& text) {
    if (std::string_view(verdict) == "FAIL") failed_ = true;
    fmt::print("  {:<5}  {:<12} {}\n", verdict, label, text);
    std::fflush(stdout);
  }

  void start_adapter() {
    if (client_.kind != ClientKind::adapter) return;
    client_.running = std::make_shared<Adapter>(
        AdapterSpec{.command = client_.adapter, .log = (check_.folder / "adapter.log").string()});
    adapter_ = client_.running->start();
    say("ok", "adapter",
        fmt::format("operations: {}; read modes: {}", fmt::join(adapter_.operations, ", "),
                    fmt::join(adapter_.reads, ", ")));
  }

  std::string why_unable(const std::string& f) const {
    if (client_.kind != ClientKind::adapter) return harness::why_not_able(client_, f, "linearizable");
    const auto has = [](const std::vector<std::string>& words, const std::string& word) {
      return std::ranges::find(words, word) != words.end();
    };
    if (!has(adapter_.operations, f == "cas-absent" ? "cas" : f)) return "the adapter does not support " + f;
    return f == "read" && !has(adapter_.reads, "linearizable") ? "the adapter does not support linearizable reads" : "";
  }

  ClientOptions options_at(const nemesis::Node& node) const {
    return {.client = client_, .node = node, .address = cluster_.endpoint(node)};
  }

  void ask_for_leader() {
    if (!target_.leader) return say("-", "leader", "skipped: the target file does not define `leader`");
    const auto leader_within = std::max<std::chrono::nanoseconds>(15s, target_.elects_within);
    const auto deadline = Clock::now() + leader_within;
    while (!cluster_.leader() && Clock::now() < deadline) std::this_thread::sleep_for(50ms);
    leader_ = cluster_.leader();
    if (leader_) return say("ok", "leader", *leader_ + " is the leader");
    std::string said;
    for (const nemesis::Node& node : cluster_.nodes()) {
      const ProbeAnswer answer = ask_and_wait(cluster_.question(node, target_.leader->question), answer_within);
      said +=
          fmt::format("\n{:22}{} returned: {}", "", node, answer.status == 0 ? answer.error : on_one_line(answer.body));
    }
    say("FAIL", "leader",
        fmt::format("no node reported itself as the leader within {:g} s{}",
                    std::chrono::duration<double>(leader_within).count(), said));
  }

  // `ready` may pass before the first election, and a new leader may need a moment before it accepts writes. If the
  // cluster never serves, operate() reports how its operations end.
  void await_service() const {
    std::string ignored;
    if (why_unable("write").empty()) {
      done_somewhere({"write", "first", 1}, ignored);
    } else if (client_.running && client_.running->does_itself("dequeue")) {
      done_somewhere({"dequeue", "probe", checker::Nil{}}, ignored);
    }
  }

  void ask_for_status() {
    if (target_.status_path.empty()) return say("-", "status", "skipped: the target file does not define `status`");
    const nemesis::Node node = cluster_.nodes().front();
    const NodeProbes probes = cluster_.probes_of(node);
    const ProbeAnswer answer = ask_and_wait(probes.requests.at(ProbeKind::status), answer_within);
    const boost::json::object status = parse_status(probes.reading, answer.body).value_or(boost::json::object());
    const std::string reported = boost::json::serialize(status);
    std::vector<std::string> missing;
    for (const char* field : {"role", "term", "commit_index", "applied_index", "last_log_index", "state_hash"}) {
      if (reports(target_, field) && !status.contains(field)) missing.emplace_back(field);
    }
    const std::string said =
        answer.status == 0 ? answer.error : printable_answer(missing.empty() ? reported : answer.body, 160);
    if (missing.empty()) return say("ok", "status", fmt::format("{} reports {}", node, said));
    say("FAIL", "status", fmt::format("{} does not report {}: {}", node, fmt::join(missing, ", "), said));
  }

  void ask_for_members() {
    if (!target_.members) return say("-", "members", "skipped: the target file does not define `members`");
    const nemesis::Node asked = leader_.value_or(cluster_.nodes().front());
    const auto members = control_.members(asked, answer_within);
    if (!members)
      return say("FAIL", "members", fmt::format("{} did not return a member list that matches `members.list`", asked));
    std::vector<std::string> names;
    for (const nemesis::Member& member : *members) {
      names.push_back(fmt::format("{} ({}{})", member.node, member.server, member.voter ? "" : ", learner"));
    }
    const bool all = members->size() == cluster_.nodes().size();
    say(all ? "ok" : "FAIL", "members",
        fmt::format(
            "{} lists {}{}", asked,
            names.empty() ? "no member that matches a node" : fmt::format("{}", fmt::join(names, ", ")),
            all ? "" : fmt::format(", but the cluster size is {}; see `members.list.node`", cluster_.nodes().size())));
  }

  // Asks the leader, because some targets answer only there.
  void operate() {
    const nemesis::Node node = leader_.value_or(cluster_.nodes().front());
    const ClientOptions options = options_at(node);
    const auto why_not = [this](const std::string& f) { return why_unable(f); };
    const std::vector<TriedOperation> tried = try_operations(options, why_not, answer_within);
    std::map<std::string, bool> works;
    for (const TriedOperation& one : tried) {
      works.emplace(one.workload, true);
      if (one.unsupported || !one.wrong.empty()) works[one.workload] = false;
      say(mark_of(one.unsupported, one.wrong), one.workload,
          fmt::format("{}: {}{}", one.what, one.came,
                      one.wrong.empty() ? "" : fmt::format("; expected {}", one.wrong)));
    }
    const bool any = std::ranges::any_of(works, [](const auto& one) { return one.second; });
    if (!any)
      say("FAIL", "workloads", fmt::format("no workload completed its operations on {} ({})", node, options.address));
  }

  // The clients of a run ask every node, not only the leader.
  void operate_everywhere() {
    if (!why_unable("write").empty() || !why_unable("read").empty()) return;
    std::map<std::string, std::vector<std::string>> nodes_by_behaviour;
    std::set<std::string> wrong;
    // A follower may learn of the first leader a little later.
    const auto deadline = Clock::now() + std::min<std::chrono::nanoseconds>(target_.elects_within, 5s);
    for (const nemesis::Node& node : cluster_.nodes()) {
      Behaviour seen = how_it_serves(node);
      while (seen.wrong && Clock::now() < deadline) {
        std::this_thread::sleep_for(50ms);
        seen = how_it_serves(node);
      }
      const auto& [behaviour, is_wrong] = seen;
      nodes_by_behaviour[behaviour].push_back(node);
      if (is_wrong) wrong.insert(behaviour);
    }
    for (const auto& [behaviour, nodes] : nodes_by_behaviour) {
      say(wrong.contains(behaviour) ? "FAIL" : "ok", "every node",
          fmt::format("{}: {}", fmt::join(nodes, ", "), behaviour));
    }
  }

  struct Behaviour {
    std::string said;
    bool wrong = false;
  };
  Behaviour how_it_serves(const nemesis::Node& node) const {
    const ClientOptions guided = options_at(node);
    ClientOptions alone = guided;
    alone.client.guide.reset();
    for (const workloads::Operation& operation :
         {workloads::Operation{"write", "at-" + node, 1}, workloads::Operation{"read", "at-" + node, checker::Nil{}}}) {
      const Outcome own = operate_once(alone, operation, answer_within);
      if (own.type == checker::EventType::ok) continue;
      if (own.error != not_leader) {
        return {
            fmt::format("a {} returned the error {}. If this error only means that the node is not the leader, {}",
                        operation.f, own.error,
                        client_.kind == ClientKind::templated
                            ? "add a rule that matches it to `http.responses`, such as {is: not-leader, status: 503}"
                            : "make the adapter respond with the type fail and the error not-leader"),
            true};
      }
      if (operate_once(guided, operation, answer_within).type == checker::EventType::ok) {
        return {"clients are redirected to the leader"};
      }
      return {
          "requests are rejected with not-leader, and clients cannot find the leader; define `leader`, or include the "
          "leader's address in the response",
          true};
    }
    return {"requests are served directly or forwarded to the leader"};
  }

  void strike() {
    const std::optional<std::string> trouble = keep_value();
    if (trouble) return say("-", "faults", "skipped: cannot write a test value: " + *trouble);
    const FaultTrial trial{.target = target_,
                           .cluster = cluster_,
                           .control = control_,
                           .recorder = recorder_,
                           .what_is_lost = [this] { return what_is_lost(); },
                           .write = [this] { await_service(); },
                           .unavailable = unavailable_};
    try_faults(trial, [this](const TriedFault& tried) {
      if (tried.fault == nemesis::ClockChange::name) clocks_have_effect_ = !tried.unsupported;
      say(mark_of(tried.unsupported, tried.wrong), tried.fault,
          tried.wrong.empty() ? tried.came
                              : fmt::format("{}\n{:22}effect of the fault: {}", tried.wrong, "", tried.came));
    });
  }

  // Tries the operation at one node after the other until it succeeds. nullopt: it never did.
  std::optional<Outcome> done_somewhere(const workloads::Operation& operation, std::string& last_error) const {
    const auto deadline = Clock::now() + serves_within_;
    auto next_notice = Clock::now() + 5s;
    while (Clock::now() < deadline) {
      if (Clock::now() > next_notice) {
        fmt::print(stderr, "ordeal: no {} has succeeded at the endpoint {} (last error: {}); retrying for up to {}\n",
                   operation.f, target_.endpoint, on_one_line(last_error), duration_text(serves_within_));
        next_notice = Clock::time_point::max();
      }
      for (const nemesis::Node& node : cluster_.nodes()) {
        Outcome outcome = operate_once(options_at(node), operation, answer_within);
        if (outcome.type == checker::EventType::ok) return outcome;
        last_error = outcome.error;
      }
      std::this_thread::sleep_for(50ms);
    }
    return std::nullopt;
  }

  // Writes the next value until it is acknowledged, the same one after a missing answer. Later reads must show it.
  std::optional<std::string> keep_value() {
    std::string last_error = "the client does not support both read and write";
    if (!why_unable("write").empty() || !why_unable("read").empty()) return last_error;
    ++kept_;
    return done_somewhere({"write", "kept", kept_}, last_error) ? std::nullopt : std::optional(last_error);
  }

  // Demands what a run demands after its faults, and in the same way. Empty: every node serves.
  std::string who_does_not_serve() {
    AskOptions ask{.endpoints = {}, .client = client_, .timeout = answer_within, .first_process = next_process_};
    for (const nemesis::Node& node : cluster_.nodes()) ask.endpoints.push_back({node, cluster_.endpoint(node)});
    const RecoveryReport report =
        await_recovery_of(cluster_, ask, {"read", "kept", checker::Nil{}}, serves_within_, recorder_);
    next_process_ = report.next_process;
    for (const NodeRecovery& node : report.nodes) {
      if (node.after) slowest_recovery_ = std::max(slowest_recovery_, *node.after);
      if (node.after || !node.excused.empty()) continue;
      if (node.ended) return fmt::format("{} exited unexpectedly", node.node);
      return fmt::format(
          "{} served no read within {} (last error: {}). A restart repeats only `command`, not `setup` or `ready`",
          node.node, duration_text(serves_within_), node.last_error);
    }
    return "";
  }

  std::string what_is_lost() {
    if (std::string who = who_does_not_serve(); !who.empty()) return who;
    std::string last_error;
    const std::optional<Outcome> seen = done_somewhere({"read", "kept", checker::Nil{}}, last_error);
    if (!seen) return fmt::format("no node served a read within {}: {}", duration_text(serves_within_), last_error);
    if (!(seen->value == checker::Value(kept_))) {
      return fmt::format("lost write or stale read: a read returned {} after the write of {} was acknowledged",
                         to_string(seen->value), kept_);
    }
    const std::optional<std::string> trouble = keep_value();
    return trouble ? "no node accepts writes after the fault: " + *trouble : "";
  }

  void say_for_plans() const {
    std::vector<std::string> can, cannot, not_here;
    nemesis::FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
      const std::string missing = what_is_missing_for({.what = Spec()}, target_);
      const std::string name(Spec::Fault::name);
      const bool is_clock = name == nemesis::ClockChange::name;
      const auto lacks = [](const auto& one) { return nemesis::needs({.faults = {{.what = Spec()}}}, one.first); };
      if (!missing.empty()) {
        cannot.push_back(fmt::format("{} (needs {})", name, missing));
      } else if (std::ranges::any_of(unavailable_, lacks)) {
        not_here.push_back(name);
      } else if (is_clock && !clocks_have_effect_) {
        can.push_back(name + " (its effect was not tested)");
      } else if (!is_clock || *clocks_have_effect_) {
        can.push_back(name);
      }
    });
    fmt::print("\nSupported faults: {}.\n", fmt::join(can, ", "));
    if (!cannot.empty()) fmt::print("Faults that need more keys in the target file: {}.\n", fmt::join(cannot, ", "));
    if (!not_here.empty())
      fmt::print("Faults that are unavailable on this machine (see `ordeal doctor`): {}.\n", fmt::join(not_here, ", "));
    if (clocks_have_effect_ == false && !unavailable_.contains(nemesis::Mechanism::clocks)) {
      fmt::print("Faults that have no effect on this target: clock.\n");
    }
    if (slowest_recovery_ > Plan().recovery_within) {
      fmt::print("Plans need a longer `recovery.within`: a node took {} to recover.\n",
                 duration_text(slowest_recovery_));
    }
    if (why_unable("cas").empty()) return;
    fmt::print("Plans need `workload: {{mix: {{cas: 0}}}}` because the client does not support compare-and-set.\n");
  }

  void require_alive() {
    for (const NodeExit& exit : cluster_.exits()) {
      if (exit.expected) continue;
      say("FAIL", "nodes",
          fmt::format("{} exited unexpectedly: {}: {}", exit.node, exit.status, fmt::join(exit.last_lines, " | ")));
    }
  }

  void stop() {
    const auto began = Clock::now();
    const std::vector<nemesis::Node> killed = cluster_.stop_all();
    const std::string signal = fmt::format("SIG{}", ::sigabbrev_np(target_.stop_signal));
    if (killed.empty()) {
      return say("ok", "stop",
                 fmt::format("all nodes exited within {} of {}", duration_text(Clock::now() - began), signal));
    }
    say("-", "stop",
        fmt::format("{} did not exit within 5 s of {} and had to be killed; shutdown is slow, or the server needs a "
                    "different `stop-signal`",
                    fmt::join(killed, ", "), signal));
  }

  const TargetCheck& check_;
  const Target& target_;
  const Clock::time_point began_ = Clock::now();
  Network network_;
  NodeProcesses cluster_;
  TargetControl control_;
  ClientSpec client_;
  AdapterAbilities adapter_;  // of the client's adapter, when it has one
  const Unavailable unavailable_;
  const std::chrono::nanoseconds serves_within_ =
      std::max({Plan().recovery_within, target_.elects_within, target_.ready_within});
  Recorder recorder_{check_.folder / "history.jsonl"};  // of the faults, and the reads after each
  checker::Process next_process_ = 0;
  std::chrono::nanoseconds slowest_recovery_{0};
  std::optional<bool> clocks_have_effect_;  // nullopt: no clock fault was tried
  std::int64_t kept_ = 0;                   // the last value that was acknowledged before a fault
  std::optional<nemesis::Node> leader_;
  bool failed_ = false;
};

}  // namespace

int check_target(const TargetCheck& check) {
  fmt::print("\nstarting {}; logs and data are in {}\n",
             checker::quantity(static_cast<std::uint64_t>(check.nodes), "node"), as_typed(check.folder / "nodes"));
  std::fflush(stdout);
  const Unavailable unavailable = unavailable_mechanisms();
  return run_in_guarded_sandbox([&] { return Check(check, unavailable).story(); });
}

}  // namespace ordeal::harness
