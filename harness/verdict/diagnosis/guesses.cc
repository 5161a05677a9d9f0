#include "harness/verdict/diagnosis/guesses.h"

#include <algorithm>
#include <string_view>

namespace ordeal::harness {
namespace {

bool is_refuted(Cause cause, const FailureFacts& facts, const Experiments& experiments) {
  switch (cause) {
    case Cause::missing_sync:  // a kill also loses the writes that wait for a slow disk
      return experiments.needs_no_fault() || (experiments.rules_out(Factor::unsynced_loss) && !facts.has_slow_disk);
    case Cause::recovery:
      return experiments.needs_no_fault() || experiments.rules_out(Factor::restart);
    case Cause::deposed_leader:
      return experiments.needs_no_fault() || experiments.needs(Factor::follower_reads);
    case Cause::incomplete_leader:
      return experiments.needs_no_fault();
    case Cause::follower_read:
      return experiments.rules_out(Factor::follower_reads);
    case Cause::snapshot:
      return experiments.rules_out(Factor::knob, "snapshots");
    case Cause::membership:
      return experiments.needs_no_fault() || experiments.rules_out(Factor::fault_kind, "membership");
    default:
      return false;
  }
}

}  // namespace

std::vector<Guess> guess_causes(const FailureFacts& facts, const Experiments& experiments) {
  std::vector<Guess> guesses;
  const auto add = [&](const std::optional<Guess>& guess) {
    if (!guess || is_refuted(guess->cause, facts, experiments)) return;
    if (std::ranges::count(guesses, guess->cause, &Guess::cause) == 0) guesses.push_back(*guess);
  };
  const auto add_if = [&](bool is_supported, Cause cause) {
    if (is_supported) add(Guess{cause});
  };
  const RunFailure& failure = facts.failure;
  const auto needs_fault = [&](std::string_view kind) { return experiments.needs(Factor::fault_kind, kind); };
  const NearbyEvents& nearby = facts.nearby;
  const bool cannot_start = failure.kind == FailureKind::crash && nearby.just_started;
  const bool is_inconsistent = failure.kind == FailureKind::inconsistency;
  const bool is_of_status = failure.is_of(checker::CheckKind::status);

  // Factors that exercise one mechanism.
  add_if(failure.is_of(checker::CheckKind::growth), Cause::leak);
  add_if(experiments.needs(Factor::torn_writes) || needs_fault("corrupt-file"), Cause::recovery);
  add_if(experiments.needs(Factor::unsynced_loss), Cause::missing_sync);
  add_if(needs_fault("io-error") || needs_fault("disk-full"), Cause::disk_error);
  add_if(needs_fault("clock"), Cause::clock);
  add_if(needs_fault("membership") || failure.kind == FailureKind::members_differ, Cause::membership);

  // What a node was seen to do.
  add(facts.early_commit);
  add_if(failure.check == "watch", Cause::watch);
  add_if(is_inconsistent && (failure.anomaly == "retry-answered-otherwise" || failure.anomaly == "applied-twice"),
         Cause::duplicate);
  if (failure.kind == FailureKind::outage) add(facts.outage);

  // Factors that also change much else. A restart changes too much: unlike a pause, it drops queued messages.
  add_if(experiments.needs(Factor::knob, "snapshots"), Cause::snapshot);
  add_if(is_inconsistent && !is_of_status && experiments.needs(Factor::follower_reads), Cause::follower_read);
  add(facts.stale_read);
  add_if(needs_fault("transfer"), Cause::transfer);
  add_if(is_inconsistent && (experiments.needs_no_fault() || !facts.has_earlier_fault), Cause::state_machine);

  // Events that can produce the symptom.
  const bool lacks_data = cannot_start || facts.has_lost_write;
  add_if(lacks_data && nearby.ignored_disk_error, Cause::disk_error);
  add_if(lacks_data && nearby.unsynced_loss, Cause::missing_sync);
  add_if(cannot_start, Cause::recovery);
  add_if(is_of_status && failure.anomaly == "states-differ" && nearby.snapshot, Cause::snapshot);
  return guesses;
}

}  // namespace ordeal::harness
