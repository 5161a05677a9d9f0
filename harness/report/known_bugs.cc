#include "harness/report/known_bugs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "harness/report/clues.h"
#include "harness/report/operations.h"
#include "harness/report/quantities.h"
#include "harness/report/stale_read.h"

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

// `what`: "a vote was answered".
std::string unsynced(const FaultSpan& fault, std::string_view what) {
  const bool bytes = std::ranges::any_of(fault.losses, [](const Loss& one) { return one.what == Loss::What::bytes; });
  return fmt::format(
      "It looks as if {} before {} synced. To confirm it, play the same plan with `kill` in the place of "
      "`power-failure`: it should find nothing{}.",
      what, bytes ? "it was" : "the folder of a new or renamed file was",
      bytes ? "" : ", and neither should power failures once the target's file says `disk: {names: journaled}`");
}

const Leadership* elected_in(const TimeInQuestion& time, const std::vector<Leadership>& leaders) {
  const auto found = std::ranges::find_if(
      leaders, [&](const Leadership& leader) { return time.holds(leader.since) && &leader != &leaders.front(); });
  return found == leaders.end() ? nullptr : &*found;
}

// A write that somebody had read, so that it was committed, and that is gone.
std::string lost_committed_write(const TimeInQuestion& time, const Surroundings& around) {
  const std::string twice = "the older write took effect again, by a request that was sent twice";
  if (const Leadership* elected = elected_in(time, around.leaders)) {
    return fmt::format(
        "The newer value had been read, and is gone for good. It looks as if {} was elected without it: a node voted "
        "for a log that is behind its own, or entries of an older term were counted as committed. Or {}.",
        elected->node, twice);
  }
  const auto snapshot = std::ranges::find_if(around.snapshots, [&](const auto& one) { return time.holds(one.time); });
  if (snapshot == around.snapshots.end()) {
    return fmt::format("The newer value had been read, and is gone for good. It looks as if {}.", twice);
  }
  return fmt::format(
      "The newer value had been read, and is gone for good, and {} {}. It looks as if the snapshot lacks some of them. "
      "To confirm it, play the same plan without snapshots. Or {}.",
      snapshot->node, words_of(*snapshot), twice);
}

std::string lost_write(const TimeInQuestion& time, const Surroundings& around) {
  std::string text = "The write is gone for good. It looks as if it was acknowledged when only a minority had it";
  if (const Leadership* elected = elected_in(time, around.leaders)) {
    text += fmt::format(", or as if {}, which was elected in between, lacked what a majority had", elected->node);
  }
  if (!ended_in(time, around.exits).empty()) text += ", or as if whoever had it lost it in a restart";
  return text + ". To confirm the first, let a leader answer only when a majority has the entry.";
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
        "{} was added once, and is there twice. It looks as if a request that was sent again took effect again. To "
        "confirm it, look for two entries with it in the nodes' logs.",
        value_text(element));
  }
  return "";
}

std::string conflict_words(const StatusConflict& conflict) {
  const std::string& one = conflict.before.node;
  const std::string& other = conflict.now.node;
  if (conflict.kind == StatusConflict::Kind::fell) return one + " took back what it had told";
  if (one == other) return one + " held two different states after the same entries";
  return fmt::format("{} and {} hold different states after the same entries", one, other);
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
      "did not read from its disk what it had applied: a snapshot lacks entries, or some of the log were left out";
  if (const Leadership* elected = elected_since(conflict, time, around.leaders)) {
    return fmt::format(
        "{0}, and {1} was elected in between. It looks as if {1} lacked entries that had been committed: a node voted "
        "for a log that is behind its own, or entries of an older term were counted as committed. Or a node kept "
        "entries that {1} does not have.{2} To tell them apart, compare the nodes' logs since the election.",
        conflict_words(conflict), elected->node,
        restarted == ended.end() ? "" : fmt::format(" Or {}, which restarted, {}.", *restarted, read_something_else));
  }
  if (restarted != ended.end()) {
    return fmt::format(
        "{}, and {} restarted in between. It looks as if it {}. To confirm it, play the same plan without snapshots.",
        conflict_words(conflict), *restarted, read_something_else);
  }
  const auto snapshot = std::ranges::find_if(
      around.snapshots, [&](const SnapshotSeen& one) { return time.holds(one.time) && is_of_it(one.node); });
  if (snapshot == around.snapshots.end()) return "";
  return fmt::format(
      "{}, and {} {} in between. It looks as if the snapshot lacks some of them. To confirm it, play the same plan "
      "without snapshots.",
      conflict_words(conflict), snapshot->node, words_of(*snapshot));
}

std::string acknowledged_alone(const checker::Event& change) {
  return fmt::format(
      "{} acknowledged the newer value at {}, when it was cut off from a majority. It looks as if a leader answers "
      "before a majority has the entry. To confirm it, play the same plan with partitions of the kind "
      "`isolate-leader` alone.",
      change.node, moment_text(change.time));
}

}  // namespace

std::string words_of(const SnapshotSeen& snapshot) {
  const char* did = snapshot.how == SnapshotSeen::How::installed      ? "replaced its log by a snapshot of"
                    : snapshot.how == SnapshotSeen::How::started_from ? "started again from a snapshot of"
                                                                      : "made a snapshot, beyond its commit index, of";
  return fmt::format("{} the entries up to {}", did, snapshot.upto);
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
      return unsynced(*power, "something was acknowledged");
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
      "{} had started again since the newer value was acknowledged. It looks as if it answered from what it had "
      "applied by then, as a follower or as soon as it was elected. To confirm it, let every read wait for an entry of "
      "the "
      "leader's own term.",
      read.asked);
}

std::string known_bug(const StatusConflict& conflict, const TimeInQuestion& time, const Surroundings& around) {
  const std::string& node = conflict.now.node;
  const std::vector<std::string> restarted = ended_in(time, around.exits);
  switch (conflict.kind) {
    case StatusConflict::Kind::term_forgotten:
      if (const FaultSpan* power = last_that_took_from(node, time, around)) {
        return unsynced(*power, fmt::format("{} answered a vote, or told others of a term,", node));
      }
      return fmt::format(
          "It looks as if {} does not save its term and its vote before it tells others, or does not read them again: "
          "what a process wrote survives its end, synced or not. To confirm it, play the same plan with `kill` alone.",
          node);
    case StatusConflict::Kind::stale_entries:
      return fmt::format(
          "It looks as if {} did not drop all that followed a conflict in its log: when an entry or a snapshot "
          "replaced "
          "it, or when it read its log again after a restart. To confirm it, compare the terms of its last entries "
          "with the leader's.",
          node);
    case StatusConflict::Kind::two_leaders:
      if (last_that_took_from("", time, around) != nullptr) {
        // A power failure ends the process, too, so what it took need not be the cause.
        return "It looks as if a node voted for both, having forgotten its vote in a power failure. Either the vote is "
               "not saved or not read again, or it was answered before it was synced. To tell which, play the same "
               "plan with `kill` in the place of `power-failure`: it finds only the former.";
      }
      if (restarted.empty()) {
        return "It looks as if a node voted twice in one term, or a candidate took less than a majority for one. To "
               "confirm it, compare the votes in the nodes' logs.";
      }
      return fmt::format(
          "It looks as if a node voted for both: {} restarted in between, and may have forgotten its vote. To confirm "
          "it, play the same plan with `kill` alone.",
          fmt::join(restarted, ", "));
    case StatusConflict::Kind::states_differ:
    case StatusConflict::Kind::fell: {
      // What a power failure takes need not have been acknowledged.
      std::string otherwise = replaced_entries(conflict, time, around);
      const FaultSpan* power = last_that_took_from("", time, around);
      if (power == nullptr) return otherwise;
      return unsynced(*power, "an entry was acknowledged") + (otherwise.empty() ? "" : " If it does: " + otherwise);
    }
  }
  return "";
}

}  // namespace ordeal::harness
