#include "checker/groups/group_availability.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checker/availability/served.h"

namespace ordeal::checker {

void GroupAvailability::observe(const Event& event) {
  if (event.process == nemesis_process) {
    const bool health_changed = health_.observe(event);
    if (health_changed) keys_.end_streaks();
    if (health_changed) backoff_.observe(event);
    const bool topology_changed = topology_.observe(event);
    if (topology_changed) recent_holders_.clear();
    if (health_changed || topology_changed) ++revision_;
    return;
  }
  if (!is_under_load_ || event.type == EventType::invoke) return;
  backlog_.observe(event);
  const bool is_write = !only_observes(event.f);
  if (health_.problems().empty()) keys_.observe(event, is_write, was_served(event));
  if (!is_write || was_declined(event)) return;
  const Group* group = event.key ? holder_of(*event.key) : nullptr;
  if (!was_served(event)) return count_failure(group, event);
  ++served_;
  if (!doubtful_.empty()) doubtful_.erase(group != nullptr ? group->name : "");
  if (const auto streak = streaks_.find(group != nullptr ? group->name : ""); streak != streaks_.end())
    streak->second.outage.failures = 0;
}

const Group* GroupAvailability::holder_of(const std::string& key) {
  constexpr std::size_t most_keys = 1 << 14;
  if (recent_holders_.size() > most_keys) recent_holders_.clear();
  const auto [holder, is_new] = recent_holders_.try_emplace(key);
  if (is_new) holder->second = topology_.holder_of(key);
  return holder->second;
}

void GroupAvailability::count_failure(const Group* group, const Event& completion) {
  constexpr std::uint64_t min_failures = 10;
  const std::string name = group != nullptr ? group->name : "";
  Streak& streak = streaks_[name];
  KeyOutage& outage = streak.outage;
  if (std::exchange(streak.revision, revision_) != revision_) {
    const LastingMajority now = healthy_nodes(topology_.quorums_of(group)).value_or(LastingMajority());
    std::vector<std::string> healthy = health_.names_of(now);
    std::ranges::sort(healthy);
    if (healthy != streak.healthy || now.since != streak.since) streak = {{}, healthy, now.since, revision_};
  }
  ++failed_;
  if (std::ranges::count(streak.healthy, completion.node) == 0) return void(++excused_);
  if (outage.failures == 0 || completion.time - outage.to > within_)
    outage = {.key = name, .of_writes = true, .from = completion.time};
  outage.to = completion.time;
  outage.error = completion.error;
  if (++outage.failures < min_failures || outage.length() <= longest_.outage.length()) return;
  (outage.length() > within_ && backoff_.may_explain_outage_at(outage.to) ? doubtful_[name] : longest_) = streak;
}

// Raft's guarantee covers a single majority. Groups that depend on each other need their leaders to be connected as
// well, wherever those are, so nothing is demanded of them during a partial partition.
std::optional<LastingMajority> GroupAvailability::healthy_nodes(const std::vector<Quorum>& quorums) {
  if (const Quorum& own = quorums.front(); quorums.size() == 1 && own.size == majority_size(own.nodes.size()))
    return health_.majority_of(own.nodes);
  std::set<std::string> involved;
  for (const Quorum& quorum : quorums) involved.insert(quorum.nodes.begin(), quorum.nodes.end());
  for (const LastingMajority& island : health_.islands({involved.begin(), involved.end()})) {
    const std::vector<std::string> names = health_.names_of(island);
    const auto is_inside = [&](const std::string& node) { return std::ranges::count(names, node) > 0; };
    const auto is_met = [&](const Quorum& quorum) {
      return std::cmp_greater_equal(std::ranges::count_if(quorum.nodes, is_inside), quorum.size);
    };
    if (std::ranges::all_of(quorums, is_met)) return island;
  }
  return std::nullopt;
}

Finding GroupAvailability::finding() const {
  const auto in_seconds = [](std::chrono::nanoseconds time) { return std::chrono::duration<double>(time).count(); };
  const auto unavailable = [&](const KeyOutage& outage, const std::string& what, const std::string& although) {
    const Finding finding{
        "availability", Verdict::unavailable,
        fmt::format("no {}{} succeeded for {:.1f} s, from {:.3f} s to {:.3f} s, although {} (last error: {}; the limit "
                    "is {:.1f} s)",
                    outage.of_writes ? "write" : "read", what, in_seconds(outage.length()), in_seconds(outage.from),
                    in_seconds(outage.to), although, outage.error, in_seconds(within_))};
    return backlog_.qualify(finding, outage.from, outage.to);
  };
  const Streak& worst = longest_.outage.length() > within_ || doubtful_.empty() ? longest_ : doubtful_.begin()->second;
  if (const KeyOutage& outage = worst.outage; outage.length() > within_) {
    return unavailable(
        outage, outage.key.empty() ? "" : " to group " + outage.key,
        fmt::format("every quorum that it needs was up and connected among {}", fmt::join(worst.healthy, ", ")));
  }
  if (const auto& outage = keys_.longest(); outage && outage->length() > within_)
    return unavailable(*outage, " of key " + outage->key, "no fault was active and other keys were served");
  if (served_ + failed_ == 0) return skipped_finding("availability", "no client attempted a write under load");
  Finding finding{
      "availability", served_ > 0 ? Verdict::valid : Verdict::not_exercised,
      fmt::format("the longest outage of a group with healthy quorums was {:.1f} s; {} of {} failed writes had no "
                  "such quorums or went to another node",
                  in_seconds(longest_.outage.length()), excused_, failed_)};
  if (excused_ > 0 && !health_.knows_voters())
    finding.not_checked.emplace_back("outages were not checked after an action that could not be undone");
  return finding;
}

}  // namespace ordeal::checker
