// Interfaces of checks that take the events of a history one by one and keep only what they need of them.  Pure; one
// thread at a time.

#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checker/event.h"
#include "checker/verdict.h"

namespace ordeal::checker {

struct LinearizableOptions;

// One of the violations that a check has found.
struct NamedViolation {
  std::string anomaly;  // in words that do not depend on values and nodes: "two leaders"
  std::string sentence{};
  std::optional<Interval> interval{};  // nullopt: the check does not keep times
};
using NamedViolations = std::vector<NamedViolation>;

inline void add_if_new(NamedViolations& violations, NamedViolation violation) {
  if (std::ranges::count(violations, violation.anomaly, &NamedViolation::anomaly) == 0)
    violations.push_back(std::move(violation));
}

class EventCheck {
 public:
  static constexpr std::size_t most_details = 20;  // further violations that a finding names

  virtual ~EventCheck() = default;

  // Called in the order of the history. Ignores events that do not concern it. An exception spoils only its verdict.
  virtual void observe(const Event& event) = 0;

  // The first violation that the events so far prove, whatever follows, in one sentence. nullopt: none so far, or one
  // that only finding() can detect.
  virtual const std::optional<std::string>& violation() const {
    static const std::optional<std::string> none;
    return none;
  }

  // The first violation that only a judgement of all events so far shows, whatever follows. It costs as much as
  // finding(), so callers ask only now and then.
  virtual std::optional<std::string> look_back() { return violation(); }

  // The verdict about all events so far. `history` supplies the events of a witness and must hold at least those. If it
  // is empty, the witness has only the key and the indices of the events that are needed.
  virtual Finding finding(const History& history) const = 0;

  // At least one violation of each anomaly, so that a known one hides no other. The first is that of finding(). Empty:
  // there is none, or the check knows only one anomaly.
  virtual NamedViolations anomalies() const { return {}; }
};

// A check that judges objects by what clients did to them. It needs to know nothing else about the history.
class ObjectCheck : public EventCheck {
 public:
  // Tells what every object holds when the history begins. Only before the first event, and only if it is known. Throws
  // std::invalid_argument when no such object can hold that.
  virtual void begin_with(const Value& initial) = 0;

  // For checks that search in finding(): tells them their limits of time and memory, and when they are interrupted.
  virtual void keep_to(const LinearizableOptions& /*limits*/) {}

  // A faster way in for checks of transactions, without making events of these. nullptr: the check needs events.
  virtual class TransactionEvents* transactions() { return nullptr; }

  virtual std::size_t bytes() const = 0;  // that it holds, approximately

  // How many objects there are, if the keys of the events do not tell.
  virtual std::optional<std::size_t> objects() const { return std::nullopt; }

  // What the objects held at the start, as the history shows it: "nothing", "0", "[1, 2], which was read at event 3".
  virtual std::string initially() const = 0;
};

}  // namespace ordeal::checker
