#include "harness/verdict/diagnosis/cause.h"

namespace ordeal::harness {

std::string cause_text(Cause cause) {
  switch (cause) {
    case Cause::follower_read:
      return "Follower read. A follower serves reads from its local state, without having caught up with the leader.";
    case Cause::deposed_leader:
      return "Deposed leader. A leader keeps serving after another was elected. Check ReadIndex, leases and stepping "
             "down.";
    case Cause::early_read:
      return "Early read. A node serves reads before it has applied every committed entry. A new leader must first "
             "commit an entry of its own term.";
    case Cause::early_commit:
      return "Early commit. An entry is acknowledged or counted as committed before a majority of the voters has "
             "stored it.";
    case Cause::incomplete_leader:
      return "Incomplete leader. A new leader lacks committed entries. Check how voters compare logs, and that only "
             "entries of the current term are committed by counting.";
    case Cause::missing_sync:
      return "Missing sync. A node relies on data, or on a new or renamed file, that it has not synced to disk.";
    case Cause::recovery:
      return "Recovery. A restarted node does not rebuild its log or state correctly from its files.";
    case Cause::disk_error:
      return "Disk error. A node mishandles a failed write or sync.";
    case Cause::snapshot:
      return "Snapshot. Saving, sending or restoring a snapshot loses or corrupts state.";
    case Cause::membership:
      return "Membership. During or after a membership change, a node uses the wrong set of voters.";
    case Cause::transfer:
      return "Leadership transfer. A transfer leaves the old leader in a wrong state.";
    case Cause::clock:
      return "Clock. A lease, session or timeout depends on the clocks of the nodes.";
    case Cause::duplicate:
      return "Duplicate request. A retried request is applied again.";
    case Cause::watch:
      return "Watch. A watch loses its position when it resumes or when its node catches up.";
    case Cause::state_machine:
      return "State machine. Requests are applied incorrectly, or in the wrong order, even in a healthy cluster.";
    case Cause::stuck_election:
      return "Stuck election. The voters of a connected majority cannot elect a leader, or keep deposing it.";
    case Cause::stuck_leader:
      return "Stuck leader. A leader that no longer commits writes neither recovers nor steps down.";
    case Cause::leak:
      return "Leak. A resource that a node acquires while it recovers from a fault is never released.";
  }
  return "";
}

}  // namespace ordeal::harness
