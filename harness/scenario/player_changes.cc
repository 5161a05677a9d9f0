// The steps of a scenario that ask the target itself for a change: of its members, or of who leads.

#include <fmt/format.h>

#include <algorithm>

#include "harness/scenario/player.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::Verdict;
using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds change_within{2000};  // for a single request, when the change is wanted
// After the target has answered: the time until another node leads.
constexpr std::chrono::milliseconds seen_within{5000};
constexpr auto taken_over_within = 15s;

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
  if (!members) return {.accepted = false, .said = "no answer when it was asked for the members"};
  const auto found = std::ranges::find(*members, changed, &nemesis::Member::node);
  if (member.change == Change::remove) {
    if (found == members->end()) return {.accepted = true, .said = changed + " is no member any more"};
    return world_.control.remove(asked, *found, within);
  }
  if (found == members->end()) return {.accepted = false, .said = changed + " is no member"};
  if (found->voter) return {.accepted = true, .said = changed + " votes"};
  return world_.control.promote(asked, *found, within);
}

// A new server may give up when the member that it asks has not heard of it yet (etcd's does). An operator tries again.
void ScenarioPlayer::restart_if_it_gave_up(const std::string& joining) {
  const bool was_stopped = faults_.down().contains(joining);
  if (!was_stopped && world_.cluster.await_exit(joining, 0ms)) world_.cluster.start(joining);
}

void ScenarioPlayer::note_change(Change change, const std::string& changed) {
  learners_.erase(changed);
  if (change == Change::add && world_.target.members->promote) learners_.insert(changed);
  if (change == Change::remove && !removed_.insert(changed).second) return;
  nemesis::Nodes voters;
  for (const nemesis::Node& node : world_.cluster.nodes()) {
    if (!removed_.contains(node) && !learners_.contains(node)) voters.insert(node);
  }
  faults_.members_changed(changed, voters);
}

StepOutcome ScenarioPlayer::play_one(const Member& member) {
  const bool done_wanted = member.expect == ChangeReply::done;
  const Clock::time_point began = Clock::now(), deadline = began + member.within;
  const auto within = std::chrono::duration_cast<std::chrono::milliseconds>(member.within);
  std::string asked = node(member.ask);
  for (;;) {
    const nemesis::Reply reply = ask_for(member, asked, done_wanted ? std::min(within, change_within) : within);
    if (reply.accepted) note_change(member.change, node(member.node));
    if (!reply.accepted && member.expect == ChangeReply::any && member.change != Change::promote) {
      doubtful_.insert(node(member.node));
    }
    if (member.expect == ChangeReply::any) return passed(reply.said);
    if (reply.accepted && !done_wanted) {
      StepOutcome outcome = failed(Verdict::invalid, "it was done, which must not be possible now: " + reply.said);
      outcome.at_any_stage = true;
      return outcome;
    }
    if (reply.accepted) return passed(reply.said);
    // Some systems refuse a change that is impossible now, others let it wait. Only doing it would be wrong.
    if (!done_wanted) return passed(reply.said);
    if (Clock::now() > deadline || must_end()) return failed(Verdict::unavailable, reply.said);
    if (member.change == Change::promote) restart_if_it_gave_up(node(member.node));
    asked = observer_.leader({}).value_or(asked);  // another node may lead by now
    pause_in_step(began);
  }
}

Judged ScenarioPlayer::look_for(const AwaitSameMembers& await, WireTime /*since*/) {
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
  const Clock::time_point deadline = Clock::now() + taken_over_within;
  for (;;) {
    const nemesis::Reply reply = world_.control.transfer(from, to, answer_within);
    if (transfer.end == TransferTo::End::any) return passed(reply.said);
    if (!reply.accepted && fails) return passed(reply.said);
    const std::optional<std::string> leader = await_successor(from, fails ? answer_within : seen_within);
    const std::string seen = fmt::format("{}; {} leads", reply.said, leader.value_or("nobody"));
    if (fails) return leader == to ? failed(Verdict::not_exercised, "it did not fail: " + seen) : passed(seen);
    if (leader == to) return passed(seen);
    // Raft does not promise that one hand-over succeeds: a third node may win, or the old leader go on and be asked
    // again.
    if (leader != from) return failed(Verdict::not_exercised, seen);
    if (Clock::now() > deadline || must_end()) return failed(Verdict::unavailable, seen);
  }
}

// Waits until a node other than `from` leads, and returns the leader at that time or at the end of the wait.
std::optional<std::string> ScenarioPlayer::await_successor(const std::string& from, std::chrono::milliseconds within) {
  const Clock::time_point began = Clock::now(), deadline = began + within;
  for (;;) {
    std::optional<std::string> leader = observer_.leader({});
    if ((leader && leader != from) || Clock::now() > deadline) return leader;
    pause_in_step(began);
  }
}

}  // namespace ordeal::harness
