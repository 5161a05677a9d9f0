#include "harness/verdict/exercise_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>

#include "checker/availability/served.h"
#include "checker/pipeline/check_kind.h"
#include "harness/record/events/command_event.h"
#include "harness/spec/script/reserved_keys.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

// So many attempts without a success are no longer chance.
constexpr std::uint64_t decisive_errors = 10, decisive_rejections = 100, decisive_faults = 3;

}  // namespace

void ExerciseCheck::observe(const checker::Event& event) {
  using enum checker::EventType;
  if (event.process == checker::nemesis_process) {
    if (event.f == unhealed_event) unhealed_ = event.value.text_at("what");
    has_commands_ |= command_of(event).has_value();
    if (event.f == "step") load_served_during_steps_ = load_served_;
    return;
  }
  if (event.type == invoke) return;
  const bool has_step_key = event.key && !check_of_step_key(*event.key).empty();
  const bool wrote = event.type == ok && !checker::only_observes(event.f);
  has_tried_to_write_ |= !checker::only_observes(event.f);
  has_written_ |= wrote;
  steps_wrote_ |= wrote && has_step_key;
  if (!stages_.load_began || stages_.load_ended) return;
  anyone_wrote_ |= wrote;
  ok_ += event.type == ok ? 1 : 0;
  if (!stages_.intent) return;
  const bool is_of_load = stages_.intent->has_load && !has_step_key;
  load_served_ |= is_of_load && event.type == ok;
  // The steps of a directed test declare which of their requests fail. A bulk step declares nothing.
  const bool is_of_bulk = has_step_key && event.key->find(".bulk-") != std::string::npos;
  if (event.type != ok && stages_.intent->is_directed && !is_of_load && !is_of_bulk) return;
  Attempts& attempts = operations_[event.f];
  ++attempts.total;
  attempts.worked += event.type == ok ? 1 : 0;
  if (!checker::was_served(event) && std::exchange(attempts.ok_before_error, ok_) != ok_) ++attempts.errors;
  attempts.last_problem = event.error;
}

std::vector<ExerciseCheck::Shortfall> ExerciseCheck::missing_operations() const {
  std::vector<Shortfall> missing;
  if (const std::uint64_t required = stages_.intent_or_default().min_operations; required > 0) {
    if (ok_ < required)
      missing.push_back({fmt::format(
          "fewer than {} operations succeeded: increase `duration`, or look at the client errors", required)});
  } else if (stages_.intent && stages_.intent->has_load) {
    // A short search may be over before its light load has begun, so that load gets the time after healing as well.
    const bool may_begin_late = !stages_.intent->is_directed && steps_wrote_;
    if (!(may_begin_late ? load_served_ : load_served_during_steps_))
      missing.push_back({"load: no operation succeeded during the steps; look at the client errors"});
  }
  for (const auto& [f, attempts] : operations_) {
    if (attempts.worked > 0) continue;
    missing.push_back({fmt::format("{} never succeeded in {} (last error: {})", f, counted(attempts.total, "attempt"),
                                   attempts.last_problem),
                       attempts.errors >= decisive_errors || attempts.total >= decisive_rejections || !anyone_wrote_});
  }
  return missing;
}

std::vector<ExerciseCheck::Shortfall> ExerciseCheck::missing_faults(const std::vector<FaultSpan>& faults) const {
  const RunIntent intent = stages_.intent_or_default();
  std::map<std::string, Attempts> kinds;
  for (const FaultSpan& fault : faults) {
    if (fault.note.ends_with(faults_suspended_note)) continue;
    // A role or group in which no fault found a target counts as a kind of its own.
    const std::string group = fault.fault.substr(std::min(fault.fault.find('@'), fault.fault.size()));
    const bool was_reached = group.empty() || std::ranges::any_of(faults, [&](const FaultSpan& other) {
                               return !other.nodes.empty() && other.fault.ends_with(group);
                             });
    Attempts& attempts = kinds[!fault.action.empty() ? fault.kind + " " + fault.action
                               : was_reached         ? fault.kind
                                                     : fault.fault];
    ++attempts.total;
    attempts.worked += fault.effect ? 1 : 0;
    attempts.last_problem = fault.note.empty() ? "" : fmt::format(" ({:.200})", fault.note);
  }
  const auto effective = std::ranges::count_if(kinds, [](const auto& kind) { return kind.second.worked > 0; });
  std::vector<Shortfall> missing;
  if (effective == 0 && (!intent.fault_kinds.empty() || !plan_.nemesis.faults.empty()))
    missing.push_back({kinds.empty()
                           ? "no fault took effect, since none was injected: let the run last longer"
                           : "no fault took effect: let the run or its faults last longer, or run `ordeal doctor`"});
  // Its kill has an effect in any case, but does not test durability.
  auto weakened = std::ranges::find(faults, true, &FaultSpan::missed_nodes);
  if (weakened == faults.end()) weakened = std::ranges::find(faults, true, &FaultSpan::missed_files);
  if (weakened != faults.end()) {
    missing.push_back({fmt::format("a power failure could not discard all unsynced writes ({:.400})", weakened->note),
                       weakened->missed_nodes});
  }
  if (std::ranges::any_of(faults, &FaultSpan::spared_nodes))
    missing.push_back({"an upgrade was not completed, because a node was not ready within `ready.within`"});
  if (const auto killed = std::ranges::count(faults, true, &FaultSpan::needed_kill); killed > 0) {
    missing.push_back({fmt::format("{} needed SIGKILL, so the end of the shutdown was not tested; set `stops-within` "
                                   "in the target file to wait longer",
                                   counted(static_cast<std::uint64_t>(killed), "stop")),
                       false});
  }
  if (!unhealed_.empty()) missing.push_back({"the cluster was not required to serve afterwards: " + unhealed_, false});
  if (!stages_.intent) return missing;
  for (const auto& [kind, attempts] : kinds) {
    if (attempts.worked > 0) continue;
    missing.push_back(
        {fmt::format("{} never took effect in {}{}", kind, counted(attempts.total, "attempt"), attempts.last_problem),
         intent.is_directed || attempts.total >= decisive_faults || 2 * effective <= std::ssize(kinds)});
  }
  // Only these test a failover, whatever the others of their kind have done.
  Attempts at_leader;
  for (const FaultSpan& fault : faults) {
    if (fault.fault.find("leader") == std::string::npos || fault.note.ends_with(faults_suspended_note)) continue;
    ++at_leader.total;
    at_leader.worked += fault.effect ? 1 : 0;
  }
  if (!intent.checks_steps && at_leader.worked == 0 && at_leader.total >= decisive_faults)
    missing.push_back({"no fault reached the leader; check the target's `leader` probe, or define one"});
  std::vector<std::string> unreached = intent.fault_kinds;
  std::erase_if(unreached,
                [&](const std::string& kind) { return std::ranges::count(faults, kind, &FaultSpan::kind) > 0; });
  if (!unreached.empty())
    missing.push_back({fmt::format("the run ended without injecting {}", fmt::join(unreached, ", ")), false});
  return missing;
}

bool ExerciseCheck::lacks_faults(const std::vector<FaultSpan>& faults) const {
  return std::ranges::any_of(missing_faults(faults), &Shortfall::is_relied_on);
}

checker::Finding ExerciseCheck::finding(const std::vector<FaultSpan>& faults) const {
  checker::Finding finding{.check = check_name(checker::CheckKind::exercised)};
  finding.summary =
      fmt::format("{} of {} faults took effect", std::ranges::count(faults, true, &FaultSpan::effect), faults.size());
  if (!has_commands_) finding.summary.insert(0, fmt::format("{} operations succeeded under load, ", ok_));
  if (const Overload& overload = stages_.overload_under_load; overload.seconds > 0)
    finding.summary += fmt::format("; for {} s {}", overload.seconds, words_of(overload.worst, plan_.nodes));
  if (stages_.udp_passed && stages_.first_network_fault) finding.not_checked.emplace_back(udp_passes_faults);
  // A failure counts however little the run did.
  if (stages_.failed_early || std::ranges::count(stages_.exits, false, &NodeExit::expected) > 0 ||
      (stages_.seen_online && stages_.seen_online->ended_load))
    return finding;
  std::vector<Shortfall> missing = missing_operations();
  std::ranges::move(missing_faults(faults), std::back_inserter(missing));
  for (const Shortfall& one : missing)
    (one.is_relied_on ? finding.details : finding.not_checked).push_back(one.sentence);
  if (finding.details.empty()) return finding;
  finding.verdict = checker::Verdict::not_exercised;
  if (!anyone_wrote_ && !has_commands_ && !operations_.empty())
    finding.details.emplace_back(
        "no write succeeded: look for an election in the nodes' logs; if they started too late, define `ready`, or "
        "raise `elects-within`");
  finding.details.push_back(finding.summary);
  finding.summary = finding.details.front();
  finding.details.erase(finding.details.begin());
  return finding;
}

}  // namespace ordeal::harness
