// The audits for which a run waits: those of `save-state` and `same-state`, of a new cluster, and at the end.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/run/executor/auditor.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t final_keys = 10'000, thorough_keys = 200, sampled_keys = 8;
constexpr std::uint64_t thorough_bytes = 8 << 20;

std::size_t reads_in(const checker::Audit& audit) {
  std::size_t reads = 0;
  for (const checker::Replica& replica : audit.replicas) reads += replica.keys.size();
  return reads;
}

}  // namespace

std::vector<Auditor::Doubt> Auditor::inquire_now(Inquiry& inquiry) {
  if (inquiry.keys.empty()) inquiry.keys = choose_keys(thorough_keys, thorough_bytes);
  inquiry.audit.bound = run_.faults.with_tcp_backoff(run_.script.settings.recovery_within);
  return inquire(inquiry, inquiry.audit.bound, [this] { return run_.must_end(); });
}

// The check has the verdict and the witness. The remaining steps may show another failure.
StepOutcome Auditor::outcome_since(std::size_t violations, std::string detail) const {
  return passed(locked([&] { return check_.violations(); }) > violations ? "the audit has found a violation"
                                                                         : std::move(detail));
}

// A member list is compared with the saved one only if no request and no failure of a node may have changed it.
StepOutcome Auditor::compare(const script::CompareState& step, const nemesis::Nodes& nodes) {
  if (!step.is_baseline && !saved_roster_revision_) return {StepEnd::skipped, "no save-state step has run before"};
  const std::size_t violations = locked([&] { return check_.violations(); });
  const std::uint64_t revision = run_.faults.roster().revision;
  const std::string settled = membership_.settled_members();
  Inquiry inquiry{nodes, {.purpose = Purpose::comparison}};
  // Linearizable reads are slow, and the audit after the last event has read all keys locally.
  if (has_local_reads_ && run_.script.exploratory) inquiry.keys = choose_keys(sampled_keys, thorough_bytes);
  if (!step.is_baseline && revision == saved_roster_revision_ && settled == saved_members_)
    inquiry.audit.expected_members = settled;
  inquire_now(inquiry);
  const std::size_t reads = reads_in(inquiry.audit);
  if (step.is_baseline) {
    const auto agrees = [&](const nemesis::Node& node) {
      const std::string listed = membership_.members_listed_by(node);
      return listed.empty() || listed == settled;
    };
    saved_members_ = !settled.empty() && std::ranges::all_of(nodes, agrees) ? settled : "";
    saved_roster_revision_ = revision;
    return outcome_since(violations, counted(reads, "read"));
  }
  const bool has_members =
      std::ranges::any_of(inquiry.audit.replicas, [](const auto& one) { return !one.members.empty(); });
  if (reads == 0 && !has_members)
    return {StepEnd::missed, "nothing was compared: no key was read, and no member list could be compared"};
  return outcome_since(violations, fmt::format("{}; the members {}", counted(reads, "read"),
                                               has_members ? "were compared" : "were not compared"));
}

void Auditor::read_survivor(const nemesis::Node& node) {
  checker::Audit audit{.purpose = Purpose::survivor, .is_local = true};
  if (has_local_reads_) read({node}, choose_keys(thorough_keys, thorough_bytes), audit, /*lists_members=*/false);
}

std::optional<StepOutcome> Auditor::read_rebuilt(const nemesis::Node& leader, std::string& error) {
  const std::size_t violations = locked([&] { return check_.violations(); });
  std::vector<std::string> missing = locked([&] { return check_.writes().followed_keys(); });
  checker::Audit audit{.purpose = Purpose::rebuilt,
                       .process = run_.clients.auditor_process(),
                       .began = now(),
                       .replicas = {{.node = leader, .leads = true}}};
  std::vector<checker::KeyState>& keys = audit.replicas.front().keys;
  for (bool has_advanced = true; !missing.empty() && has_advanced;) {
    has_advanced =
        *run_.poll(run_.service_bound,
                   [&] {
                     const nemesis::Node at = run_.environment.cluster.leader().value_or(leader);
                     const checker::Replica part = run_.clients.read_replica(at, missing, /*is_local=*/false).get();
                     keys.insert(keys.end(), part.keys.begin(), part.keys.end());
                     missing.erase(missing.begin(), missing.begin() + std::ssize(part.keys));
                     if (!missing.empty())
                       error = fmt::format("key {} cannot be read at {}: {}", missing.front(), at, part.error);
                     return Observation{.holds = !part.keys.empty()};
                   })
             .holds;
  }
  if (!missing.empty()) return std::nullopt;
  run_.environment.recorder.record(to_event(audit));
  locked([&] { newest_write_ = {}; });
  saved_roster_revision_.reset();

  Inquiry inquiry{run_.all_nodes(),
                  {.purpose = Purpose::new_cluster,
                   .is_local = has_local_reads_,
                   .expected_members = membership_.settled_members()}};
  inquire_now(inquiry);
  // Without a lower bound, a cluster that has lost everything would pass.
  if (!locked([&] { return check_.rebuild_was_tested(); }))
    return StepOutcome{StepEnd::missed,
                       "no key has a value, which proves nothing: a survivor that has crashed, or a backup that may "
                       "lag, can lack any number of writes"};
  const auto kept = std::ranges::count_if(keys, [](const checker::KeyState& one) { return !one.value.is_nil(); });
  return outcome_since(violations, fmt::format("{} of {} have a value; the nodes are {}", kept,
                                               counted(keys.size(), "key"), fmt::join(inquiry.nodes, ", ")));
}

// The marker shows a member that is behind even if the sample of keys does not.
std::vector<MemberProgress> Auditor::read_at_the_end(const nemesis::Nodes& members) {
  using enum MemberProgress::State;
  if (!has_local_reads_) {
    lead_in_turn(members);
    return {};
  }
  const std::size_t violations = locked([&] { return check_.violations(); });
  if (members.size() > 1) write_own_keys();
  Inquiry inquiry{members, {.is_local = true}, choose_keys(final_keys, thorough_bytes)};
  std::vector<Doubt> doubts = inquire_now(inquiry);
  // If a majority is behind, the nodes that are not seem to differ.
  const auto progress_of = [this](const nemesis::Node& node) { return locked([&] { return check_.progress(node); }); };
  const Duration furthest = progress_of(std::ranges::max(members, {}, progress_of));
  const auto is_ahead = [&](const Doubt& one) { return progress_of(one.node) == furthest; };
  if (!std::ranges::all_of(doubts, is_ahead)) std::erase_if(doubts, is_ahead);
  const bool has_violation = locked([&] { return check_.violations(); }) > violations;
  std::vector<MemberProgress> progress;
  for (const auto& [node, keys, error, revision, listed, leads] : inquiry.audit.replicas) {
    const auto doubt =
        std::ranges::find_if(doubts, [&node = node](const Doubt& one) { return one.node == node && !one.key.empty(); });
    if (error == not_leader) {
      progress.push_back({node, unobservable, "it redirects local reads to the leader"});
    } else if (doubt != doubts.end()) {
      progress.push_back({node, behind, doubt->sentence, /*has_other_value=*/true});
    } else if (!error.empty()) {
      progress.push_back({node, unresponsive,
                          fmt::format("its local read of key {} fails with {}", inquiry.keys.at(keys.size()), error)});
    } else if (has_violation || keys.empty()) {
      progress.push_back(
          {node, unobservable, has_violation ? "the audit has found a wrong state" : "no key can be read"});
    } else {
      progress.push_back({node, converged, "local reads of " + counted(keys.size(), "key")});
    }
  }
  return progress;
}

// Only a leader is certain to serve reads from its own state.
void Auditor::lead_in_turn(const nemesis::Nodes& members) {
  if (own_writes_ == 0) return;  // the final reads cover all other keys
  Inquiry inquiry{members, {}};
  inquire_now(inquiry);
  for (const nemesis::Node& node :
       run_.target.transfer&& run_.target.leader ? membership_.healthy_voters() : nemesis::Nodes()) {
    const std::optional<nemesis::Node> leader = run_.find_leader();
    if (!leader || leader == node || !locked([&] { return due_.contains(node); }) || run_.must_end()) continue;
    if (!run_.environment.control.transfer(*leader, node, std::chrono::seconds(2)).accepted) continue;
    if (run_.poll(std::chrono::seconds(2), [&] { return Observation{.holds = run_.find_leader() == node}; }).holds !=
        true)
      continue;
    inquiry = {{node}, {}};
    inquire_now(inquiry);
  }
}

}  // namespace ordeal::harness
