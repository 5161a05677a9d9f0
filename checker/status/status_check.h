// Compares what the nodes report about themselves with each other, and with what they reported before. Pure; one thread
// at a time.
//
// The harness asks every node for its status over and over, one question to a node at a time. It records each answer as
// an event of the nemesis with f "status" and the value
//
//   {"node":"n2","life":1,"server":2,"role":"leader","term":7,"commit":210,"applied":209,"hash":"91ab...",
//    "log_end":214}
//
// `life` counts how often the node's process had ended before. Missing fields are not checked. A status with term 0 is
// ignored: the node has not loaded its state yet, or has never been part of a cluster. After the nemesis has emptied a
// node's data directory, the node is not bound by its past; an event with f "emptied" and the value {"node":"n2"}
// between two lives says so. (Older histories show it by another `server`, or by the evidence of a fault
// "corrupt-file".)
//
// Each rule must hold for every correct Raft implementation (a target can declare more: optional_invariants.h):
//
//   leader   at most one node reports that it leads in a term
//   applied  the applied index never falls within one life
//   commit   the commit index never falls within one life, except on a follower that keeps the entries and their
//            effect: figure 2 of the Raft paper lets a delayed AppendEntries lower the index
//   state    equal applied indexes have equal state hashes, across all nodes, lives and times
//   log      a follower that has committed an entry of its leader's term has no entry that this leader lacks
//   term     never falls, except that a restart may forget a term that was perhaps not durable yet
//
// A node need not read the fields of a status atomically. The harness therefore records a claim to lead only when two
// consecutive responses make it, and the log rule drops a follower's status that its next one contradicts. Only the
// applied index and the hash must be read together; a target declares that by reporting a hash.
//
// A leader's log reaches at least to the largest index in its status, because `log_end` may stay behind an installed
// snapshot. An entry is known to be of the leader's term if it is beyond where the log reached when the leader first
// reported that it leads.
//
// A status may lag by any time, so the order of two responses does not order their contents. The log rule therefore
// needs a status of the leader that is provably later than the follower's. It has changed since the follower responded,
// which rules out a cache. It also has a higher commit index, which the follower's last entries would have carried:
//
//   follower: commit 7, log 9     leader: commit 7, log 7     the leader's status may be old
//                                 leader: commit 8, log 8     the leader never sent entry 9
//
// A node may report a new term before the term is on its disk, and be killed in between. So a term must survive a
// restart only if the node led in it (its own vote was durable then), or if the node reported it twice, with newly
// applied entries and two seconds without a fault on that node in between.

#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "checker/event_check.h"

namespace ordeal::checker {

inline constexpr const char* status_observation = "status";  // the f of these events
inline constexpr const char* folder_emptied = "emptied";
// After a restore or a forced recovery, no node is bound by what any node reported before.
inline constexpr const char* cluster_rebuilt = "rebuilt";

// Whether this status event comes from a node that has not loaded its state yet. Such an event says nothing about it.
bool is_still_loading(const Event& status);

// The two answers that break a rule.
struct StatusConflict {
  enum class Kind : std::uint8_t {
    two_leaders,     // in one term
    states_differ,   // after the same entries
    stale_entries,   // behind one of the present leader
    fell,            // an index or the term, while the node ran
    term_forgotten,  // over a restart
  };
  struct Answer {
    std::string node;
    std::chrono::nanoseconds time{0};
    std::int64_t term = 0;  // 0: not told
  };

  Kind kind = Kind::fell;
  Answer before = {}, now = {};       // may be of the same node
  std::chrono::nanoseconds since{0};  // until then, all that was told can still have been right
};

class StatusCheck final : public EventCheck {
 public:
  StatusCheck();
  ~StatusCheck() override;
  StatusCheck(const StatusCheck&) = delete;
  StatusCheck& operator=(const StatusCheck&) = delete;

  void observe(const Event& event) override;  // ignores the clients' events
  const std::optional<std::string>& violation() const override;
  Finding finding(const History& history) const override;  // not_exercised: there was no answer at all
  NamedViolations anomalies() const override;
  std::optional<StatusConflict> conflict() const;  // the first one, unless it breaks an optional invariant

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::checker
