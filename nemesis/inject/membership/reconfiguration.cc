#include "nemesis/inject/membership/reconfiguration.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <map>
#include <vector>

#include "nemesis/inject/disk/node_disk.h"
#include "nemesis/inject/membership/leadership_transfer.h"
#include "nemesis/plan/voting_group.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr milliseconds follower_list_timeout{500};
constexpr milliseconds commit_timeout{3000};        // after a response or its timeout
constexpr milliseconds self_removal_timeout{1000};  // a leader that rejects its removal for this long is deposed
constexpr milliseconds joiner_restart_interval{200};

bool shows(const Members& members, MemberChange::What what, const Node& node) {
  const Member* member = find_member(members, node);
  if (what == MemberChange::What::remove) return member == nullptr;
  return member != nullptr && (member->voter || what == MemberChange::What::add);
}

Nodes nodes_that(bool vote, const Members& members) {
  Nodes nodes;
  for (const Member& member : members) {
    if (member.voter == vote) nodes.insert(member.node);
  }
  return nodes;
}

}  // namespace

template <typename Wait>
auto Reconfiguration::unlocked(const Wait& wait) const {
  if (lock_ != nullptr) lock_->unlock();
  auto result = wait();
  if (lock_ != nullptr) lock_->lock();
  return result;
}

void Reconfiguration::advance(const std::optional<Node>& asked, std::unique_lock<std::mutex>* lock) {
  lock_ = lock;
  progress_.done = false;
  if (!asked) progress_.said = "no leader was known";
  const bool is_only_attempt = !goal_.retries && !progress_.changed();
  progress_.failed = is_only_attempt;
  if (!asked || !read_members(*asked)) return;
  const std::optional<MemberChange> change = next();
  if (std::exchange(last_change_, change) != change) progress_.unheeded.reset();
  // Some targets promote by removing the learner and adding a voter. If that is interrupted, it must join again.
  const bool may_rejoin = change && goal_.retries && roster_.promoting.contains(change->member.node);
  if (goal_.step == What::promote && change && change->what != What::promote && !may_rejoin) {
    progress_.said = change->member.node + " is not a member";
    return;
  }
  progress_.failed = false;
  if (is_only_attempt && goal_.step == What::add && find_member(progress_.members, *goal_.nodes.begin()) != nullptr) {
    // The script tests whether the target rejects a duplicate.
    if (rules_.starts_before_add) return finish();
    return add({.node = *goal_.nodes.begin(), .server = {}});
  }
  if (!change) return finish();
  if (change->what == What::add && rules_.starts_before_add) return join(change->member);
  if (!goal_.retries && !is_only_attempt) return;
  switch (change->what) {
    case What::add:
      return add(change->member);
    case What::promote:
      return promote(change->member);
    case What::remove:
      return remove(change->member);
  }
}

bool Reconfiguration::read_members(const Node& asked) {
  asked_ = asked;
  listed_at_revision_ = roster_.revision;
  const Members members = unlocked([&] { return control_.members(asked, goal_.list_timeout).value_or(Members()); });
  if (members.empty()) {
    progress_.said = asked + " did not return the member list";
    return false;
  }
  progress_.members = members;
  return true;
}

bool Reconfiguration::majority_agrees() {
  const Members& members = progress_.members;
  const Nodes voting = nodes_that(/*vote=*/true, members), running = cluster_.running();
  const std::size_t majority = VotingGroup(voting).majority();
  std::size_t agreeing = voting.count(asked_), alive = agreeing;
  for (const Node& voter : voting) {
    if (voter == asked_ || !running.contains(voter) || agreeing >= majority) continue;
    ++alive;
    const Members list = unlocked([&] { return control_.members(voter, follower_list_timeout).value_or(Members()); });
    if (find_member(list, voter) != nullptr) roster_.followers_list_members = true;
    if (std::ranges::is_permutation(list, members)) ++agreeing;
  }
  if (agreeing >= majority) return true;
  // If only the leader lists the members, its responses are all the evidence that there is.
  const auto is_in_doubt = [](const auto& one) {
    return !one.second.accepted && steady_clock::now() < one.second.expected_by;
  };
  return !roster_.followers_list_members && alive >= majority && cluster_.leader().value_or(asked_) == asked_ &&
         std::ranges::none_of(roster_.open_requests, is_in_doubt);
}

// Forgets the requests that the committed list decides.
void Reconfiguration::close_requests() {
  const auto is_committed = [this](const auto& one) { return shows(progress_.members, one.second.what, one.first); };
  // A leader that removes itself may exit before it responds.
  for (const auto& one : roster_.open_requests) {
    if (is_committed(one) && !one.second.accepted && goal_.nodes.contains(one.first)) count(one.second.what);
  }
  if (std::erase_if(roster_.open_requests, is_committed) == 0) return;
  // The target makes one change at a time, so a committed change also decides those that were requested long before.
  std::erase_if(roster_.open_requests, [](const auto& one) { return one.second.expected_by < steady_clock::now(); });
}

// An addition counts when its server starts.
void Reconfiguration::count(What what) {
  if (what == What::promote) ++progress_.promoted;
  if (what == What::remove) ++progress_.removed;
}

// If the list is committed, updates the roster from it.
bool Reconfiguration::confirm() {
  if (!majority_agrees() || listed_at_revision_ != roster_.revision) {
    progress_.said = fmt::format("no majority of the voters has confirmed the member list of {}", asked_);
    return false;
  }
  const Members& members = progress_.members;
  close_requests();
  roster_.learners = nodes_that(/*vote=*/false, members);
  for (const Node& node : goal_.nodes) {
    const bool is_awaited = roster_.joining.contains(node) && goal_.wanted.contains(node);
    if (find_member(members, node) != nullptr || is_awaited) continue;
    // A server whose join is abandoned must stop trying, and its last request may still arrive.
    const bool was_joining = rules_.starts_before_add && roster_.joining.erase(node) > 0;
    if (was_joining) roster_.open_requests[node] = {What::add, steady_clock::now() + commit_timeout};
    if (was_joining || rules_.removed_rejoins) control_.retire(node);
    roster_.removed.insert(node);
  }
  return true;
}

// Whether the entry must leave the list before its node can be a working member.
bool Reconfiguration::is_obsolete(const Member& member) const {
  const auto disturbed = roster_.disturbed.find(member.node);
  if (disturbed != roster_.disturbed.end() && disturbed->second.must_replace) return true;
  // A server that was interrupted while it joined may never learn that it was admitted.
  if (!member.voter && !rules_.promotes && has_stalled(member.node)) return true;
  return roster_.removed.contains(member.node) || control_.spares().contains(member.node);
}

bool Reconfiguration::has_stalled(const Node& node) const {
  const auto started = roster_.joining.find(node);
  return started != roster_.joining.end() && steady_clock::now() > started->second + rules_.joins_within;
}

std::optional<MemberChange> Reconfiguration::next() const {
  Members members = progress_.members;
  std::erase_if(members, [this](const Member& member) { return !goal_.nodes.contains(member.node); });
  std::ranges::stable_sort(members, {}, &Member::voter);  // of two entries for one node, the voter stays
  Wanted wanted = goal_.wanted;
  std::map<Node, std::string> servers;
  for (const Member& member : members) {
    if (!is_obsolete(member)) servers[member.node] = member.server;
    if (goal_.step == What::add && member.voter) wanted[member.node] = true;  // adding never demotes
  }
  return next_change(wanted, servers, members);
}

void Reconfiguration::finish() {
  if (!confirm()) return;
  progress_.done = true;
  for (const Node& node : goal_.nodes) {
    roster_.joining.erase(node);
    roster_.promoting.erase(node);
  }
  const bool is_certain = roster_.open_requests.empty() && roster_.joining.empty();
  if (roster_.voters) set_voters(is_certain ? nodes_that(/*vote=*/true, progress_.members) : Nodes());
}

// The data of the node's former server is deleted only if the removal of that server is committed.
void Reconfiguration::add(const Member& member) {
  if (!control_.spares().contains(member.node) && !confirm()) return;
  if (send(What::add, {member})) start_server(member.node);
}

// The server starts first. It may need a while until it accepts the request, so even a single attempt repeats that.
void Reconfiguration::join(const Member& member) {
  if (!roster_.joining.contains(member.node) || has_stalled(member.node)) {
    if (!confirm()) return;
    set_voters({});
    roster_.open_requests.erase(member.node);
    start_server(member.node);
    progress_.said = member.node + " was started, but has not joined yet";
  }
  restart_if_exited(member.node);
  if (rules_.has_add_request) send(What::add, {member});
  progress_.failed = false;
}

void Reconfiguration::start_server(const Node& node) {
  Nodes beside;
  for (const Member& member : progress_.members) beside.insert(member.node);
  control_.start_anew(node, beside, rules_.starts_before_add ? asked_ : Node());
  roster_.joining[node] = steady_clock::now();
  roster_.removed.erase(node);
  if (roster_.disturbed.contains(node)) roster_.disturbed.at(node).must_replace = false;
  ++roster_.revision;
  ++progress_.added;
}

// A new server may exit if the member that it contacts does not know it yet (etcd's does). An operator restarts it.
void Reconfiguration::restart_if_exited(const Node& node) {
  if (!goal_.may_restart || !goal_.may_restart(node) || steady_clock::now() < next_restart_) return;
  next_restart_ = steady_clock::now() + joiner_restart_interval;
  if (cluster_.await_exit(node, milliseconds(0))) cluster_.start(node);
}

void Reconfiguration::promote(const Member& member) {
  restart_if_exited(member.node);
  if (!rules_.promotes) {
    progress_.said = fmt::format("the cluster has not promoted {}, and members.promote is not defined", member.node);
  } else if (goal_.min_voters && !may_promote(member.node, view())) {
    progress_.said = member.node + " cannot be promoted because it is not running";
  } else {
    roster_.promoting.insert(member.node);
    send(What::promote, {member});
  }
}

void Reconfiguration::remove(const Member& member) {
  if (goal_.min_voters && member.voter && !may_remove(member.node, view())) {
    progress_.said = fmt::format("removing {} would leave too few voters, or too few running voters", member.node);
    return;
  }
  if (member.node == asked_ && cluster_.leader() == asked_) {
    if (!rules_.leader_removable) {
      progress_.said = asked_ + " is the leader, and members.leader-removable is false";
      progress_.failed = !goal_.retries;
      if (goal_.retries) depose_leader();
      return;
    }
    if (!depose_at_) depose_at_ = steady_clock::now() + self_removal_timeout;
    if (steady_clock::now() > *depose_at_) return depose_leader();
  }
  send(What::remove, {member});
}

void Reconfiguration::remove_concurrently(const Nodes& nodes, const Node& leader) {
  if (!read_members(leader)) return;
  Members leaving = progress_.members;
  std::erase_if(leaving, [&](const Member& member) { return !nodes.contains(member.node); });
  send(What::remove, leaving);
}

// Makes another node the leader, as an operator does before removing a leader that will not remove itself.
void Reconfiguration::depose_leader() {
  depose_at_.reset();
  std::vector<Node> successors;
  const Nodes running = view().running;
  for (const Node& voter : nodes_that(/*vote=*/true, progress_.members)) {
    if (voter != asked_ && running.contains(voter)) successors.push_back(voter);
  }
  if (successors.empty()) return;
  set_voters({});
  progress_.deposed_leader = true;
  const std::uint64_t attempt = roster_.deposals++;
  const FindLeader find_leader = [this] { return cluster_.leader(); };
  if (rules_.transfers) {
    LeadershipTransfer transfer{.from = asked_, .to = successors[attempt % successors.size()]};  // one may be cut off
    progress_.said = unlocked([&] {
      transfer.run(control_, find_leader, {goal_.request_timeout, goal_.election_timeout, self_removal_timeout});
      return transfer.describe();
    });
    return;
  }
  const std::uint64_t pause = part_of(freeze_id, attempt);
  injector_.inject(pause, Pause{}, {.nodes = {asked_}});
  unlocked([&] { return await_successor(find_leader, asked_, goal_.election_timeout); });
  injector_.heal(pause);
}

// Sends one request per member, concurrently. True: one was accepted.
bool Reconfiguration::send(What what, const Members& members) {
  std::map<Node, Roster::Request> earlier = roster_.open_requests;
  std::map<Node, std::future<Reply>> replies;
  for (const Member& member : members) {
    Roster::Request& open = roster_.open_requests[member.node];
    const bool is_committing = open.accepted && open.what == what && steady_clock::now() < open.expected_by;
    if (is_committing && goal_.retries) continue;
    open = {.what = what, .expected_by = Time::max()};
    ++roster_.revision;
    set_voters({});
    replies[member.node] = std::async(std::launch::async, [this, what, &member] {
      if (what == What::add) return control_.add(asked_, member.node, goal_.request_timeout);
      if (what == What::promote) return control_.promote(asked_, member, goal_.request_timeout);
      return control_.remove(asked_, member, goal_.request_timeout);
    });
  }
  bool accepted = false;
  for (auto& [node, response] : replies) {
    const Reply reply = unlocked([&response = response] { return response.get(); });
    progress_.said = reply.accepted ? "the last request was accepted, but not confirmed in time" : reply.said;
    progress_.unheeded = reply;
    accepted = accepted || reply.accepted;
    if (reply.accepted) count(what);
    roster_.open_requests.erase(node);
    if (reply.accepted || reply.in_doubt) earlier[node] = {what, steady_clock::now() + commit_timeout, reply.accepted};
    roster_.open_requests.insert(earlier.extract(node));
  }
  progress_.failed = !goal_.retries && !accepted;
  return accepted;
}

void Reconfiguration::set_voters(const Nodes& voters) {
  if (std::exchange(roster_.voters, voters) != voters && roster_.on_voters_changed) roster_.on_voters_changed(voters);
}

MembershipView Reconfiguration::view() const {
  Nodes reliable = cluster_.running();
  std::erase_if(reliable, [this](const Node& node) {
    const NodeDisk* disk = cluster_.disk(node);
    return disk != nullptr && disk->damaged();  // it may refuse to start again, so no majority may depend on it
  });
  // Steps may have made the cluster smaller than the minimum. That must not keep a fault from healing.
  const auto stays = [this](const Member& member) { return member.voter && !goal_.nodes.contains(member.node); };
  const auto final_voters = std::ranges::count_if(progress_.members, stays) +
                            std::ranges::count_if(goal_.wanted, &Wanted::value_type::second);
  return {.members = progress_.members,
          .running = reliable,
          .leader = asked_,
          .spares = control_.spares(),
          .least_voters = std::min(goal_.min_voters.value_or(1), static_cast<int>(final_voters))};
}

}  // namespace ordeal::nemesis
