// The steps of a scenario that ask the target itself for a change: of its members, or of who leads.

#include <fmt/format.h>

#include <algorithm>

#include "harness/report/text/quantities.h"
#include "harness/scenario/player.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds change_within{2000};  // for a single request, when the change is wanted
// After the target has accepted a transfer: the time until another node leads, or the request is repeated.
constexpr std::chrono::milliseconds seen_within{5000};

}  // namespace

// Sends the request once. If a node is added, starts it as the server that was announced.
nemesis::Reply ScenarioPlayer::ask_for(const Member& member, const std::string& asked,
                                       std::chrono::milliseconds within) {
  const std::string changed = node(member.node);
  if (member.change == Change::add) {
    const nemesis::Reply reply = world_.control.add(asked, changed, within);
    if (!reply.accepted) return reply;
    const std::vector<nemesis::Node> running = world_.cluster.nodes();  // also those that were removed but still run
    nemesis::Nodes members(running.begin(), running.end());
    for (const std::string& node : removed_) members.erase(node);
    world_.control.start_anew(changed, members);
    return reply;
  }
  const auto members = world_.control.members(asked, within);
  if (!members) return {.accepted = false, .said = "the request for the member list failed"};
  const auto found = std::ranges::find(*members, changed, &nemesis::Member::node);
  if (member.change == Change::remove) {
    if (found == members->end()) return {.accepted = true, .said = changed + " is no longer a member"};
    return world_.control.remove(asked, *found, within);
  }
  if (found == members->end()) return {.accepted = false, .said = changed + " is not a member"};
  if (found->voter) return {.accepted = true, .said = changed + " is already a voter"};
  return world_.control.promote(asked, *found, within);
}

// A new server may give up when the member that it asks has not heard of it yet (etcd's does). An operator tries again.
void ScenarioPlayer::restart_if_it_gave_up(const std::string& joining) {
  const bool was_stopped = faults_.down().contains(joining);
  if (!was_stopped && world_.cluster.await_exit(joining, 0ms)) world_.cluster.start(joining);
}

void ScenarioPlayer::note_change(Change change, const std::string& changed) {
  learners_.erase(changed);
  doubtful_.erase(changed);
  attempted_.erase(changed);
  if (change == Change::add && world_.target.members->promote) learners_.insert(changed);
  if (change == Change::remove && !removed_.insert(changed).second) return;
  faults_.members_changed(changed, voters());
}

// Makes another node the leader, as an operator does before removing a leader that will not remove itself.
void ScenarioPlayer::depose(const std::string& leader) {
  nemesis::Nodes others = healthy_voters();
  others.erase(leader);
  if (others.empty()) return;
  if (world_.target.transfer) {
    world_.control.transfer(leader, *others.begin(), change_within);
    await_successor(leader, seen_within);
    return;
  }
  faults_.pause(leader);
  poll(world_.service_bound, [&] { return Observation{.holds = observer_.find_leader({leader}, false).has_value()}; });
  faults_.resume(leader);
}

StepOutcome ScenarioPlayer::play_one(const Member& member) {
  const std::string changed = node(member.node);
  const auto within = std::chrono::duration_cast<std::chrono::milliseconds>(member.within.value_or(default_wait()));
  const bool changes_servers = member.change != Change::promote;
  std::string asked = node(member.ask);
  if (member.expect != ChangeReply::done) {
    // Some systems reject a change that is impossible now, and others let it wait. Some respond before it is committed,
    // so even an accepted change is no violation.
    const nemesis::Reply reply = ask_for(member, asked, within);
    const bool is_any = member.expect == ChangeReply::any;
    if (reply.accepted) note_change(member.change, changed);
    if (!reply.accepted && changes_servers) (is_any ? doubtful_ : attempted_).insert(changed);
    if (is_any || !reply.accepted) return passed(reply.said);
    return {StepEnd::unexpected, "expected the change to fail, but it was accepted: " + reply.said};
  }
  Clock::time_point deadline = Clock::now() + within, next_deposal = Clock::now() + change_within;
  std::string remark;
  for (const Clock::time_point began = Clock::now();; pause_in_step(began)) {
    const nemesis::Reply reply = ask_for(member, asked, std::min(within, change_within));
    if (reply.accepted) {
      note_change(member.change, changed);
      return passed(reply.said + remark);
    }
    if (Clock::now() > deadline || must_end()) {
      if (changes_servers) doubtful_.insert(changed);
      return {StepEnd::timed_out,
              fmt::format("the change was not made within {}: {}", duration_text(within), reply.said)};
    }
    if (member.change == Change::promote) restart_if_it_gave_up(changed);
    const std::optional<std::string> leader = observer_.find_leader({}, false);
    if (member.change == Change::remove && leader == changed && Clock::now() > next_deposal) {
      if (remark.empty()) deadline += world_.service_bound;
      remark = fmt::format("; {} did not remove itself, so another node was made the leader first", changed);
      depose(changed);
      next_deposal = Clock::now() + change_within;
    }
    asked = leader.value_or(asked);  // another node may lead by now
  }
}

Observation ScenarioPlayer::look_for(const AwaitSameMembers& await, WireTime /*since*/) {
  std::map<nemesis::Node, nemesis::Members> lists;
  for (const std::string& asked : nodes(await.nodes)) {
    if (auto members = world_.control.members(asked, change_within)) lists[asked] = *std::move(members);
  }
  return compare_members(lists);
}

// Systems answer at different moments: when the other node leads, or before the old leader steps down. So it counts who
// leads, not what was answered.
StepOutcome ScenarioPlayer::play_one(const TransferTo& transfer) {
  const auto answer_within = std::chrono::duration_cast<std::chrono::milliseconds>(transfer.within);
  const std::string from = node(transfer.from), to = node(transfer.to);
  const bool fails = transfer.end == TransferTo::End::failed;
  const Clock::time_point deadline = Clock::now() + default_wait();
  for (;;) {
    const nemesis::Reply reply = world_.control.transfer(from, to, answer_within);
    if (transfer.end == TransferTo::End::any) return passed(reply.said);
    if (!reply.accepted && fails) return passed(reply.said);
    const std::optional<std::string> leader = await_successor(from, fails ? answer_within : seen_within);
    const std::string seen = fmt::format("{}; {} is the leader", reply.said, leader.value_or("no node"));
    if (fails)
      return leader == to ? StepOutcome{StepEnd::missed, "expected the transfer to fail, but it succeeded: " + seen}
                          : passed(seen);
    if (leader == to) return passed(seen);
    // Raft does not promise that one hand-over succeeds: a third node may win, or the old leader go on and be asked
    // again.
    if (leader != from) return {StepEnd::missed, seen};
    if (Clock::now() > deadline || must_end())
      return {StepEnd::timed_out, "the leadership was not transferred: " + seen};
  }
}

// Waits until a node other than `from` leads, and returns the leader at that time or at the end of the wait.
std::optional<std::string> ScenarioPlayer::await_successor(const std::string& from, std::chrono::milliseconds within) {
  std::optional<std::string> leader;
  poll(within, [&] {
    leader = observer_.find_leader({}, false);
    return Observation{.holds = leader && leader != from};
  });
  return leader;
}

}  // namespace ordeal::harness
