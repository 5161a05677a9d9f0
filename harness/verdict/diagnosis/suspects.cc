#include "harness/verdict/diagnosis/suspects.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "harness/record/events/operations.h"
#include "harness/record/results/witness_text.h"
#include "harness/text/quantities.h"
#include "harness/verdict/diagnosis/clues.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {
namespace {

using checker::EventType;
using checker::StatusConflict;
using std::chrono::nanoseconds;

constexpr std::size_t usual_suspects = 4;

// The most suspicious stands first.
enum class Rank : std::uint8_t {
  took_data,  // that is contradicted or missing now
  swallowed,  // failed the disk of a node that the violation names, and that node went on
  restarted,  // ended several nodes together, among them one that the violation names
  near,       // struck a node that the violation names
  elsewhere,
};

struct Suspect {
  Rank rank = Rank::elsewhere;
  nanoseconds before{0};  // so long before the violation it went on, struck or healed
  std::string text;
  std::string kind;  // of the fault or event
};

std::optional<TimeInQuestion> time_of(const checker::Witness& witness) {
  const checker::History events = evidence(witness);
  if (!has_times(events)) return std::nullopt;
  TimeInQuestion time{.from = events.front().time, .to = witness.completion.time};
  const nanoseconds called = witness.call.f.empty() ? witness.completion.time : witness.call.time;
  for (const PairedOperation& operation : paired_operations(events)) {
    if (is_impossible(operation, witness) || operation.outcome() != EventType::ok) continue;
    if (operation.completion->time <= called) time.from = std::max(time.from, operation.first().time);
  }
  return time;
}

std::string suspect_text(const FaultSpan& fault, const TimeInQuestion& time) {
  std::string when = (fault.injected < time.from && time.meets(fault) ? "active since " : "injected at ") +
                     moment_text(fault.injected);
  if (fault.healed && time.holds(*fault.healed)) when += ", healed at " + moment_text(*fault.healed);
  const std::string struck = fault.struck.empty() ? "" : " (" + fault.struck + ")";
  const bool note_says_more = !fault.losses.empty() || fault.evidence.empty() || fault.kind == "membership";
  const std::string& seen = note_says_more ? fault.note : fault.evidence;
  return fmt::format("{}{}, {}{}", fault.fault, struck, when, seen.empty() ? "" : ": " + seen);
}

bool ends_processes(const FaultSpan& fault) {
  const nemesis::Effect effect = nemesis::effect_of(fault.kind);
  return effect == nemesis::Effect::down || effect == nemesis::Effect::restarting;
}

// All that a power failure took from a file may have been written later.
bool can_have_taken(const FaultSpan& fault, nanoseconds written) {
  return std::ranges::any_of(fault.losses, [&](const nemesis::Loss& loss) {
    return loss.age.count() == 0 || fault.began - loss.age <= written;
  });
}

nanoseconds distance(const FaultSpan& fault, const TimeInQuestion& time) {
  const bool active = !fault.healed || *fault.healed >= time.to;
  const bool goes_on = fault.kind != "kill" && fault.kind != "power-failure";
  if (active && goes_on) return nanoseconds(0);
  return time.to - (active ? fault.injected : *fault.healed);
}

Suspect suspect_of(const FaultSpan& fault, const Inquiry& question) {
  Suspect suspect{
      .before = distance(fault, question.time), .text = suspect_text(fault, question.time), .kind = fault.kind};
  const bool near = std::ranges::any_of(question.nodes, [&](const auto& node) { return fault.nodes.contains(node); });
  if (near) suspect.rank = ends_processes(fault) && fault.nodes.size() > 1 ? Rank::restarted : Rank::near;
  if (fault.kind == "corrupt-file" || can_have_taken(fault, question.written)) suspect.rank = Rank::took_data;
  return suspect;
}

// The last error of this node's disk before `time` after which it did not end; nullptr: none. What it failed to write
// then may show long after, at its next start.
const FaultSpan* swallowed_error(const std::string& node, nanoseconds time, const Surroundings& around) {
  const auto last = std::find_if(around.faults.rbegin(), around.faults.rend(), [&](const FaultSpan& fault) {
    const bool failed_a_call = fault.effect && (fault.kind == "io-error" || fault.kind == "disk-full");
    if (!failed_a_call || !fault.nodes.contains(node) || !fault.healed || *fault.healed >= time) return false;
    return std::ranges::none_of(around.exits, [&](const NodeExit& exit) {
      return exit.node == node && exit.time >= fault.began && exit.time <= *fault.healed;
    });
  });
  return last == around.faults.rend() ? nullptr : &*last;
}

// The last power failure before the time in question that took data from a named node; nullptr: none.
const FaultSpan* earlier_loss(const Inquiry& question, const Surroundings& around) {
  const auto is_named = [&](const nemesis::Loss& loss) { return question.nodes.contains(loss.node); };
  const auto last = std::find_if(around.faults.rbegin(), around.faults.rend(), [&](const FaultSpan& fault) {
    return fault.healed && *fault.healed < question.time.from && std::ranges::any_of(fault.losses, is_named);
  });
  return last == around.faults.rend() ? nullptr : &*last;
}

// A status shows only where the log starts. A snapshot may end later, and a fast node passes its last index by itself.
std::string suspect_text(const SnapshotSeen& snapshot) {
  using enum SnapshotSeen::How;
  return fmt::format("{} reported at {} that its log starts after index {}, {}", snapshot.node,
                     moment_text(snapshot.time), snapshot.upto,
                     snapshot.how == installed      ? "beyond its previous last index; it saved or installed a snapshot"
                     : snapshot.how == started_from ? "in its first status after a restart"
                                                    : "beyond its commit index");
}

std::vector<std::string> most_suspicious(std::vector<Suspect> suspects) {
  std::ranges::stable_sort(suspects, {}, [](const Suspect& one) { return std::pair(one.rank, one.before); });
  std::vector<std::string> lines;
  std::set<std::string> kinds;
  for (Suspect& suspect : suspects) {
    if (kinds.insert(suspect.kind).second || lines.size() < usual_suspects) lines.push_back(std::move(suspect.text));
  }
  if (lines.size() < suspects.size())
    lines.push_back(counted(suspects.size() - lines.size(), "more event") + " of these kinds");
  return lines;
}

}  // namespace

NearbyEvents nearby_events(const Inquiry& question, const Surroundings& around) {
  const TimeInQuestion& time = question.time;
  NearbyEvents events;
  for (const std::string& node : question.nodes)
    events.ignored_disk_error |= swallowed_error(node, time.to, around) != nullptr;
  for (const FaultSpan& fault : around.faults)
    events.unsynced_loss |= time.meets(fault) && can_have_taken(fault, question.written);
  return events;
}

std::vector<std::string> suspects(const Inquiry& question, const Surroundings& around) {
  const TimeInQuestion& time = question.time;
  if (time.to.count() == 0) return {};
  std::vector<Suspect> suspects;
  const auto add = [&](const char* kind, const std::string& node, nanoseconds at, std::string text) {
    const Rank rank = question.nodes.contains(node) ? Rank::near : Rank::elsewhere;
    suspects.push_back({.rank = rank, .before = time.to - at, .text = std::move(text), .kind = kind});
  };
  std::set<const FaultSpan*> swallowed;
  for (const std::string& node : question.nodes) {
    const FaultSpan* error = swallowed_error(node, time.to, around);
    if (error == nullptr || !swallowed.insert(error).second) continue;
    suspects.push_back({.rank = Rank::swallowed,
                        .before = time.to - *error->healed,
                        .text = fmt::format("{} ({}), injected at {}: {} kept running after disk I/O errors",
                                            error->fault, error->struck, moment_text(error->injected), node),
                        .kind = error->kind});
  }
  for (const FaultSpan& fault : around.faults) {
    if (fault.effect && time.meets(fault) && !swallowed.contains(&fault))
      suspects.push_back(suspect_of(fault, question));
  }
  if (const FaultSpan* loss = earlier_loss(question, around)) {
    suspects.push_back(suspect_of(*loss, question));
    suspects.back().rank = Rank::near;  // correct nodes lose unsynced data too
  }
  for (const NodeExit& exit : around.exits) {
    if (exit.expected || !time.holds(exit.time) || exit.time == time.to) continue;
    add("exit", exit.node, exit.time,
        fmt::format("{} exited unexpectedly at {}: {}", exit.node, moment_text(exit.time), exit.status));
  }
  for (const SnapshotSeen& snapshot : around.snapshots) {
    if (time.holds(snapshot.time)) add("snapshot", snapshot.node, snapshot.time, suspect_text(snapshot));
  }
  for (const Leadership& leader : around.leaders) {
    // The first leader of a run was elected before anything was heard of it.
    if (!time.holds(leader.since) || &leader == &around.leaders.front()) continue;
    add("election", leader.node, leader.since,
        fmt::format("{} became leader at {}{}", leader.node, moment_text(leader.since),
                    leader.inferred    ? " (inferred)"
                    : leader.term == 0 ? ""
                                       : fmt::format(", in term {}", leader.term)));
  }
  return most_suspicious(std::move(suspects));
}

Inquiry inquiry_into(const checker::Witness& witness) {
  const checker::Event* newest = newest_change(witness);
  return {.time = time_of(witness).value_or(TimeInQuestion()),
          .nodes = {serving_node(witness)},
          .written = newest != nullptr ? newest->time : witness.call.time};
}

Inquiry inquiry_into(const StatusConflict& conflict) {
  return {.time = {conflict.since, conflict.now.time},
          .nodes = {conflict.before.node, conflict.now.node},
          .written = conflict.now.time};
}

Inquiry inquiry_into(const NodeExit& crash, const Surroundings& around) {
  // Since its previous exit, or as long as a fault takes to show in a server that keeps running.
  constexpr nanoseconds longest = std::chrono::seconds(10);
  TimeInQuestion time{.from = std::max(crash.time - longest, nanoseconds(0)), .to = crash.time};
  for (const NodeExit& other : around.exits) {
    if (other.node == crash.node && other.time < crash.time) time.from = std::max(time.from, other.time);
  }
  return {.time = time, .nodes = {crash.node}, .written = time.to};
}

}  // namespace ordeal::harness
