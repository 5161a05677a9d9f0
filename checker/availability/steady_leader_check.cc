#include "checker/availability/steady_leader_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "checker/availability/cluster_health.h"
#include "checker/phrases.h"
#include "checker/status/affected.h"
#include "checker/status/leader_claim.h"

namespace ordeal::checker {
namespace {

using std::chrono::nanoseconds;

constexpr std::size_t often = 3;
constexpr nanoseconds soon = std::chrono::minutes(1);
constexpr std::size_t most_told = 20;
// How long an injection may have taken, where the history does not say when it began.
constexpr nanoseconds longest_injection = std::chrono::seconds(5);
constexpr const char* hand_over = "transfer";  // the fault that asks a leader to step down

struct Deposition {
  nanoseconds time{0};
  std::string node;
  std::int64_t term = 0;  // in which it led
  std::string under;      // which faults: "during partition (n3)"
};

struct HealedFault {
  std::string words;
  nanoseconds time{0};
};

nanoseconds began(const Event& event) {
  const auto* time = event.value.find_as<std::int64_t>("began_ns");
  return time == nullptr ? event.time - longest_injection : nanoseconds(*time);
}

// "partition one-way (n3)": names the struck nodes, or the one node that all struck links have in common.
std::string fault_words(const Affected& fault) {
  std::vector<std::string> whom = fault.nodes;
  if (whom.empty() && !fault.links.empty()) {
    for (const std::string& end : {fault.links.front().first, fault.links.front().second}) {
      const bool everywhere =
          std::ranges::all_of(fault.links, [&](const auto& link) { return link.first == end || link.second == end; });
      if (everywhere && whom.empty()) whom = {end};
    }
  }
  return words_of(HealthProblem{.what = fault.words, .whom = whom});
}

std::string times(std::size_t count) {
  return count == 1 ? "once" : count == 2 ? "twice" : fmt::format("{} times", count);
}

// The most frequent first.
std::vector<std::pair<std::string, std::size_t>> counted(const std::vector<Deposition>& all,
                                                         std::string Deposition::* what) {
  std::map<std::string, std::size_t> counts;
  for (const Deposition& one : all) ++counts[one.*what];
  std::vector<std::pair<std::string, std::size_t>> sorted(counts.begin(), counts.end());
  std::ranges::stable_sort(sorted, [](const auto& a, const auto& b) { return a.second > b.second; });
  return sorted;
}

// "n1 4 times, n2 once; 3 times during partition (n3), twice with no fault active"
std::string who_and_when(const std::vector<Deposition>& all) {
  std::vector<std::string> who, when;
  for (const auto& [node, count] : counted(all, &Deposition::node)) who.push_back(node + " " + times(count));
  for (const auto& [under, count] : counted(all, &Deposition::under)) when.push_back(times(count) + " " + under);
  return fmt::format("{}; {}", fmt::join(who, ", "), fmt::join(when, ", "));
}

}  // namespace

struct SteadyLeaderCheck::State {
  const nanoseconds settled;
  ClusterHealth health;
  std::vector<nanoseconds> epochs{nanoseconds(0)};    // when each epoch of `health` began
  bool expected = false;                              // between begin() and end()
  std::map<std::string, LeaderClaim> claims;          // what each node said last since it was started
  bool heard_any = false;                             // a claim, also of a node that has ended since
  std::map<std::int64_t, std::string> active_faults;  // their words, by id
  std::optional<HealedFault> last_healed;
  std::set<std::int64_t> handing_over;  // active faults that asked a leader to step down
  nanoseconds last_hand_over{-longest_injection};
  std::uint64_t ended = 0;  // all leaderships that ended
  std::vector<Deposition> depositions;

  explicit State(const SteadyLeaderOptions& options) : settled(options.settled), health(options.nodes) {}

  void nemesis_event(const Event& event) {
    if (health.observe(event)) epochs.push_back(event.time);
    if (event.f == "exit") {
      if (const auto* node = event.value.find_as<std::string>("node")) claims.erase(*node);
    } else if (const auto claim = leader_claim_of(event)) {
      heard(*claim, event.time);
    } else if (const auto fault = affected_by(event)) {
      fault_changed(*fault, event);
    }
  }

  void fault_changed(const Affected& fault, const Event& event) {
    if (!fault.nobody()) {
      active_faults.insert_or_assign(fault.fault, fault_words(fault));
    } else if (const auto healed = active_faults.extract(fault.fault)) {
      last_healed = {.words = healed.mapped(), .time = event.time};
    }
    if (event.f == hand_over && fault.aimed) {
      last_hand_over = event.time;
      // The second event of a fault says that it healed.
      if (!handing_over.insert(fault.fault).second) handing_over.erase(fault.fault);
    }
    if (!fault.aimed && !fault.unknown) return;
    std::erase_if(depositions, [since = began(event)](const Deposition& one) { return one.time >= since; });
  }

  void heard(const LeaderClaim& claim, nanoseconds time) {
    heard_any = true;
    const auto [former, is_new] = claims.try_emplace(claim.node, claim);
    if (is_new) return;
    const LeaderClaim before = std::exchange(former->second, claim);
    if (!before.leads || (claim.leads && claim.term <= before.term)) return;
    if (!expected) return;
    ++ended;
    if (was_well(claim.node, time) && !was_asked_to_go(time))
      depositions.push_back({.time = time, .node = claim.node, .term = before.term, .under = faults_at(time)});
  }

  bool was_well(const std::string& node, nanoseconds time) const {
    const std::optional<Epoch> since = health.heard_by_majority_since(node);
    return since && time - std::max(epochs[*since], epochs.front()) >= settled;
  }

  bool was_asked_to_go(nanoseconds time) const { return !handing_over.empty() || time - last_hand_over < settled; }

  std::string faults_at(nanoseconds time) const {
    std::set<std::string> active;
    for (const auto& [id, words] : active_faults) active.insert(words);
    if (!active.empty()) return fmt::format("during {}", fmt::join(active, " and "));
    if (last_healed && time - last_healed->time < settled) return "just after " + last_healed->words;
    return "with no fault active";
  }

  bool again_and_again() const {
    for (std::size_t i = often - 1; i < depositions.size(); ++i)
      if (depositions[i].time - depositions[i + 1 - often].time <= soon) return true;
    return false;
  }
};

SteadyLeaderCheck::SteadyLeaderCheck(SteadyLeaderOptions options) : state_(new State(options)) {}
SteadyLeaderCheck::~SteadyLeaderCheck() = default;

void SteadyLeaderCheck::begin(nanoseconds load_began) {
  state_->expected = true;
  state_->epochs.front() = load_began;  // before it the cluster had just been started
}

void SteadyLeaderCheck::end(nanoseconds) {
  state_->expected = false;
}

void SteadyLeaderCheck::observe(const Event& event) {
  if (event.process == nemesis_process) state_->nemesis_event(event);
}

bool SteadyLeaderCheck::deposes_again_and_again() const {
  return state_->again_and_again();
}

Finding SteadyLeaderCheck::finding() const {
  const State& seen = *state_;
  const std::vector<Deposition>& all = seen.depositions;
  Finding finding{.check = "steady-leader", .verdict = Verdict::valid};
  if (!seen.heard_any) {
    finding.verdict = Verdict::not_exercised;
    finding.summary = "no node ever reported whether it was the leader";
    return finding;
  }
  if (!seen.again_and_again()) {
    finding.summary = fmt::format(
        "healthy leaders were not repeatedly deposed: {} stepped down, {} of them while up and connected to a majority",
        quantity(seen.ended, "leader"), all.size());
    return finding;
  }
  finding.verdict = Verdict::unavailable;
  finding.summary =
      fmt::format("disruptive elections: leaders were deposed {} while up and connected to a majority: {}",
                  times(all.size()), who_and_when(all));
  for (std::size_t i = 0; i < std::min(all.size(), most_told); ++i) {
    const Deposition& one = all[i];
    finding.details.push_back(
        fmt::format("at {:.3f} s: {}{} was deposed {}", std::chrono::duration<double>(one.time).count(), one.node,
                    one.term == 0 ? "" : fmt::format(" (leader in term {})", one.term), one.under));
  }
  if (all.size() > most_told) finding.details.push_back(fmt::format("and {} more", all.size() - most_told));
  return finding;
}

}  // namespace ordeal::checker
