// A scenario: a directed test of a cluster, step by step. Plain values; any thread. docs/reference/scenario.md
// describes the steps in the form in which people write them.
//
// Steps refer to nodes by names that earlier steps have bound ("L" by `await: {leader: L}`), by n1, n2, ..., or, for
// dropped packets, as `clients`, which is the harness with all its clients.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "checker/event.h"
#include "harness/config/condition.h"
#include "harness/config/target.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {

using Names = std::vector<std::string>;

// Waits until a node outside of `except` leads, and binds its name. The other nodes outside of `except` are bound to
// `followers`, in the order of their numbers.
struct AwaitLeader {
  std::string leader;
  Names except{};
  Names followers{};
  // Only a leader of a term that is later than all seen so far counts. Until there is one, the name is bound to some
  // node outside of `except`, so that a scenario which explores can go on without.
  bool newly_elected = false;
};
struct AwaitConditions {
  std::vector<Condition> conditions;
};
struct AwaitLine {  // in the node's output since it was last started
  std::string node, line;
};
struct AwaitSameMembers {  // until these nodes agree on who belongs to the cluster
  Names nodes;
};
struct Await {
  std::variant<AwaitLeader, AwaitConditions, AwaitLine, AwaitSameMembers> what;
  std::optional<std::chrono::nanoseconds> within{};  // nullopt: a default that suits the target's timing
  bool is_a_stage = false;                           // which a correct system need not come to
};

struct Assert {
  std::vector<Condition> conditions;
  bool is_assumption = false;  // `assume`: a state that the scenario aims for. `assert`: an invariant
};
struct Note {  // remembers a number
  std::string name;
  Expression value;
};
struct Report {  // only for information; it cannot fail
  std::string name;
  Expression value;
};

// One operation of a client.
struct Call {
  std::string by;  // the name of the client, which keeps its connection
  std::string at;
  std::string f;  // read, write, cas, increment
  std::string key = "x";
  checker::Value value{};
  std::string read_mode = "linearizable";
  std::vector<std::string> other_read_modes{};  // where clients do not know read_mode: the first of these that they do
  Names retry_at{};                             // only for an increment, which may be repeated
  std::chrono::nanoseconds timeout = std::chrono::seconds(2);
  std::uint64_t bytes = 0;  // written numbers are padded with zeros to this length; 0: they are not
  bool recorded = true;     // false: it stays out of the history, because the history's model does not cover it
};
// What the scenario expects of a response. The checkers decide whether a value is a violation.
struct Expectation {
  // What another outcome means, by the key that names the types.
  enum class Kind : std::uint8_t {
    expect,  // the scenario has missed its state, and goes on
    needs,   // the scenario has missed a state on which later steps build, and ends
    assert_  // an invariant is violated
  };
  std::vector<checker::EventType> types{checker::EventType::ok};  // any of these outcomes is accepted
  std::vector<checker::Value> sees{};  // accepted results of an ok read or increment; empty: any
  Kind kind = Kind::expect;
};
struct Invoke {  // sends the call and waits for its return
  Call call;
  Expectation expectation;
};
struct Send {  // sends the call without waiting
  std::string as;
  Call call;
};
struct Answer {  // waits for the return of a call that was sent
  std::string to;
  Expectation expectation;
};

struct Drop {  // packets from `from` do not reach `to`; `both`: nor the reverse
  std::string as;
  Names from, to;
  bool both = false;
};
struct Delay {  // packets from `from` reach `to` later
  std::string as;
  Names from, to;
  std::chrono::nanoseconds by{0};
  bool overtaken = false;  // only what one connection carries is late, and the sender's next connection is not
};
struct Inject {  // a fault of power, disks or clocks, on all `nodes` at once
  std::string as;
  nemesis::Fault fault;
  Names nodes;
};
struct Heal {  // ends drops, delays and injected faults; empty: all of them
  Names names;
};

enum class ProcessAction : std::uint8_t { kill, stop, start, pause, resume };
struct Act {
  ProcessAction action;
  Names nodes;
  std::optional<std::chrono::nanoseconds> lasting{};  // for a pause that ends by itself
};
// A change of the members. For `done` the request is repeated until the target has done it. The others stand for a
// single request: it must be refused, must not be answered in time, or may have any outcome.
enum class Change : std::uint8_t { add, promote, remove };
enum class ChangeReply : std::uint8_t { done, refused, unanswered, any };
struct Member {
  Change change;
  std::string node, ask;
  ChangeReply expect = ChangeReply::done;
  std::optional<std::chrono::nanoseconds> within{};  // nullopt: as for Await
};
struct TransferTo {
  std::string from, to;
  // failed: the successor cannot take over, and the answer must not say that it has. any: the outcome does not matter.
  enum class End : std::uint8_t { done, failed, any } end = End::done;
  std::chrono::nanoseconds within = std::chrono::seconds(3);  // after this time it counts as unanswered
};

struct Step {
  int line = 0;
  std::string text;       // as written in the file
  std::string only_on{};  // the step is only for this target; empty: for all
  std::string but_on{};   // the step is for all targets except this one
  std::variant<Await, Assert, Note, Report, Invoke, Send, Answer, Drop, Delay, Inject, Heal, Act, Member, TransferTo>
      what;
};

// The operation that a step asks for; nullptr: none.
template <typename SomeStep>
auto call_in(SomeStep& step) -> decltype(&std::get<Invoke>(step.what).call) {
  if (auto* invoke = std::get_if<Invoke>(&step.what)) return &invoke->call;
  auto* send = std::get_if<Send>(&step.what);
  return send == nullptr ? nullptr : &send->call;
}

enum class ScenarioWorkload : std::uint8_t { register_, counter };

struct Scenario {
  std::string name;     // the name of its file
  std::string teaches;  // in one line, what one learns from it
  int nodes = 3;
  int spares = 0;  // additional nodes, which start when they are added as members
  ScenarioWorkload workload = ScenarioWorkload::register_;
  bool explores = false;  // it just explores, so a fault without effect does not end it
  bool demands = true;    // false: no step can fail, and only the history is judged
  // By target: arguments that are added to its command. An entry `others` allows all other targets, without changes.
  std::map<std::string, std::vector<std::string>> arguments{};
  std::map<std::string, std::string> knobs{};                 // the chosen value of each of the target's knobs
  std::map<std::string, std::vector<std::string>> joining{};  // by target: arguments for nodes that join
  std::vector<std::string> mutants{};                         // planted bugs of raftd with which the scenario must fail
  std::vector<Step> steps;                                    // with all repetitions written out
  // For targets that lack something for `steps`: other steps, which need no arguments, and only read and write
  // registers.
  std::vector<Step> otherwise{};
  std::map<std::string, std::string> knobs_otherwise{};

  bool searches() const { return explores || !demands; }  // it is no directed test
};

// Throws ConfigError (file:line:column: ...) for anything invalid, and for names that no step has bound.
Scenario parse_scenario(std::string_view yaml, const std::string& file);

inline constexpr const char* other_targets = "others";

// The scenario as this target can play it: only the steps that are meant for it, with reads in a mode that its clients
// know, and with no expectation of a read that is stricter than the target's consistency model. Where stages can only
// be seen on the wire, the names of keys begin with marked_keys (harness/scenario/stage.h).
Scenario for_target(Scenario scenario, const Target& target);

// Whether its clients can pad the numbers that they write (Call::bytes).
bool writes_long_numbers(const ClientSpec& client);

// Whether the scenario waits for stages that this target does not tell, so that they must be seen on the wire.
bool watches_wire(const Scenario& scenario, const Target& target);

// Why the scenario cannot be played on this target; empty: it can. Steps that only check or report what the target does
// not tell are no reason; they are skipped, with a message.
std::vector<std::string> why_not_playable(const Scenario& scenario, const Target& target);
// What the machine must offer for its faults. Delaying packets is not included, since only the step itself needs it.
std::set<nemesis::Mechanism> mechanisms_for(const Scenario& scenario);
// Why this step is skipped on this target; empty: it is not skipped.
std::string why_skipped(const Step& step, const Target& target);

}  // namespace ordeal::harness
