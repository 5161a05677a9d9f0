// The steps that send requests: client operations, membership changes and leadership transfers.

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <utility>

#include "harness/clients/client.h"
#include "harness/execute/executor.h"
#include "harness/report/text/quantities.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using ChangeKind = script::ChangeMember::Kind;

constexpr std::chrono::milliseconds change_timeout = 2s;  // of one request that will be retried
constexpr auto successor_timeout = 5s;                    // after a transfer, until the request is repeated

}  // namespace

std::future<checker::Event> Executor::send(script::Call call) const {
  call.at = node(call.at);
  for (std::string& name : call.retry_at) name = node(name);
  return clients_.send(call);
}

StepOutcome Executor::execute(const script::Invoke& invoke) {
  const Time began = now(), deadline = began + std::max(invoke.call.timeout, service_bound_);
  script::Call call = invoke.call;
  // The node that a step names may be losing its leadership, so a write is retried at the current leader.
  const bool follows_leader = call.f == "write" && target_.leader;
  // A search does not know who will still lead, so it does not wait long at any one node.
  if (follows_leader && script_.is_search()) call.timeout = std::min<Duration>(call.timeout, 2s);
  bool accepts_small_writes = false;
  for (int attempts = 1;; ++attempts, back_off(began)) {
    const checker::Event completion = send(call).get();
    const bool retryable = is_retryable(invoke.expectation, completion);
    // A target may limit the size of values. Retrying such a write for the whole bound would look like an outage.
    if (call.bytes > 0 && retryable) {
      if (accepts_small_writes) {
        return {StepEnd::missed, fmt::format("the target accepts small writes, but not a value of {} bytes ({})",
                                             call.bytes, completion.error)};
      }
      accepts_small_writes = try_write().holds == true;
    }
    if (!should_retry(invoke.expectation, completion, attempts, now() > deadline) || must_end()) {
      return outcome_of_response(invoke.expectation, completion, retryable);
    }
    if ((completion.error == not_leader && target_.leader) || follows_leader)
      call.at = find_leader().value_or(invoke.call.at);
  }
}

StepOutcome Executor::execute(const script::Send& request) {
  assert(!requests_.contains(request.name));
  requests_.emplace(request.name, send(request.call));
  return passed("");
}

StepOutcome Executor::execute(const script::Receive& receive) {
  assert(requests_.contains(receive.name));
  return outcome_of_response(receive.expectation, requests_.extract(receive.name).mapped().get());
}

StepOutcome Executor::execute(const script::SwitchLoad& load) {
  poll(Duration::max(), [&] { return Observation{.holds = clients_.switch_load(load.on)}; });  // operations time out
  return passed("");
}

StepOutcome Executor::execute(const script::ChangeMember& change) {
  const nemesis::Node changed = node(change.node);
  const Duration within = change.within.value_or(default_timeout_);
  const bool changes_servers = change.kind != ChangeKind::promote;
  nemesis::Node at = node(change.at);
  if (change.expect != script::Expect::done) {
    // Some systems reject a change that is impossible now, and others let it wait. Some respond before it is committed,
    // so even an accepted change is no violation.
    const nemesis::Reply reply = request(change, at, within);
    const bool is_any = change.expect == script::Expect::any;
    if (reply.accepted) note_change(change);
    if (!reply.accepted && changes_servers) (is_any ? doubtful_ : attempted_).insert(changed);
    // The availability check would demand that a majority of the former voters serves the load.
    if (!reply.accepted && script_.has_load) faults_.record_change(changed, /*voters=*/{});
    if (is_any || !reply.accepted) return passed(reply.said);
    return {StepEnd::unexpected, "expected the change to fail, but it was accepted: " + reply.said};
  }
  Time deadline = now() + within, next_deposal = now() + change_timeout;
  std::string remark;
  for (const Time began = now();; back_off(began)) {
    const nemesis::Reply reply = request(change, at, std::min<Duration>(within, change_timeout));
    if (reply.accepted) {
      note_change(change);
      return passed(reply.said + remark);
    }
    if (now() > deadline || must_end()) {
      if (changes_servers) doubtful_.insert(changed);
      return {StepEnd::timed_out,
              fmt::format("the change was not made within {}: {}", duration_text(within), reply.said)};
    }
    // A new server may exit if the member that it contacts does not know it yet (etcd's does). An operator restarts it.
    const auto holds_it = [&](const FaultState& fault) { return fault.aim.nodes.contains(changed); };
    if (!changes_servers && environment_.cluster.await_exit(changed, 0ms) &&
        std::ranges::none_of(faults_.active(), holds_it)) {
      environment_.cluster.start(changed);
    }
    const std::optional<nemesis::Node> leader = find_leader();
    if (change.kind == ChangeKind::remove && leader == changed && now() > next_deposal) {
      if (remark.empty()) deadline += service_bound_;
      remark = fmt::format("; {} did not remove itself, so another node was made the leader first", changed);
      depose(changed);
      next_deposal = now() + change_timeout;
    }
    at = leader.value_or(at);
  }
}

// Sends the request once. If a node was added, starts it as the server that was announced.
nemesis::Reply Executor::request(const script::ChangeMember& change, const nemesis::Node& at, Duration timeout) {
  nemesis::Control& control = environment_.control;
  const auto within = std::chrono::ceil<std::chrono::milliseconds>(timeout);
  const nemesis::Node& changed = node(change.node);
  if (change.kind == ChangeKind::add) {
    const nemesis::Reply reply = control.add(at, changed, within);
    nemesis::Nodes members = voters();
    members.insert(learners_.begin(), learners_.end());
    if (reply.accepted) control.start_anew(changed, members);
    return reply;
  }
  const auto members = control.members(at, within);
  if (!members) return {.accepted = false, .said = "the request for the member list failed"};
  const auto member = std::ranges::find(*members, changed, &nemesis::Member::node);
  const bool removes = change.kind == ChangeKind::remove;
  if (member == members->end()) return {.accepted = removes, .said = changed + " is not a member"};
  if (removes) return control.remove(at, *member, within);
  if (member->voter) return {.accepted = true, .said = changed + " is already a voter"};
  return control.promote(at, *member, within);
}

void Executor::note_change(const script::ChangeMember& change) {
  const nemesis::Node& changed = node(change.node);
  for (nemesis::Nodes* nodes : {&learners_, &doubtful_, &attempted_}) nodes->erase(changed);
  if (change.kind == ChangeKind::add) removed_.erase(changed);
  if (change.kind == ChangeKind::add && target_.members->promote) learners_.insert(changed);
  if (change.kind == ChangeKind::remove && !removed_.insert(changed).second) return;
  faults_.record_change(changed, voters());
}

// Makes another node the leader, as an operator does before removing a leader that will not remove itself.
void Executor::depose(const nemesis::Node& leader) {
  nemesis::Nodes others = healthy_voters();
  others.erase(leader);
  if (others.empty()) return;
  if (target_.transfer) {
    environment_.control.transfer(leader, *others.begin(), change_timeout);
    await_successor(leader, successor_timeout);
    return;
  }
  const FaultState pause = faults_.inject({.fault = nemesis::Pause{}, .nodes = {leader}}, bindings_);
  poll(service_bound_, [&] { return Observation{.holds = find_leader({leader}).has_value()}; });
  faults_.heal(pause.id);
}

Observation Executor::observe(const script::SameMembers& among) const {
  std::map<nemesis::Node, nemesis::Members> lists;
  for (const nemesis::Node& node : nodes(among.nodes)) {
    if (auto members = environment_.control.members(node, change_timeout)) lists[node] = *std::move(members);
  }
  return compare_members(lists);
}

// Some systems respond when the successor leads, others before the old leader steps down. So the outcome depends on who
// leads afterwards, not on the response.
StepOutcome Executor::execute(const script::TransferLeadership& transfer) {
  const auto timeout = std::chrono::ceil<std::chrono::milliseconds>(transfer.within);
  const nemesis::Node &from = node(transfer.from), &to = node(transfer.to);
  const bool should_fail = transfer.expect == script::Expect::failed;
  for (const Time deadline = now() + default_timeout_;;) {
    const nemesis::Reply reply = environment_.control.transfer(from, to, timeout);
    if (transfer.expect == script::Expect::any || (should_fail && !reply.accepted)) return passed(reply.said);
    const std::optional<nemesis::Node> leader = await_successor(from, should_fail ? timeout : successor_timeout);
    const std::string seen = fmt::format("{}; {} is the leader", reply.said, leader.value_or("no node"));
    if (should_fail != (leader == to)) return passed(seen);
    if (should_fail) return {StepEnd::missed, "expected the transfer to fail, but it succeeded: " + seen};
    if (leader != from) return {StepEnd::missed, seen};  // Raft allows a third node to win
    if (now() > deadline || must_end()) return {StepEnd::timed_out, "the leadership was not transferred: " + seen};
  }
}

// Returns the leader as soon as it is another node, or at the end of the wait.
std::optional<nemesis::Node> Executor::await_successor(const nemesis::Node& leader, Duration within) const {
  std::optional<nemesis::Node> current;
  poll(within, [&] {
    current = find_leader();
    return Observation{.holds = current && current != leader};
  });
  return current;
}

}  // namespace ordeal::harness
