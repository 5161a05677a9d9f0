// A script is everything that one run does: a cluster, an optional background load, and steps. Plans and scenarios both
// compile to it, and one executor runs it. Plain values; any thread.
//
//   a plan       the load, one Inject with a time or a trigger per scheduled fault, and an Await for the duration
//   a scenario   its steps, as docs/reference/scenario.md describes them
//
// Steps refer to nodes as n1, n2, ..., or by a name that an earlier step has bound ("L" by `await: {leader: L}`). In
// links, `clients` stands for the source of all client requests.

#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "checker/event.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/script/condition.h"
#include "harness/spec/script/operations.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness::script {

using Duration = std::chrono::nanoseconds;
using Names = std::vector<std::string>;

// Faults

struct Links {
  Names from{}, to{};
  bool both_ways = false;
  bool operator==(const Links&) const = default;
};

// Injects any kind of fault. With `at` or `when`, the step only schedules the fault, and the script continues.
// Consecutive steps with equal `at` and `when` take effect at the same instant.
struct Inject {
  nemesis::Fault fault;
  std::string name{};  // for Heal and FaultInjected; may be empty
  // At most one of these three is set. If none is, the fault's own settings choose the targets at injection, by `seed`.
  Names nodes{};
  std::optional<Links> links{};       // for partitions and packet faults
  std::optional<nemesis::Aim> aim{};  // as recorded in a run that is replayed
  std::uint64_t seed = 0;

  std::optional<Duration> at{};            // since the first step
  std::optional<nemesis::Trigger> when{};  // awaited from `at`, or else from this step
  // The fault heals by itself after this time. The step waits for that, unless the fault is named or scheduled.
  std::optional<Duration> duration{};
  std::string during{};   // the activity that the fault interrupts; only recorded
  bool is_stall = false;  // the fault is a pause of only what has reached the point in `when`

  bool is_scheduled() const { return at || when; }
  bool operator==(const Inject&) const = default;
};

struct Heal {
  enum class Kind : std::uint8_t {
    faults,  // heals the faults with these names; without names, every fault that has one
    start,   // heals the kills and stops of these nodes
    resume   // heals the pauses of these nodes
  };
  Kind kind = Kind::faults;
  Names names{};
  bool operator==(const Heal&) const = default;
};

// Waiting

// A node outside `except` is the leader. Binds it, and the other nodes outside `except` in numerical order.
struct Leader {
  std::string name;
  Names except{};
  Names followers{};
  // Only a leader of a later term than any seen so far counts. Until there is one, the name is bound to some node
  // outside `except`, so that an exploratory script can continue.
  bool newly_elected = false;
  bool operator==(const Leader&) const = default;
};
struct Conditions {
  std::vector<Condition> all;
  bool operator==(const Conditions&) const = default;
};
struct LogLine {  // in the node's output since its last start
  std::string node, text;
  bool is_activity = false;  // `text` is its name in the target file
  bool operator==(const LogLine&) const = default;
};
struct SameMembers {
  Names nodes;
  bool operator==(const SameMembers&) const = default;
};
// How far replication has come, in terms that hold for every target.
struct Progress {
  enum class Kind : std::uint8_t {
    logged,     // the request is in the logs of the nodes
    committed,  // the nodes know that the request is committed
    applied,    // the nodes have applied the request
    caught_up   // the nodes have applied everything that another node has
  };
  Kind kind = Kind::logged;
  std::string subject;  // the name of a Send; for caught_up, a node
  Names nodes;
  bool operator==(const Progress&) const = default;
};
struct FaultInjected {  // a scheduled fault has been injected
  std::string name;
  bool operator==(const FaultInjected&) const = default;
};
struct Elapsed {  // since this step began
  Duration duration{0};
  int election_timeouts = 0;  // of the target; compile() converts them to `duration`
  bool operator==(const Elapsed&) const = default;
};
// Each client of the load at a healthy voter is served again, and each watch receives a new change.
struct ClientsContinue {
  bool operator==(const ClientsContinue&) const = default;
};

struct Await {
  // A Trigger brings its own timeout, and its events count from this step.
  std::variant<Leader, Conditions, LogLine, SameMembers, Progress, FaultInjected, Elapsed, nemesis::Trigger,
               ClientsContinue>
      what;
  std::optional<Duration> within{};  // nullopt: a default that suits the target's timing
  bool may_not_happen = false;       // a timeout raises no suspicion that the cluster is unavailable
  bool operator==(const Await&) const = default;
};

// Requests

struct Call {
  std::string client = "client";  // keeps its connections, and has one request in flight at a time
  std::string at;
  std::string f;  // read, write, cas or increment
  std::string key = "x";
  checker::Value value{};
  Names read_modes{"linearizable"};  // in order of preference; the executor uses the first
  Names retry_at{};                  // for an increment
  Duration timeout = std::chrono::seconds(2);
  std::uint64_t bytes = 0;  // a written number is padded with zeros to this length
  bool recorded = true;     // false: the history's model does not cover this call
  bool operator==(const Call&) const = default;
};

// What the script expects of a response. Only the checkers decide whether a value is a violation.
struct Expectation {
  // What any other outcome means.
  enum class Kind : std::uint8_t {
    expect,  // the script has missed its state, and continues
    needs,   // the script has missed a state on which later steps build, and ends
    assert_  // an invariant is violated
  };
  std::vector<checker::EventType> types{checker::EventType::ok};  // the accepted outcomes
  std::vector<checker::Value> sees{};  // the accepted results of a successful read or increment; empty: any
  Kind kind = Kind::expect;
  bool operator==(const Expectation&) const = default;
};

struct Invoke {  // sends the call and waits for the response
  Call call;
  Expectation expectation{};
  bool operator==(const Invoke&) const = default;
};
struct Send {
  std::string name;
  Call call;
  std::optional<nemesis::Trigger> when{};  // delays the request until the event or its timeout; the script continues
  bool operator==(const Send&) const = default;
};
struct Receive {  // waits for the response to a Send
  std::string name;
  Expectation expectation{};
  bool operator==(const Receive&) const = default;
};

// Many register operations, of which any outcome is accepted. Operation i goes to the key with the number
// first_key + i % keys, and no two writes of a run have the same value.
struct Bulk {
  enum class Kind : std::uint8_t { write, erase, read };
  Kind kind = Kind::write;
  std::string at{};
  std::uint64_t count = 1, keys = 1, first_key = 0;
  std::uint64_t bytes = 0;        // as in Call
  std::uint64_t concurrency = 1;  // requests in flight, each from a client of its own
  bool sessions = false;          // every request opens a session of its own, where the client has sessions
  Duration timeout = std::chrono::seconds(2);  // of one request
  Duration within = std::chrono::seconds(10);  // no request starts later
  bool waits = true;                           // false: the script continues meanwhile
  std::string forces{};  // one of the sized_activities, for which compile() raises the count and the size
  bool operator==(const Bulk&) const = default;
};

// The call that the operations of the step repeat, with other keys and values.
inline Call typical_call(const Bulk& bulk) {
  const bool writes = bulk.kind == Bulk::Kind::write;
  return {.at = bulk.at,
          .f = bulk.kind == Bulk::Kind::read ? "read" : "write",
          .value = writes ? checker::Value(std::int64_t{1}) : checker::Value(),
          .timeout = bulk.timeout,
          .bytes = writes ? bulk.bytes : 0};
}

// How an administrative request should end. For `done` it is retried; otherwise it is sent once.
enum class Expect : std::uint8_t { done, failed, any };

struct ChangeMember {
  enum class Kind : std::uint8_t { add, promote, remove };
  Kind kind = Kind::add;
  std::string node, at;
  Expect expect = Expect::done;
  std::optional<Duration> within{};  // nullopt: as for Await
  bool operator==(const ChangeMember&) const = default;
};
struct TransferLeadership {
  std::string from, to;
  Expect expect = Expect::done;
  Duration within = std::chrono::seconds(3);  // the request timeout
  bool operator==(const TransferLeadership&) const = default;
};

// Pauses the background load and waits for its open operations, or resumes it.
struct SwitchLoad {
  bool on = true;
  bool operator==(const SwitchLoad&) const = default;
};

// Watches the disk use, memory, descriptors and threads of the nodes for unbounded growth.
struct Resources {
  enum class Kind : std::uint8_t {
    sample,         // records them; once per cycle of faults
    end_if_stable,  // ends the script if nothing grows in the samples so far
    check           // gives the nodes idle time to release what has grown; what remains is a finding
  };
  Kind kind = Kind::sample;
  bool operator==(const Resources&) const = default;
};

// Variables and assertions

struct Let {
  std::string name;
  Expression value;
  bool only_reports = false;  // `report`: records the value, binds nothing, and cannot fail
  bool operator==(const Let&) const = default;
};
struct Assert {
  std::vector<Condition> conditions;
  bool is_assumption = false;  // `assume`: a state that the script aims for. `assert`: an invariant
  bool operator==(const Assert&) const = default;
};

// Audits the nodes with linearizable reads, and expects the members of the last baseline.
struct CompareState {
  Names nodes;
  bool is_baseline = false;  // `save-state`
  bool operator==(const CompareState&) const = default;
};

using Action = std::variant<Inject, Heal, Await, Invoke, Send, Receive, Bulk, ChangeMember, TransferLeadership,
                            MoveMember, Backup, Rebuild, SwitchLoad, CompareState, Resources, Let, Assert>;

struct Step {
  Action action;
  // Where a scenario file has this step. A step without a line is not recorded in the history.
  int line = 0;
  std::string text{};
  bool operator==(const Step& other) const { return action == other.action; }
};

struct Script {
  // The name, seed, cluster, knobs, workload, client settings and checks; the run directory stores them as plan.yaml.
  // The executor reads neither `nemesis` nor `duration`, which become steps.
  Plan settings;
  std::string description{};
  bool has_load = false;  // clients run the workload in the background, from before the first step
  Names arguments{};      // appended to the target's command
  Names join_arguments{};
  std::optional<Duration> election_timeout{};  // if `arguments` change the target's

  bool exploratory = false;  // a missed state does not end the script
  bool strict = true;        // false: no step can fail, and only the checks decide
  std::vector<Step> steps{};

  bool is_search() const { return exploratory || !strict; }  // as opposed to a directed test
  bool operator==(const Script&) const = default;
};

// The call that a step sends; nullptr: none.
template <typename SomeStep>
auto call_in(SomeStep& step) -> decltype(&std::get<Invoke>(step.action).call) {
  if (auto* invoke = std::get_if<Invoke>(&step.action)) return &invoke->call;
  auto* send = std::get_if<Send>(&step.action);
  return send == nullptr ? nullptr : &send->call;
}

template <typename Kind>
bool has_step(const Script& script) {
  return std::ranges::any_of(script.steps, [](const Step& step) { return std::holds_alternative<Kind>(step.action); });
}

// What a step waits for, if that is a `What`; otherwise nullptr.
template <typename What>
const What* awaited(const Step& step) {
  const auto* await = std::get_if<Await>(&step.action);
  return await == nullptr ? nullptr : std::get_if<What>(&await->what);
}

// The events that a step waits for, in the foreground or not; nullptr: none.
inline const nemesis::Trigger* trigger_in(const Step& step) {
  if (const auto* inject = std::get_if<Inject>(&step.action); inject != nullptr && inject->when) return &*inject->when;
  const auto* send = std::get_if<Send>(&step.action);
  return send != nullptr && send->when ? &*send->when : awaited<nemesis::Trigger>(step);
}

}  // namespace ordeal::harness::script
