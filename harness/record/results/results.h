// What a run was and what was found: the contents of results.json, and all that the reports are made of besides the
// history. Plain values; any thread.
//
// To store a new member in results.json, list it in results_fields.h.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checker/event.h"
#include "checker/verdict.h"
#include "harness/record/results/run_failure.h"
#include "os/exit_status.h"

namespace ordeal::harness {

struct OutcomeCounts {
  std::uint64_t ok = 0, fail = 0, info = 0;
  bool operator==(const OutcomeCounts&) const = default;
  std::uint64_t total() const { return ok + fail + info; }
};

inline OutcomeCounts operator+(const OutcomeCounts& a, const OutcomeCounts& b) {
  return {.ok = a.ok + b.ok, .fail = a.fail + b.fail, .info = a.info + b.info};
}

struct FaultCounts {
  std::uint64_t injected = 0;
  std::uint64_t with_effect = 0;
  bool operator==(const FaultCounts&) const = default;
  void count(bool effect) {
    ++injected;
    if (effect) ++with_effect;
  }
};

struct Latencies {  // of the operations that returned ok
  std::chrono::nanoseconds p50{0}, p99{0}, max{0};
  bool operator==(const Latencies&) const = default;
};

struct NodeExit {
  std::string node;
  std::chrono::nanoseconds time{0};
  bool expected = true;  // the nemesis did it
  os::ExitStatus status;
  std::vector<std::string> last_lines;  // of its output, with an unexpected exit
  // The entry of the target's `exit-messages` that it logged. Only the verdict checks the condition of that entry.
  std::string declared_message{};
  // It was unexpected, but no crash, and the node had started after a request to remove it that got no response.
  bool may_be_removed = false;
  bool was_overdue = false;  // ordeal killed it, because it had exceeded the target's `stops-within`
  bool operator==(const NodeExit&) const = default;
};

// A violation that a check saw while the run still went on.
struct SeenViolation {
  std::chrono::nanoseconds time{0};  // when the check saw it
  std::string check;                 // "linearizable"
  std::string summary;
  bool ended_load = true;  // false: the run was to keep going
  bool operator==(const SeenViolation&) const = default;
};

// Copies of what a node held when all nodes were stopped at a violation.
struct FrozenNode {
  std::string node;
  std::string folder;  // within the run folder: "nodes/n1/frozen"
  std::uint64_t files = 0, bytes = 0;
  std::string status;                // where its status.json comes from: "fetched just before the node was paused"
  std::vector<std::string> skipped;  // what was not copied, and why
  bool operator==(const FrozenNode&) const = default;
};

// The program that was tested.
struct Build {
  std::string version = {};  // as the program prints it; empty: the target's file does not say how to ask it
  std::string sha256 = {};   // of its code (cluster/builds/build_files.h); empty: not known
  std::string program = {};  // its file
  bool operator==(const Build&) const = default;
};

// One of the situations in which consensus is hard to get right (checker/coverage/situations.h), under load.
struct CoveragePoint {
  std::string name;     // "election-under-load"
  std::string meaning;  // "a leader was elected while clients wrote"
  std::uint64_t times = 0;
  std::map<std::string, std::uint64_t> under{};  // by the kind of fault that was active: "partition"; "no fault"
  std::string why_never{};                       // empty: it came up
  bool visible = true;                           // false: what the target tells does not show it
  bool operator==(const CoveragePoint&) const = default;
};

// How thorough the run was.
struct RunCoverage {
  std::uint64_t a_minute = 0;               // situations of all kinds
  std::vector<CoveragePoint> situations{};  // empty: of a scenario, or of results that an older version wrote
  bool operator==(const RunCoverage&) const = default;
};

// A part of a node's Raft log at one moment.
struct RaftLogRow {
  std::string node{};
  std::string note{};  // "after line 12"; empty: the broken rule cites no event of the node
  std::chrono::nanoseconds time{0};
  std::uint64_t last_index = 0, committed = 0;
  std::vector<std::uint64_t> terms{};  // from BrokenRule::first_index on; 0: missing or unknown
};

// The first rule of Raft that the nodes' events show to be broken.
struct BrokenRule {
  std::string rule{}, statement{};
  std::chrono::nanoseconds time{0};
  std::uint64_t index = 0;  // of the entry in question; 0: none
  std::uint64_t first_index = 0;
  std::vector<RaftLogRow> logs{};
};

// The message that a node logged most often during an outage.
struct RepeatedLogLine {
  std::string node{};
  std::string text{};  // of its last occurrence
  std::uint64_t times = 0;
};

// A time in which the cluster accepted no write, or one node did not catch up.
struct Outage {
  std::string lagging{};  // the node; empty: the whole cluster stalled
  std::chrono::nanoseconds from{0}, to{0};
  std::vector<RepeatedLogLine> logged{};  // the lagging node first, then the most frequent
};

struct Results {
  std::string plan;  // name
  std::string target;
  std::uint64_t seed = 0;
  std::string started;                                    // UTC, ISO 8601
  std::chrono::nanoseconds zero_unix{0};                  // the wall clock at time 0 of the history; 0: not known
  std::chrono::nanoseconds load_began{0}, load_ended{0};  // on the history's clock: load under faults
  std::chrono::nanoseconds ended{0};
  checker::Verdict verdict = checker::Verdict::valid;
  std::vector<checker::Finding> findings;
  std::vector<checker::Finding> other_keys;         // one for each further key that fails
  std::map<std::string, OutcomeCounts> operations;  // by f
  std::map<std::string, std::uint64_t> errors;      // by Event::error
  Latencies latencies;
  std::map<std::string, FaultCounts> faults;        // by to_string(fault): "partition halves", "kill leader"
  std::chrono::nanoseconds longest_stall{0};        // without an ok return while load was on, its edges included
  std::vector<std::string> leader_inferred_from{};  // "redirects", "traffic"; empty: no leader was inferred
  std::vector<NodeExit> exits;
  std::vector<std::string> suspects;  // what happened around the impossible operation (suspects.h)
  std::optional<SeenViolation> seen_online;
  std::vector<FrozenNode> frozen;
  std::string repeat_command;  // the exact command that repeats the run
  std::string folder;          // of the run, where it was judged; empty: it has none
  Build build;
  RunCoverage coverage;
  std::string fingerprint;                 // of the first of `failures`; empty: it did not fail
  std::chrono::nanoseconds overloaded{0};  // of the load: the machine was too slow for the run
  std::uint64_t last_step_line = 0;        // the highest line of the scenario whose step has ended; 0: none, or unknown
  std::string firewall{};                  // as Firewall::name(); empty: none needed, or unknown
  std::optional<BrokenRule> broken_rule{};
  std::map<std::string, std::string> other_fingerprints{};  // of the other failures, with their summaries
  std::vector<std::string> missing{};                       // the faults and guarantees that the machine did not offer
  std::string title{};  // the failure in one sentence (failure_title.h); empty: the decisive finding says it best
  std::optional<Outage> outage{};
  std::vector<RunFailure> failures{};  // the most important first
  // Why the run proves nothing besides its failures, which matters once they are all known. Empty: it does, or has
  // none.
  std::string unverified{};
  bool tested_nothing = false;                    // no write, or no read, has succeeded
  std::vector<std::string> undecided_commands{};  // the test commands that could not start, hung or were killed
};

// Results of versions up to 0.3.0 have only fingerprints, from which this derives `failures`.
void complete_stored(Results& results);

const RunFailure& first_failure(const Results& results);  // with empty names if the run did not fail
// Whether a repetition shows the first failure of the original: it has a failure of the same family, and
// inconsistencies share a failed check. A known failure never stands in for a new one.
bool is_same_failure(const Results& repetition, const Results& original);

// The finding that determines the fingerprint, or else the first of the worst. nullptr: there are no findings.
const checker::Finding* decisive_finding(const Results& results);
OutcomeCounts all_operations(const Results& results);
const checker::Finding* commands_finding(const Results& results);  // nullptr: the run had no test commands
std::vector<NodeExit> unexpected_exits(const Results& results);
std::vector<checker::Finding> worst_first(std::vector<checker::Finding> findings);
std::vector<std::pair<std::string, std::uint64_t>> most_frequent_first(
    const std::map<std::string, std::uint64_t>& counts);
std::string build_text(const Build& build);  // "version 3.4.30, sha256 5e0c..."

}  // namespace ordeal::harness
