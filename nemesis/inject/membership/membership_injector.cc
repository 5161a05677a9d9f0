// Injects membership faults: chooses the nodes, notes their roles in the roster, and restores those roles at healing.
// reconfiguration.h makes the changes.

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <map>
#include <optional>
#include <thread>
#include <utility>

#include "nemesis/inject/injectors.h"
#include "nemesis/inject/membership/reconfiguration.h"
#include "nemesis/inject/process/process_state.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// The nemesis has only one thread, so other faults wait while this injector works.
constexpr milliseconds step_bound{2500};     // for an injection or a healing
constexpr milliseconds leftover_bound{500};  // to finish what an earlier healing left, before the next injection
constexpr milliseconds pause_between{30};    // between two rounds

class MembershipInjector final : public Injector {
 public:
  MembershipInjector(Cluster& cluster, Control& control, Injector& all)
      : cluster_(cluster), control_(control), all_(all) {}

  // First finishes an earlier change. If the fault must not be injected now, the result has no node and a reason.
  Aim aim(const ScheduledFault& fault, const ClusterView& view) override;
  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override;
  // While other faults are active, the target may be unable to change back. Then the rest is left to settle(), and the
  // evidence says so.
  Evidence heal(std::uint64_t id) override;
  std::optional<std::string> settle(milliseconds within) override;

 private:
  using Progress = Reconfiguration::Progress;

  Reconfiguration towards_goal(bool restarts_servers = false) const;
  Progress run(Reconfiguration& change, milliseconds within);

  Cluster& cluster_;
  Control& control_;
  Injector& all_;
  Roster& roster_ = control_.roster;
  std::map<std::uint64_t, Evidence> active_;
  Members members_;       // as of the last aim()
  int least_voters_ = 1;  // the highest of all faults so far
};

Reconfiguration MembershipInjector::towards_goal(bool restarts_servers) const {
  Reconfiguration::Goal goal{.min_voters = least_voters_, .may_restart = [=](const Node&) { return restarts_servers; }};
  for (const auto& [node, disturbance] : roster_.disturbed) {
    Wanted role = disturbance.original;
    for (const auto& [id, kind] : disturbance.faults) role = after(kind, {node}, std::move(role));
    goal.nodes.insert(node);
    goal.wanted.merge(role);
  }
  return {cluster_, control_, all_, std::move(goal)};
}

Reconfiguration::Progress MembershipInjector::run(Reconfiguration& change, milliseconds within) {
  const Progress& progress = change.progress();
  for (auto deadline = steady_clock::now() + within;; std::this_thread::sleep_for(pause_between)) {
    const bool had_deposed = progress.deposed_leader;
    change.advance(cluster_.leader());
    if (progress.deposed_leader && !had_deposed) deadline = steady_clock::now() + within;
    if (progress.done || steady_clock::now() >= deadline || cluster_.fate_of_group() == GroupFate::merged) break;
  }
  for (const auto& [node, disturbance] : roster_.disturbed) {
    if (disturbance.original.empty() && roster_.removed.contains(node)) control_.retire(node);  // a spare again
  }
  return progress;
}

Aim MembershipInjector::aim(const ScheduledFault& fault, const ClusterView& /*view*/) {
  const auto& membership = std::get<Membership>(fault.fault);
  least_voters_ = std::max(least_voters_, membership.least_voters);
  if (!cluster_.leader()) return {.why_none = "no leader was known"};
  Reconfiguration earlier = towards_goal();
  const bool is_pending = roster_.voters && roster_.voters->empty();
  if (const Progress progress = run(earlier, is_pending ? leftover_bound : milliseconds(0)); !progress.done) {
    return {.why_none = (is_pending ? "an earlier membership change is still pending: " : "") + progress.said};
  }
  MembershipView view = earlier.view();
  view.least_voters = least_voters_;
  members_ = view.members;
  const Struck struck = choose(membership.kind, view, fault.draw);
  const Nodes nodes(struck.nodes.begin(), struck.nodes.end());
  if (roster_.reserved && nodes.contains(*roster_.reserved))
    return {.why_none = "a step is changing " + *roster_.reserved};
  return {.nodes = nodes, .why_none = struck.why_none};
}

Evidence MembershipInjector::inject(std::uint64_t id, const Fault& fault, const Aim& aim) {
  assert(!members_.empty() && "aimed before");
  const MembershipKind kind = std::get<Membership>(fault).kind;
  for (const Node& node : aim.nodes) {
    const auto [entry, is_new] = roster_.disturbed.try_emplace(node);
    const Member* member = find_member(members_, node);
    if (is_new && member != nullptr) entry->second.original = {{node, member->voter}};
    entry->second.faults[id] = kind;
    entry->second.must_replace = kind == MembershipKind::replace;
  }
  Reconfiguration change = towards_goal();
  const std::optional<Node> leader = cluster_.leader();
  if (kind == MembershipKind::remove_two && leader) change.remove_concurrently(aim.nodes, *leader);
  const Progress progress = run(change, step_bound);
  return active_[id] = {.effect = progress.changed(),
                        .counts = {{"servers_added", progress.added},
                                   {"servers_promoted", progress.promoted},
                                   {"servers_removed", progress.removed}},
                        .note = describe_members(progress.members) +
                                (progress.done ? "" : "; change incomplete: " + progress.said),
                        .voters = roster_.voters};
}

Evidence MembershipInjector::heal(std::uint64_t id) {
  Evidence evidence = take_out(active_, id);
  for (auto& [node, disturbance] : roster_.disturbed) {
    // If a replacement could not even begin, it is given up, and the old server stays.
    if (disturbance.faults.erase(id) > 0) disturbance.must_replace = false;
  }
  Reconfiguration change = towards_goal();
  const Progress progress = run(change, step_bound);
  // What was not done in time but has been done since counts as an effect as well.
  evidence.effect = evidence.effect || progress.changed();
  evidence.note += "; after healing: " + describe_members(progress.members);
  if (!progress.done) evidence.note += "; not restored yet: " + progress.said;
  evidence.voters = roster_.voters;
  return evidence;
}

std::optional<std::string> MembershipInjector::settle(milliseconds within) {
  assert(active_.empty());
  if (roster_.disturbed.empty()) return std::nullopt;
  // A join that the faults have interrupted must time out before the next one begins.
  if (const ChangeRules rules = control_.rules(); rules.starts_before_add) within += 2 * rules.joins_within;
  Reconfiguration change = towards_goal(/*restarts_servers=*/true);
  Progress progress = run(change, within);
  // A request without a response may still take effect.
  for (const auto& [node, disturbance] : roster_.disturbed) {
    if (!progress.done || !roster_.open_requests.contains(node)) continue;
    std::this_thread::sleep_until(roster_.open_requests.extract(node).mapped().expected_by);
    progress = run(change, within);
  }
  roster_.refusal.clear();
  if (progress.done || cluster_.fate_of_group() == GroupFate::merged) return std::nullopt;
  if (const auto& last = progress.unheeded;
      last && !last->accepted && !last->in_doubt && last->declared != Reply::Declared::always)
    roster_.refusal = last->said;
  for (const auto& [node, started] : roster_.joining) {
    if (!progress.members.empty() && find_member(progress.members, node) == nullptr) roster_.removed.insert(node);
  }
  return fmt::format("the original membership was not restored: {}; {}", describe_members(progress.members),
                     progress.said);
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
  return all.only<MembershipInjector>(all.cluster, *all.control, *all.outermost);
}

}  // namespace ordeal::nemesis
