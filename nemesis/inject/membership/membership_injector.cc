// Changes who belongs to the cluster, one server at a time, and restores the original members.
//
// It remembers who was a member before the first change, and what each active fault changes. What the target reports is
// read again before every single step, and a voter is removed only if enough voters remain and a majority of them runs.
// A node's data is deleted only after the target has said that the node's next server was added. As the target makes
// one change at a time, the old server is certainly gone by then.

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <map>
#include <optional>
#include <thread>
#include <utility>

#include "nemesis/inject/control.h"
#include "nemesis/inject/disk/node_disk.h"
#include "nemesis/inject/injectors.h"
#include "nemesis/inject/process/process_state.h"
#include "nemesis/plan/members.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// The nemesis has only one thread, so other faults wait while this injector works.
constexpr milliseconds step_bound{2500};     // for an injection or a healing
constexpr milliseconds leftover_bound{500};  // to finish what an earlier healing left, before the next injection
constexpr milliseconds list_within{500};     // for a node to say who the members are
constexpr milliseconds answer_within{1500};  // for a change
constexpr milliseconds pause_between{30};    // between two attempts
constexpr milliseconds late_within{3000};    // for a change whose answer was lost to be done after all

std::string described(const Members& members) {
  std::string voting, learning;
  for (const Member& member : members) {
    std::string& list = member.voter ? voting : learning;
    list += fmt::format("{}{}={}", list.empty() ? "" : ", ", member.node, member.server);
  }
  return "voters " + voting + (learning.empty() ? "" : "; learners " + learning);
}

// Empty unless the change is done, since until then it may still be made, or be undone by the target.
Nodes voters_in(const Members& members, bool done) {
  Nodes voting;
  for (const Member& member : members) {
    if (done && member.voter) voting.insert(member.node);
  }
  return voting;
}

class MembershipInjector final : public Injector {
 public:
  MembershipInjector(Cluster& cluster, Control& control) : cluster_(cluster), control_(control) {}

  // First finishes an earlier change. If the fault must not be injected now, the result strikes nobody and says why.
  Aim aim(const ScheduledFault& fault, const ClusterView& view) override;
  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override;
  // While other faults are active, the target may be unable to change back. Then the rest is left to settle(), and the
  // evidence says so.
  Evidence heal(std::uint64_t id) override;
  std::optional<std::string> settle(std::chrono::milliseconds within) override;

 private:
  using Deadline = std::chrono::steady_clock::time_point;
  struct Active {
    MembershipKind kind;
    std::vector<Node> nodes;
    std::map<Node, std::string> replaced;  // for a replacement: the servers that must be removed
    Evidence evidence;
  };
  struct Progress {
    bool done = false;  // the members are as wanted
    int added = 0, promoted = 0, removed = 0;
    std::string said{};  // the target's last answer, or the last obstacle
    Members members{};   // as they were last read
    bool changed() const { return added + promoted + removed > 0; }
  };

  Wanted wanted() const;
  MembershipView view_of(const Members& members, const std::optional<Node>& leader) const;
  // Whether the target has accepted a change. Notes what it said, and until when the change is in doubt.
  bool accepted(const Reply& reply, Progress& progress);
  // Asks the leader for the members; nullopt: no leader is known, or it does not answer.
  std::optional<Members> read(const std::optional<Node>& leader, std::string& why_not);
  void change_until(Deadline deadline, Progress& progress);
  void make_change(const MemberChange& step, const Node& leader, const Members& members, Progress& progress);
  void add(const Node& leader, const Node& node, const Members& members, Progress& progress);
  void remove_at_once(const std::vector<Node>& nodes, const Node& leader, Progress& progress);
  void retire_strangers();

  Cluster& cluster_;
  Control& control_;
  std::optional<Wanted> home_;           // the members before the first change; nullopt: not read yet
  std::map<Node, std::string> servers_;  // the server number under which each node has joined
  std::map<std::uint64_t, Active> active_;
  int least_voters_ = 1;  // the highest of all faults so far
  Deadline in_doubt_until_{};
};

Wanted MembershipInjector::wanted() const {
  Wanted result = home_.value_or(Wanted());
  for (const auto& [id, fault] : active_) result = after(fault.kind, fault.nodes, std::move(result));
  return result;
}

MembershipView MembershipInjector::view_of(const Members& members, const std::optional<Node>& leader) const {
  Nodes lasting = cluster_.running();
  std::erase_if(lasting, [this](const Node& node) {
    const NodeDisk* disk = cluster_.disk(node);
    return disk != nullptr && disk->damaged();  // it may refuse to start again, so no majority may depend on it
  });
  return {.members = members,
          .running = lasting,
          .leader = leader,
          .spares = control_.spares(),
          .least_voters = least_voters_};
}

std::optional<Members> MembershipInjector::read(const std::optional<Node>& leader, std::string& why_not) {
  if (!leader) {
    why_not = "no leader was known";
    return std::nullopt;
  }
  std::optional<Members> members = control_.members(*leader, list_within);
  if (!members || members->empty()) {
    why_not = *leader + " did not return the member list";
    return std::nullopt;
  }
  if (home_) return members;
  home_.emplace();
  for (const Member& member : *members) {
    home_->emplace(member.node, member.voter);
    servers_[member.node] = member.server;
  }
  return members;
}

Aim MembershipInjector::aim(const ScheduledFault& fault, const ClusterView& /*view*/) {
  const auto& membership = std::get<Membership>(fault.fault);
  least_voters_ = std::max(least_voters_, membership.least_voters);
  Aim aim;
  const std::optional<Node> leader = cluster_.leader();
  std::optional<Members> members = read(leader, aim.why_none);
  if (!members) return aim;
  if (next_change(wanted(), servers_, *members)) {
    Progress progress;
    change_until(steady_clock::now() + leftover_bound, progress);
    if (!progress.done) return {.why_none = "an earlier membership change is still pending: " + progress.said};
    members = progress.members;
  }
  const Struck struck = choose(membership.kind, view_of(*members, leader), fault.draw);
  aim.nodes = {struck.nodes.begin(), struck.nodes.end()};
  aim.why_none = struck.why_none;
  return aim;
}

Evidence MembershipInjector::inject(std::uint64_t id, const Fault& fault, const Aim& aim) {
  const auto& membership = std::get<Membership>(fault);
  const std::vector<Node> nodes(aim.nodes.begin(), aim.nodes.end());
  const auto [active, is_new] = active_.emplace(id, Active{membership.kind, nodes, {}, {}});
  assert(is_new && home_ && "aimed before");
  Progress progress;
  if (membership.kind == MembershipKind::replace) {
    for (const Node& node : nodes) active->second.replaced.insert(servers_.extract(node));
  }
  const std::optional<Node> leader = cluster_.leader();
  if (membership.kind == MembershipKind::remove_two && leader) remove_at_once(nodes, *leader, progress);
  change_until(steady_clock::now() + step_bound, progress);
  Evidence& evidence = active->second.evidence;
  evidence.effect = progress.changed();
  evidence.counts = {{"servers_added", progress.added},
                     {"servers_promoted", progress.promoted},
                     {"servers_removed", progress.removed}};
  evidence.note = described(progress.members);
  if (!progress.done) evidence.note += "; change incomplete: " + progress.said;
  evidence.voters = voters_in(progress.members, progress.done);
  return evidence;
}

Evidence MembershipInjector::heal(std::uint64_t id) {
  Active active = take_out(active_, id);
  Evidence evidence = std::move(active.evidence);
  // If a replacement could not even begin, it is given up, and the old servers may stay.
  servers_.merge(active.replaced);
  Progress progress;
  change_until(steady_clock::now() + step_bound, progress);
  // What was not done in time but has been done since counts as an effect as well.
  evidence.effect = evidence.effect || progress.changed();
  evidence.note += "; after healing: " + described(progress.members);
  if (!progress.done) evidence.note += "; not restored yet: " + progress.said;
  evidence.voters = voters_in(progress.members, progress.done);
  return evidence;
}

std::optional<std::string> MembershipInjector::settle(milliseconds within) {
  assert(active_.empty());
  if (!home_) return std::nullopt;
  const Deadline deadline = steady_clock::now() + within;
  Progress progress;
  change_until(deadline, progress);
  while (progress.done && steady_clock::now() < std::min(in_doubt_until_, deadline)) {
    std::this_thread::sleep_for(pause_between);
    progress.done = false;
    change_until(deadline, progress);
  }
  if (progress.done) return std::nullopt;
  return fmt::format("the original membership was not restored: {}; {}", described(progress.members), progress.said);
}

// Approaches the wanted members step by step, and reads the present members before each step.
void MembershipInjector::change_until(Deadline deadline, Progress& progress) {
  while (!progress.done && steady_clock::now() < deadline) {
    const std::optional<Node> leader = cluster_.leader();
    const std::optional<Members> members = read(leader, progress.said);
    if (members) {
      progress.members = *members;
      const std::optional<MemberChange> step = next_change(wanted(), servers_, *members);
      progress.done = !step;
      if (step) make_change(*step, *leader, *members, progress);
    }
    if (!progress.done) std::this_thread::sleep_for(pause_between);
  }
  if (progress.done) retire_strangers();
}

void MembershipInjector::make_change(const MemberChange& step, const Node& leader, const Members& members,
                                     Progress& progress) {
  if (step.what == MemberChange::What::add) return add(leader, step.member.node, members, progress);
  const MembershipView view = view_of(members, leader);
  if (step.what == MemberChange::What::promote) {
    if (!may_promote(step.member.node, view)) {
      progress.said = step.member.node + " cannot be promoted because it is not running";
      return;
    }
    if (accepted(control_.promote(leader, step.member, answer_within), progress)) ++progress.promoted;
    return;
  }
  if (step.member.voter && !may_remove(step.member.node, view)) {
    progress.said = fmt::format("removing {} would leave too few voters, or too few running voters", step.member.node);
    return;
  }
  if (accepted(control_.remove(leader, step.member, answer_within), progress)) ++progress.removed;
}

bool MembershipInjector::accepted(const Reply& reply, Progress& progress) {
  if (reply.in_doubt) in_doubt_until_ = steady_clock::now() + late_within;
  progress.said = reply.said;
  return reply.accepted;
}

// Reads back the number that the target gave to the server, for targets that choose the numbers themselves. If the
// answer was lost, the half-added server will be removed again as an unknown one.
void MembershipInjector::add(const Node& leader, const Node& node, const Members& members, Progress& progress) {
  if (!accepted(control_.add(leader, node, answer_within), progress)) return;
  const std::optional<Members> now = read(leader, progress.said);
  if (!now) return;
  for (const Member& member : *now) {
    if (member.node != node) continue;
    Nodes beside;
    for (const Member& other : members) beside.insert(other.node);
    control_.start_anew(node, beside);
    servers_[node] = member.server;
    ++progress.added;
    return;
  }
  progress.said = fmt::format("{} accepted the request to add {} but does not list it as a member", leader, node);
}

void MembershipInjector::remove_at_once(const std::vector<Node>& nodes, const Node& leader, Progress& progress) {
  const std::optional<Members> members = read(leader, progress.said);
  if (!members) return;
  std::vector<Member> leaving;
  for (const Member& member : *members) {
    if (std::ranges::find(nodes, member.node) != nodes.end()) leaving.push_back(member);
  }
  std::vector<Reply> replies(leaving.size());
  std::vector<std::thread> threads;
  for (std::size_t i = 0; i < leaving.size(); ++i) {
    threads.emplace_back([&, i] { replies[i] = control_.remove(leader, leaving[i], answer_within); });
  }
  for (std::thread& thread : threads) thread.join();
  for (const Reply& reply : replies) {
    if (accepted(reply, progress)) ++progress.removed;
  }
}

// Turns nodes that were spares, and are no longer members, into spares again.
void MembershipInjector::retire_strangers() {
  const Wanted members = wanted();
  for (const Node& node : cluster_.nodes()) {
    if (!home_->contains(node) && !members.contains(node)) control_.retire(node);
  }
}

}  // namespace

Nodes Cluster::running() const {
  Nodes found;
  for (const Node& node : nodes()) {
    const auto runs = [](pid_t process) { return state_of(process) == ProcessState::running; };
    if (std::ranges::any_of(processes(node), runs)) found.insert(node);
  }
  return found;
}

Injector& injector_of(KindTag<Membership>, Injectors& all) {
  assert(all.control != nullptr);
  return all.only<MembershipInjector>(all.cluster, *all.control);
}

}  // namespace ordeal::nemesis
