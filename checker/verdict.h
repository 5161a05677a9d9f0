// What a check found. Plain values; any thread.

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checker/event.h"

namespace ordeal::checker {

// Sorted by rank: the verdict of several checks together is the largest one.
enum class Verdict : std::uint8_t {
  valid,          // everything that was asked was decided, and it holds
  not_exercised,  // valid, but it would prove nothing: too few operations, or no fault with effect
  unknown,        // a bound of time or memory was reached
  unavailable,    // no violation, but no progress when there should have been
  invalid,        // a safety violation, with a witness
};

inline constexpr Verdict worse(Verdict a, Verdict b) {
  return a < b ? b : a;
}
std::string to_string(Verdict verdict);  // "valid", "not-exercised", "unknown", "unavailable", "invalid"

// A time on the clock of a history, with both ends. By default it is all of the history.
struct Interval {
  std::chrono::nanoseconds from{0}, to = std::chrono::nanoseconds::max();
  bool contains(std::chrono::nanoseconds time) const { return from <= time && time <= to; }
};

// What the witness of a linearizability violation shows, if it has a common name.
enum class WitnessAnomaly : std::uint8_t {
  unnamed,
  stale_read,
  lost_write,  // only later events tell it from a stale read, so the search for an order never names it
  dirty_read,
  lost_update,
  unexpected_value,
  double_acquire
};

// A state that was still possible just before the history became impossible, in words.
struct LastState {
  std::string state;    // "the register could be 2"
  std::string pending;  // "process 7's write of 4 may still take effect"; empty: there is none
  std::string why_not;  // "in that state, a read cannot return 0"
  bool operator==(const LastState&) const = default;
};

// Two values of which each had to be there before the other: "1 and 2". At most four operations prove it.
struct Contradiction {
  std::string one, other;                 // the values
  std::vector<std::uint64_t> operations;  // Event::index of the calls of the operations that prove it
  std::string sentence;
  bool operator==(const Contradiction&) const = default;
};

// The evidence of a linearizability violation: everything that a person needs to believe it.
struct Witness {
  std::optional<std::string> key = {};  // the object that misbehaved
  Event call = {};                      // the operation that cannot be linearized ...
  Event completion = {};                // ... and its return, where the history became impossible
  // At most 5 sentences: each names a state that was still possible just before that return, and why the operation
  // could not follow.
  std::vector<std::string> last_states = {};
  History operations = {};       // the few events that matter, calls and returns, in the order of the history
  std::string explanation = {};  // a paragraph for a person who has never seen this run

  std::vector<LastState> states = {};  // last_states in parts
  // How many operations were called in the shortest impossible prefix, which ends with `completion`.
  std::uint64_t prefix_operations = 0;
  // How many contradict each other; if these are many, `operations` holds only the last ones.
  std::uint64_t operations_in_all = 0;
  std::string begins = {};  // where they begin if not with the initial state: "the lock held, as ... shows"
  // Event::index of the calls of all operations but the impossible one, in an order that would be right; empty:
  // unknown.
  std::vector<std::uint64_t> order = {};
  std::optional<Contradiction> blocks = {};  // if two values contradict each other
  // Of transactions: Event::index of the calls of those that the explanation names T1, T2, ...; and if the first of
  // them form a cycle, for each of these why it must come before the next, and the last before T1.
  std::vector<std::uint64_t> transactions = {};
  std::vector<std::string> cycle = {};
  // Whether algorithms that share nothing with the engines agree; nullopt: they could not tell.
  std::optional<bool> confirmed = {};
  // The parts from which name_violation() composes `explanation`. They are not stored.
  WitnessAnomaly anomaly = WitnessAnomaly::unnamed;
  std::string account = {};
};

// The result of one check.
struct Finding {
  std::string check;  // "linearizable", "liveness", "log-alarms", ...
  Verdict verdict = Verdict::valid;
  std::string summary = {};                   // one sentence
  std::vector<std::string> details = {};      // further sentences; may be empty
  std::optional<Witness> witness = {};        // for invalid, if the check can give one
  bool skipped = false;                       // nothing was examined, and `summary` is the reason
  std::vector<std::string> not_checked = {};  // what the check left out and why, one sentence each
};

inline Finding skipped_finding(std::string check, std::string reason) {
  return {.check = std::move(check), .summary = std::move(reason), .skipped = true};
}

}  // namespace ordeal::checker
