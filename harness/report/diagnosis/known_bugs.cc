#include "harness/report/diagnosis/known_bugs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "harness/report/diagnosis/clues.h"
#include "harness/report/diagnosis/stale_read.h"
#include "harness/report/model/operations.h"
#include "harness/report/text/quantities.h"

namespace ordeal::harness {
namespace {

using checker::StatusConflict;
using nemesis::Loss;
using std::chrono::nanoseconds;

const FaultSpan* last_that_took(const TimeInQuestion& time, const Surroundings& around, nanoseconds written) {
  const FaultSpan* last = nullptr;
  for (const FaultSpan& fault : around.faults) {
    if (time.holds(fault.injected) && can_have_taken(fault, written)) last = &fault;
  }
  return last;
}

// The last power failure that took something from this node; from any if the name is empty.
const FaultSpan* last_that_took_from(std::string_view node, const TimeInQuestion& time, const Surroundings& around) {
  const FaultSpan* last = nullptr;
  for (const FaultSpan& fault : around.faults) {
    const bool took =
        std::ranges::any_of(fault.losses, [&](const Loss& one) { return node.empty() || one.node == node; });
    if (took && time.holds(fault.injected)) last = &fault;
  }
  return last;
}

std::vector<std::string> ended_in(const TimeInQuestion& time, const std::vector<NodeExit>& exits) {
  std::set<std::string> nodes;
  for (const NodeExit& exit : exits) {
    if (time.holds(exit.time)) nodes.insert(exit.node);
  }
  return {nodes.begin(), nodes.end()};
}

// `what`: "an entry was acknowledged".
std::string unsynced(const FaultSpan& fault, std::string_view what) {
  const bool bytes = std::ranges::any_of(fault.losses, [](const Loss& one) { return one.what == Loss::What::bytes; });
  return fmt::format(
      "Likely cause: {} before {} synced to disk. To confirm, rerun the plan with `kill` instead of `power-failure`: "
      "it should pass{}.",
      what, bytes ? "it was" : "the directory of a new or renamed file was",
      bytes ? "" : ", as should `power-failure` with `disk: {directory-sync: journaled}` in the target file");
}

const Leadership* elected_in(const TimeInQuestion& time, const std::vector<Leadership>& leaders) {
  const auto found = std::ranges::find_if(
      leaders, [&](const Leadership& leader) { return time.holds(leader.since) && &leader != &leaders.front(); });
  return found == leaders.end() ? nullptr : &*found;
}

// A write that somebody had read, so that it was committed, and that is gone.
std::string lost_committed_write(const TimeInQuestion& time, const Surroundings& around) {
  const std::string twice = "a duplicate request applied the older write a second time";
  if (const Leadership* elected = elected_in(time, around.leaders)) {
    return fmt::format(
        "Lost write: the newer value had been read, but never appeared again. Likely cause: {} was elected without it, "
        "because a node voted for a candidate with an outdated log or entries from an earlier term were counted as "
        "committed. Alternatively, {}.",
        elected->node, twice);
  }
  const auto snapshot = std::ranges::find_if(around.snapshots, [&](const auto& one) { return time.holds(one.time); });
  if (snapshot == around.snapshots.end()) {
    return fmt::format("Lost write: the newer value had been read, but never appeared again. Likely cause: {}.", twice);
  }
  return fmt::format(
      "Lost write: the newer value had been read, but never appeared again, and {} {}. Likely cause: the snapshot is "
      "missing entries. To confirm, rerun the plan without snapshots. Alternatively, {}.",
      snapshot->node, words_of(*snapshot), twice);
}

std::string lost_write(const TimeInQuestion& time, const Surroundings& around) {
  std::string text =
      "Lost write: no later read returned it. Likely cause: it was acknowledged before it reached a majority";
  if (const Leadership* elected = elected_in(time, around.leaders)) {
    text += fmt::format(", or the new leader {} was missing committed entries", elected->node);
  }
  if (!ended_in(time, around.exits).empty()) text += ", or the nodes that stored it lost it in a restart";
  return text + ". Check that the leader responds only after a majority has stored the entry.";
}

// An element that a list or a set holds more often than it was added.
std::string applied_twice(const checker::Witness& witness) {
  const auto* list = witness.completion.value.get_if<checker::List>();
  if (witness.call.f != "read" || list == nullptr) return "";
  for (const checker::Value& element : *list) {
    const auto added = std::ranges::count_if(witness.operations, [&](const checker::Event& event) {
      return event.type == checker::EventType::invoke && event.value == element;
    });
    if (added != 1 || std::ranges::count(*list, element) < 2) continue;
    return fmt::format(
        "Duplicate write: {} was added once but appears twice. Likely cause: a retried request was applied again. To "
        "confirm, look for two entries with this value in the Raft logs.",
        value_text(element));
  }
  return "";
}

std::string conflict_words(const StatusConflict& conflict) {
  const std::string& one = conflict.before.node;
  const std::string& other = conflict.now.node;
  if (conflict.kind == StatusConflict::Kind::fell) return one + " reported a lower term or index than before";
  if (one == other) return one + " reported two different states after applying the same entries";
  return fmt::format("{} and {} have different states after applying the same entries", one, other);
}

// Who was elected since the two nodes agreed; nullptr: nobody.
const Leadership* elected_since(const StatusConflict& conflict, const TimeInQuestion& time,
                                const std::vector<Leadership>& leaders) {
  if (const Leadership* elected = elected_in(time, leaders)) return elected;
  const auto said_so_later = std::ranges::find_if(leaders, [&](const Leadership& leader) {
    return leader.since > time.to && leader.term != 0 && leader.term == conflict.now.term &&
           &leader != &leaders.front();
  });
  return said_so_later == leaders.end() ? nullptr : &*said_so_later;
}

// The entries that one node had applied or committed are others elsewhere, or later.
std::string replaced_entries(const StatusConflict& conflict, const TimeInQuestion& time, const Surroundings& around) {
  const auto is_of_it = [&](const std::string& node) {
    return node == conflict.now.node || node == conflict.before.node;
  };
  const std::vector<std::string> ended = ended_in(time, around.exits);
  const auto restarted = std::ranges::find_if(ended, is_of_it);
  const std::string read_something_else =
      "did not recover all applied entries from disk (its snapshot is incomplete, or it skipped part of its log)";
  if (const Leadership* elected = elected_since(conflict, time, around.leaders)) {
    return fmt::format(
        "{0}, and {1} was elected in between. Likely cause: {1} was missing committed entries, because a node voted "
        "for a candidate with an outdated log or entries from an earlier term were counted as committed. "
        "Alternatively, a node kept entries that {1} does not have.{2} To find out which, compare the Raft logs since "
        "the election.",
        conflict_words(conflict), elected->node,
        restarted == ended.end()
            ? ""
            : fmt::format(" It is also possible that {} restarted and {}.", *restarted, read_something_else));
  }
  if (restarted != ended.end()) {
    return fmt::format(
        "{}, and {} restarted in between. Likely cause: it {}. To confirm, rerun the plan without snapshots.",
        conflict_words(conflict), *restarted, read_something_else);
  }
  const auto snapshot = std::ranges::find_if(
      around.snapshots, [&](const SnapshotSeen& one) { return time.holds(one.time) && is_of_it(one.node); });
  if (snapshot == around.snapshots.end()) return "";
  return fmt::format(
      "{}, and {} {} in between. Likely cause: the snapshot is missing entries. To confirm, rerun the plan without "
      "snapshots.",
      conflict_words(conflict), snapshot->node, words_of(*snapshot));
}

std::string acknowledged_alone(const checker::Event& change) {
  return fmt::format(
      "{} acknowledged the newer value at {}, while it was partitioned from the majority. Likely cause: the leader "
      "responds before a majority has stored the entry. To confirm, rerun the plan with only `isolate-leader` "
      "partitions.",
      change.node, moment_text(change.time));
}

}  // namespace

std::string words_of(const SnapshotSeen& snapshot) {
  const char* did = snapshot.how == SnapshotSeen::How::installed      ? "installed a snapshot"
                    : snapshot.how == SnapshotSeen::How::started_from ? "restarted from a snapshot"
                                                                      : "took a snapshot past its commit index,";
  return fmt::format("{} up to index {}", did, snapshot.upto);
}

bool can_have_taken(const FaultSpan& fault, nanoseconds written) {
  return std::ranges::any_of(
      fault.losses, [&](const Loss& loss) { return loss.age.count() == 0 || fault.began - loss.age <= written; });
}

nanoseconds acknowledged(const checker::Witness& witness) {
  const checker::Event* newest = newest_change(witness);
  return newest != nullptr ? newest->time : witness.call.time;
}

std::string known_bug(const checker::Witness& witness, const TimeInQuestion& time, const Surroundings& around) {
  const Clues clues = around.clues == nullptr ? Clues() : *around.clues;
  const checker::Event* newest = newest_change(witness);
  if (clues.acknowledged_alone && newest != nullptr) return acknowledged_alone(*newest);
  if (std::string twice = applied_twice(witness); !twice.empty()) return twice;
  if (clues.shows_later != true) {  // something may be lost
    if (const FaultSpan* power = last_that_took(time, around, acknowledged(witness))) {
      return unsynced(*power, "a write was acknowledged");
    }
  }
  if (witness.call.f != "read") return "";
  if (clues.shows_later == false) {
    return clues.shown_before ? lost_committed_write(time, around) : lost_write(time, around);
  }
  const StaleRead read{.asked = witness.completion.node.empty() ? witness.call.node : witness.completion.node,
                       .called = witness.call.time,
                       .acknowledged_by = newest == nullptr ? "" : newest->node};
  if (read.asked.empty() || around.clues == nullptr) return "";
  const std::string by_roles = explain(read, clues);
  if (!by_roles.empty() || !clues.restarted) return by_roles;
  return fmt::format(
      "{} restarted after the newer value was acknowledged. Likely cause: it served the read before catching up, as a "
      "follower or as a new leader. To confirm, make every read wait until the leader has committed an entry in its "
      "own term.",
      read.asked);
}

std::string known_bug(const StatusConflict& conflict, const TimeInQuestion& time, const Surroundings& around) {
  const std::string& node = conflict.now.node;
  const std::vector<std::string> restarted = ended_in(time, around.exits);
  switch (conflict.kind) {
    case StatusConflict::Kind::term_forgotten:
      if (const FaultSpan* power = last_that_took_from(node, time, around)) {
        return unsynced(*power, fmt::format("{} sent its vote or term to a peer", node));
      }
      return fmt::format(
          "Likely cause: {} does not persist its term and vote before sending them, or does not reload them on "
          "restart. A missing fsync cannot explain this, because unsynced writes survive a process crash. To confirm, "
          "rerun the plan with only `kill`.",
          node);
    case StatusConflict::Kind::stale_entries:
      return fmt::format(
          "Likely cause: {} did not truncate its log after a conflict, either when it accepted an entry or snapshot or "
          "when it reloaded the log on restart. To confirm, compare the terms of its last entries with the leader's.",
          node);
    case StatusConflict::Kind::two_leaders:
      if (last_that_took_from("", time, around) != nullptr) {
        // A power failure ends the process, too, so what it took need not be the cause.
        return "Likely cause: a node lost its vote in a power failure and voted for both leaders. Either the vote is "
               "not persisted and reloaded, or it is sent before it is synced. Rerun the plan with `kill` instead of "
               "`power-failure`: if it passes, the sync is missing.";
      }
      if (restarted.empty()) {
        return "Likely cause: a node voted twice in one term, or a candidate became leader without a majority. To "
               "confirm, compare the votes in the node logs.";
      }
      return fmt::format(
          "Likely cause: a node voted for both leaders. {} restarted in between and may have lost the first vote. To "
          "confirm, rerun the plan with only `kill`.",
          fmt::join(restarted, ", "));
    case StatusConflict::Kind::states_differ:
    case StatusConflict::Kind::fell: {
      // What a power failure takes need not have been acknowledged.
      std::string otherwise = replaced_entries(conflict, time, around);
      const FaultSpan* power = last_that_took_from("", time, around);
      if (power == nullptr) return otherwise;
      return unsynced(*power, "an entry was acknowledged") +
             (otherwise.empty() ? "" : " If it still fails: " + otherwise);
    }
  }
  return "";
}

}  // namespace ordeal::harness
