#include "harness/verdict/diagnosis/guesses.h"

#include <string_view>

namespace ordeal::harness {

std::vector<std::string> guess_causes(const RunFailure& failure, const Experiments& experiments) {
  std::vector<std::string> guesses;
  const auto add_if = [&](bool is_supported, const char* guess) {
    if (is_supported) guesses.emplace_back(guess);
  };
  const auto needs_fault = [&](std::string_view kind) { return experiments.needs(Factor::fault_kind, kind); };
  add_if(experiments.needs(Factor::torn_writes) || needs_fault("corrupt-file"),
         "Recovery. A restarted node does not rebuild its log or state correctly from its files.");
  add_if(experiments.needs(Factor::unsynced_loss),
         "Missing sync. A node relies on data, or on a new or renamed file, that it has not synced to disk.");
  add_if(needs_fault("io-error") || needs_fault("disk-full"), "Disk error. A node mishandles a failed write or sync.");
  add_if(needs_fault("clock"), "Clock. A lease, session or timeout depends on the clocks of the nodes.");
  // These factors also provoke elections and lag, so they say nothing once the role of a node explains the failure.
  if (failure.circumstance && failure.kind == FailureKind::inconsistency) {
    add_if(failure.circumstance == Circumstance::follower && experiments.needs(Factor::follower_reads),
           "Follower read. A follower serves reads from its local state, without having caught up with the leader.");
    return guesses;
  }
  add_if(needs_fault("membership"),
         "Membership. During or after a membership change, a node uses the wrong set of voters.");
  add_if(experiments.needs(Factor::knob, "snapshots"),
         "Snapshot. Saving, sending or restoring a snapshot loses or corrupts state.");
  add_if(needs_fault("transfer"), "Leadership transfer. A transfer leaves the old leader in a wrong state.");
  return guesses;
}

}  // namespace ordeal::harness
