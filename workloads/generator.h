// Generates what clients do, one operation after the other. Pure; one thread at a time (that of the client loop).
//
// A generator is asked for the next operation of a process, and told about every return, so that a CAS can expect a
// value that was read recently. It never waits: the harness decides when and how fast it asks.

#pragma once

#include <chrono>
#include <string>
#include <variant>
#include <vector>

#include "checker/event.h"

namespace ordeal::workloads {

// How an operation, or one of its requests, ended, as the history records it.
struct Outcome {
  checker::EventType type = checker::EventType::info;  // ok, fail or info
  checker::Value value;  // for an ok read what was seen; otherwise the operation's argument
  std::string error;     // empty for ok
  // What the target replied, if no correct system could have; `error` then names the kind. Empty: nothing of the sort.
  std::string impossible{};
  std::int64_t revision = 0;  // at which the key of a local read was last modified; 0: unknown
  bool operator==(const Outcome&) const = default;
};

// Clients send requests to a target: a read, write or cas of one key, an increment, a transaction, or a cas-all, which
// sets several keys if each holds the expected value: [["3",40,41],["4",null,1]]. Any other operation is built from
// requests. Its workload decides after each answer what comes next: another request, or the end.
//
//   add 41 to set 3:   {}           -> write 41 to the key 3.41
//                      {ok}         -> the end: ok
//
// Once a request may have changed something, the operation must end. For if the time is over, the harness stops before
// the next request and records that nothing happened.
struct Operation;
using Step = std::variant<Operation, Outcome>;
using Steps = Step (*)(const Operation& operation, const std::vector<Outcome>& answers);

// What a client will do next:
//
//   register   read nil · write 41 · cas [40, 41]
//   set        add 41 · read {"from":1,"to":50}, which returns the list of those elements that are in the set
//   counter    increment {"delta":1,"session":"7-3","serial":2}; with "again":0 the client repeats it after so many
//              milliseconds, though it was answered · read nil
//   queue      enqueue 12 · dequeue nil, which returns the value or nil · drain nil, which returns the list of all
//   lock       acquire nil, which returns a fencing token · release 7 · read nil, which returns the last token
//   lease      grant {"ttl":2}, which returns {"lease":7,"ttl":2} · renew {"lease":7} · revoke {"lease":7} · read nil
//   bank       transfer {"from":0,"to":1,"amount":5} · read {"accounts":8}, which returns a map of all balances
//   watch      change {"3":17,"4":nil}, which returns its revision · watch {"from":812}, which returns the changes
//   txn        txn [["r","3",nil],["w","4",17]], without a key: all accesses at once; the answer has what was read
struct Operation {
  std::string f;
  std::string key;
  checker::Value value;
  Steps steps = nullptr;  // nullptr: the operation is a single request
  // An adapter that supports the operation natively gets it as one request, under this name. nullptr: under `f`.
  const char* adapter_f = nullptr;
  // A final read of a key that must expire is repeated until the key is gone, for at most this long.
  std::chrono::nanoseconds expires_within{0};

  std::string adapter_name() const { return adapter_f != nullptr ? adapter_f : f; }
};

class Generator {
 public:
  virtual ~Generator() = default;
  virtual Operation next(checker::Process process) = 0;
  // Must be told every ok, fail and info in the order of the history.
  virtual void returned(const checker::Event& /*completion*/) {}
  // Keys that have had their last operation since the previous call, and will never be drawn again. An operation on
  // them may still be open. Most workloads retire none, since they read old keys again, or their check does not judge
  // keys separately.
  virtual std::vector<std::string> take_retired_keys() { return {}; }
  // For workloads with streams of changes: directs the next operations so that each stream soon passes a new change.
  virtual void begin_catch_up() {}
  virtual int streams_behind() const { return 0; }  // that change
  // The reads after everything was healed. They read all that the checks need.
  virtual std::vector<Operation> final_reads() const = 0;
  // A cheap read that tells whether a node serves.
  virtual Operation probe() const = 0;
};

}  // namespace ordeal::workloads
