// The steps that send requests: client operations, membership changes and leadership transfers.

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <utility>

#include "harness/cluster/clients/client.h"
#include "harness/record/events/command_event.h"
#include "harness/run/executor/executor.h"
#include "harness/text/quantities.h"
#include "nemesis/inject/membership/leadership_transfer.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using ChangeKind = script::ChangeMember::Kind;

constexpr std::chrono::milliseconds change_timeout = 2s;     // of one request that will be retried
constexpr std::chrono::milliseconds successor_timeout = 5s;  // after a transfer, until the request is repeated

// The voters that partitions separate from every majority. Such a node may still claim to lead.
nemesis::Nodes cut_off_voters(const nemesis::Nodes& voters, const std::vector<FaultState>& faults) {
  std::map<nemesis::Node, nemesis::Nodes> unreachable;
  for (const FaultState& fault : faults) {
    for (const auto& [receiver, senders] : fault.aim.grudge) {
      for (const nemesis::Node& sender : senders) {
        if (!voters.contains(sender) || !voters.contains(receiver)) continue;
        unreachable[receiver].insert(sender);
        unreachable[sender].insert(receiver);
      }
    }
  }
  nemesis::Nodes cut_off;
  for (const auto& [node, others] : unreachable) {
    if (2 * others.size() >= voters.size()) cut_off.insert(node);
  }
  return cut_off;
}

}  // namespace

script::Call Executor::resolved(script::Call call) const {
  call.at = node(call.at);
  for (std::string& name : call.retry_at) name = node(name);
  return call;
}

StepOutcome Executor::execute(const script::Invoke& invoke) {
  // A generated script keeps a majority of its own group healthy, which does not suffice if a request needs others too.
  const bool may_fail = run_.script.exploratory && run_.has_active_fault() && !run_.clients.other_quorums().empty();
  const Time began = run_.now(),
             deadline = began + (may_fail ? run_.service_bound / 5 : std::max(invoke.call.timeout, run_.service_bound));
  script::Call call = invoke.call;
  // The node that a step names may be losing its leadership, so a write is retried at the current leader.
  const bool follows_leader = call.f == "write";
  // A search does not know who will still lead, so it does not wait long at any one node.
  if (follows_leader && run_.script.is_search()) call.timeout = std::min<Duration>(call.timeout, 2s);
  bool accepts_small_writes = false;
  for (int attempts = 1;; ++attempts, run_.back_off(began)) {
    const checker::Event completion = send(call).get();
    const bool retryable = is_retryable(invoke.expectation, completion);
    // A target may limit the size of values. Retrying such a write for the whole bound would look like an outage.
    if (call.bytes > 0 && retryable) {
      if (accepts_small_writes) {
        return {StepEnd::missed, fmt::format("the target accepts small writes, but not a value of {} bytes ({})",
                                             call.bytes, completion.error)};
      }
      accepts_small_writes = service_.try_write().holds == true;
    }
    if (!should_retry(invoke.expectation, completion, attempts, run_.now() > deadline) || run_.must_end()) {
      if (retryable && may_fail) return {StepEnd::missed, "it failed under a fault: " + completion.error};
      return outcome_of_response(invoke.expectation, completion, retryable);
    }
    if (completion.error == not_leader || follows_leader)
      call.at = run_.find_leader(cut_off_voters(membership_.voters(), run_.faults.active())).value_or(invoke.call.at);
  }
}

StepOutcome Executor::execute(const script::Send& request) {
  assert(!requests_.contains(request.name));
  if (!request.when) {
    requests_.emplace(request.name, send(request.call));
    return passed("");
  }
  const auto sending =
      std::make_shared<std::packaged_task<std::future<checker::Event>()>>(run_.clients.prepare(resolved(request.call)));
  requests_.emplace(request.name, std::async(std::launch::deferred,
                                             [sent = sending->get_future()]() mutable { return sent.get().get(); }));
  const script::Step step{request};
  run_.faults.watch(*request.when, bindings_for({&step, 1}), nemesis::hold_until_released([sending] { (*sending)(); }));
  return passed("scheduled");
}

StepOutcome Executor::execute(const script::Receive& receive) {
  assert(requests_.contains(receive.name));
  return outcome_of_response(receive.expectation, requests_.extract(receive.name).mapped().get());
}

StepOutcome Executor::execute(script::Bulk bulk) {
  bulk.at = node(bulk.at);
  for (const nemesis::Node& member :
       bulk.forces.empty() ? std::vector<nemesis::Node>() : run_.environment.cluster.members()) {
    for (const std::filesystem::path& log : run_.environment.cluster.outputs(member))
      forced_at_[{bulk.forces, log}] = std::filesystem::exists(log) ? std::filesystem::file_size(log) : 0;
  }
  const auto& result = bulk_results_.emplace_back(run_.clients.send_bulk(bulk, stop_bulk_.get_token()));
  const auto has_ended = [&] { return Observation{.holds = result.wait_for(0s) == std::future_status::ready}; };
  if (!bulk.waits || run_.poll(Duration::max(), has_ended).holds != true) return passed("started");
  const BulkCounts& counts = result.get();
  return passed(fmt::format("{} ok, {} fail, {} info{}{}", counts.ok, counts.fail, counts.info,
                            counts.last_error.empty() ? "" : "; last error: ", counts.last_error));
}

StepOutcome Executor::execute(const script::SwitchLoad& load) {
  load_is_paused_ = !load.on;
  run_.poll(Duration::max(),
            [&] { return Observation{.holds = run_.clients.switch_load(load.on)}; });  // operations time out
  return passed("");
}

StepOutcome Executor::execute(const script::ChangeMember& change) {
  const nemesis::Node changed = node(change.node);
  const bool awaits_join = change.kind == ChangeKind::add && change.expect == script::Expect::done &&
                           (run_.target.members->starts_before_add || !run_.target.members->promote);
  const Duration within =
      change.within.value_or(run_.default_timeout + (awaits_join ? run_.target.members->joins_within : 0s));
  const nemesis::Reconfiguration::Progress progress = reconfigure(change, within);
  run_.unheeded = progress.unheeded;
  if (progress.done) {
    membership_.note_committed(changed);
    std::string seen = nemesis::describe_members(progress.members);
    if (progress.deposed_leader) seen += fmt::format("; {} did not remove itself, so it was deposed first", changed);
    if (change.expect != script::Expect::failed) return passed(seen);
    return {StepEnd::unexpected, "it was committed: " + seen};
  }
  // Some systems reject a change that is impossible now, some let it wait, and some accept it without committing it.
  const bool was_rejected = change.expect == script::Expect::failed && !progress.changed();
  if (change.kind != ChangeKind::promote)
    was_rejected ? membership_.note_rejected(changed) : membership_.note_indeterminate(changed);
  if (change.expect != script::Expect::done) return passed(progress.said);
  return {StepEnd::timed_out,
          fmt::format("the change was not made within {}: {}", duration_text(within), progress.said)};
}

nemesis::Reconfiguration::Progress Executor::reconfigure(const script::ChangeMember& change, Duration within) {
  using enum nemesis::MemberChange::What;
  using std::chrono::milliseconds;
  const nemesis::Node changed = node(change.node);
  nemesis::Reconfiguration::Goal goal{.nodes = {changed}, .retries = change.expect == script::Expect::done};
  goal.step = change.kind == ChangeKind::add ? add : change.kind == ChangeKind::promote ? promote : remove;
  if (goal.step != remove) goal.wanted[changed] = goal.step == promote || !run_.environment.control.rules().promotes;
  goal.list_timeout = goal.request_timeout =
      std::min(std::chrono::ceil<milliseconds>(within), goal.retries ? change_timeout : milliseconds::max());
  if (!run_.target.transfer) goal.election_timeout = std::chrono::ceil<milliseconds>(run_.service_bound);
  goal.may_restart = [this](const nemesis::Node& server) {
    return std::ranges::none_of(run_.faults.active(), [&](const FaultState& fault) {
      return fault.aim.nodes.contains(server) && !is_request_to_target(fault.step.fault);
    });
  };
  nemesis::Reconfiguration reconfiguration(run_.environment.cluster, run_.environment.control,
                                           run_.environment.injector, goal);
  const nemesis::Reconfiguration::Progress& progress = reconfiguration.progress();
  run_.faults.begin_change(changed);
  nemesis::Node at = node(change.at);
  for (const Time began = run_.now();; run_.back_off(began)) {
    run_.faults.advance_change(reconfiguration, at);
    const bool timed_out = run_.now() - began > within + (progress.deposed_leader ? run_.service_bound : 0s);
    if (progress.done || progress.failed || timed_out || run_.must_end()) break;
    if (goal.retries || progress.changed()) at = run_.find_leader().value_or(at);
  }
  run_.faults.end_change(progress.done && progress.changed());
  return progress;
}

Observation Executor::observe(const script::SameMembers& among) const {
  std::map<nemesis::Node, nemesis::Members> lists;
  for (const nemesis::Node& node : nodes(among.nodes)) {
    if (auto members = run_.environment.control.members(node, change_timeout)) lists[node] = *std::move(members);
  }
  return compare_members(lists);
}

StepOutcome Executor::execute(const script::TransferLeadership& step) {
  if (run_.environment.faults_are_suspended()) return {StepEnd::missed, faults_suspended_note};
  const bool should_fail = step.expect == script::Expect::failed;
  nemesis::LeadershipTransfer::Timeouts timeouts{.response = std::chrono::ceil<std::chrono::milliseconds>(step.within)};
  if (should_fail) timeouts.if_accepted = timeouts.response;
  if (step.expect == script::Expect::done) timeouts.if_accepted = timeouts.otherwise = successor_timeout;
  nemesis::LeadershipTransfer transfer{.from = node(step.from), .to = node(step.to)};
  for (const Time began = run_.now();; run_.back_off(began)) {
    transfer.run(run_.environment.control, [this] { return run_.find_leader(); }, timeouts);
    run_.unheeded = transfer.reply;
    if (step.expect == script::Expect::any || (should_fail && !transfer.reply.accepted))
      return passed(transfer.reply.said);
    const std::string seen = transfer.describe();
    if (should_fail != (transfer.leader == transfer.to)) return passed(seen);
    if (should_fail) return {StepEnd::missed, "it succeeded: " + seen};
    if (transfer.leader != transfer.from) return {StepEnd::missed, seen};  // Raft allows a third node to win
    if (run_.now() - began > run_.default_timeout || run_.must_end())
      return {StepEnd::timed_out, "the leadership was not transferred: " + seen};
  }
}

}  // namespace ordeal::harness
