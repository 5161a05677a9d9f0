#include "checker/counter/counter_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <stdexcept>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checker/evidence.h"
#include "checker/phrases.h"
#include "checker/whole_number.h"

namespace ordeal::checker {
namespace {

using Key = std::optional<std::string>;

std::string about_counter(const Key& key) {
  return key ? fmt::format("counter {}: ", *key) : "";
}

struct CounterViolation {
  Key key;
  std::string sentence;
  OperationPlace culprit;
  std::vector<OperationPlace> others;
  std::string anomaly;
};

// The value of the counter that an operation returned.
struct Observation {
  OperationPlace place;
  std::int64_t value = 0;
};

struct Step {
  OperationPlace place;
  std::int64_t delta = 1;
};

struct Counter {
  std::int64_t began_with = 0;         // it is part of the three sums and values below
  std::int64_t acknowledged = 0;       // sum of the increments that returned ok
  std::int64_t possible = 0;           // sum of all increments that were called and have not failed
  Observation highest;                 // the largest value that any operation has returned so far
  std::map<std::int64_t, Step> steps;  // the increments that returned ok, by the value they returned
  std::vector<Observation> observations;

  void begin_with(std::int64_t value) {
    began_with = value;
    acknowledged += value;
    possible += value;
    highest.value = value;
  }
  // Calls that are open or ended as info: their delta by the index of the call.
  std::map<std::uint64_t, std::int64_t> unanswered;
};

struct CounterCall {
  std::string f;
  Key key;
  std::int64_t delta = 0;
  std::uint64_t call = 0;
  std::int64_t acknowledged = 0;  // Counter::acknowledged when it was called
  Observation highest;            // Counter::highest when it was called
};

// The value itself if it is a number, or the number in its field `field`.
std::optional<std::int64_t> number_in(const Value& value, const std::string& field) {
  const Value* inner = value.find(field);
  return whole_number(inner == nullptr ? value : *inner);
}

std::string what(const CounterCall& call) {
  return call.f == "read" ? "a read" : "an increment";
}

class CounterCheck final : public ObjectCheck {
 public:
  explicit CounterCheck(CounterBegin begin) {
    if (begin == CounterBegin::zero) initial_ = 0;
  }

  void begin_with(const Value& initial) override {
    const auto* number = initial.get_if<std::int64_t>();
    if (number == nullptr) {
      throw std::invalid_argument(
          fmt::format("the initial value of a counter is {}; it must be an integer", to_string(initial)));
    }
    initial_ = *number;
    initially_ = to_string(initial);
  }

  void observe(const Event& event) override {
    if (event.process == nemesis_process || (event.f != "increment" && event.f != "read")) return;
    if (event.type == EventType::invoke) return called(event);
    const auto found = open_.find(event.process);
    if (found == open_.end() || found->second.f != event.f) return;
    const CounterCall call = std::move(found->second);
    open_.erase(found);
    returned(call, event);
  }

  const std::optional<std::string>& violation() const override { return first_; }
  std::string initially() const override { return initially_; }

  Finding finding(const History& history) const override {
    const std::vector<CounterViolation> all = all_violations();
    Finding finding{.check = "counter", .verdict = Verdict::valid};
    if (all.empty() && increments_ == 0) {
      finding.verdict = Verdict::not_exercised;
      finding.summary = "no increment was acknowledged";
    } else if (all.empty()) {
      finding.summary = fmt::format("every acknowledged increment was applied exactly once: {} and {} on {}",
                                    quantity(increments_, "increment"), quantity(reads_, "read"),
                                    quantity(counters_.size(), "counter"));
    } else {
      finding.verdict = Verdict::invalid;
      finding.summary = all.front().sentence;
      if (all.size() > 1) finding.summary += fmt::format(" (and {} more)", all.size() - 1);
      for (std::size_t at = 1; at < std::min(all.size(), most_details + 1); ++at) {
        finding.details.push_back(all[at].sentence);
      }
      finding.witness = witness(all.front(), history);
    }
    return finding;
  }

  NamedViolations anomalies() const override {
    NamedViolations found;
    for (const CounterViolation& one : violations_) add_if_new(found, {one.anomaly, one.sentence});
    for (const auto& [key, counter] : counters_) {
      if (const auto one = uncounted(key, counter)) add_if_new(found, {one->anomaly, one->sentence});
    }
    return found;
  }

  std::size_t bytes() const override {
    std::size_t bytes = 0;
    for (const auto& [key, counter] : counters_) {
      bytes += counter.observations.size() * sizeof(Observation) +
               (counter.steps.size() + counter.unanswered.size()) * (sizeof(Step) + 48);
    }
    return bytes;
  }

 private:
  void complain(CounterViolation violation) {
    violation.sentence = about_counter(violation.key) + violation.sentence;
    if (!first_) first_ = violation.sentence;
    violations_.push_back(std::move(violation));
  }

  void called(const Event& event) {
    const auto [found, is_new] = counters_.try_emplace(event.key);
    Counter& counter = found->second;
    if (is_new) counter.begin_with(initial_.value_or(0));
    CounterCall& call = open_[event.process];
    call = {.f = event.f,
            .key = event.key,
            .delta = event.f == "read" ? 0 : number_in(event.value, "delta").value_or(1),
            .call = event.index,
            .acknowledged = counter.acknowledged,
            .highest = counter.highest};
    if (call.f == "read") return;
    counter.possible += call.delta;
    counter.unanswered.emplace(call.call, call.delta);
  }

  void returned(const CounterCall& call, const Event& completion) {
    Counter& counter = counters_[call.key];
    if (completion.type == EventType::fail && call.f != "read") {
      counter.possible -= call.delta;
      counter.unanswered.erase(call.call);
    }
    if (completion.type != EventType::ok) return;
    const OperationPlace place{.call = call.call, .completion = completion.index};
    std::optional<std::int64_t> value = number_in(completion.value, "value");
    if (!value && call.f == "read" && completion.value.is_nil()) value = 0;
    if (!value) {
      complain({call.key,
                fmt::format("{} returned {}, which is not an integer", what(call), to_string(completion.value)),
                place,
                {},
                "no-number"});
      return;
    }
    if (!initial_ && counter.observations.empty() && *value > counter.possible) {
      counter.begin_with(*value - call.delta);
      if (initially_ == "0")
        initially_ = fmt::format("{}, inferred from event {}", counter.began_with, completion.index);
    }
    check_at_least(call, place, *value);
    check_at_most(call, place, *value, counter);
    if (call.f != "read") {
      check_step(call, place, *value, counter);
      check_again(call, place, completion);
      counter.acknowledged += call.delta;
      counter.unanswered.erase(call.call);
    }
    ++(call.f == "read" ? reads_ : increments_);
    counter.observations.push_back({place, *value});
    if (*value > counter.highest.value) counter.highest = {place, *value};
  }

  void check_at_least(const CounterCall& call, OperationPlace place, std::int64_t value) {
    const std::int64_t before = value - call.delta;
    if (before < call.highest.value && call.highest.place.call != OperationPlace::nowhere) {
      complain({call.key,
                fmt::format("stale value or lost increment: {} returned {}, but the counter had already reached {} "
                            "before that operation began",
                            what(call), value, call.highest.value),
                place,
                {call.highest.place},
                "went-back"});
    } else if (before < call.acknowledged) {
      complain({call.key,
                fmt::format("lost increment: {} returned {}, but the increments acknowledged before it began sum to {}",
                            what(call), value, call.acknowledged),
                place,
                {},
                "lost"});
    }
  }

  void check_at_most(const CounterCall& call, OperationPlace place, std::int64_t value, const Counter& counter) {
    if (value <= counter.possible) return;
    complain({call.key,
              fmt::format("increment applied twice: {} returned {}, but all increments invoked by then sum to only {}",
                          what(call), value, counter.possible),
              place,
              {},
              "applied-twice"});
  }

  void check_step(const CounterCall& call, OperationPlace place, std::int64_t value, Counter& counter) {
    const auto above = counter.steps.lower_bound(value);  // the first step that ends at `value` or above
    const auto overlaps = [&] {
      if (above != counter.steps.end() && above->first - above->second.delta < value) return above;
      if (above != counter.steps.begin() && std::prev(above)->first > value - call.delta) return std::prev(above);
      return counter.steps.end();
    }();
    if (overlaps != counter.steps.end()) {
      complain({call.key,
                fmt::format("lost update: two increments returned {} and {}, so one of them did not see the other",
                            overlaps->first, value),
                place,
                {overlaps->second.place},
                "counted-once-for-two"});
    }
    counter.steps.emplace(value, Step{place, call.delta});
  }

  void check_again(const CounterCall& call, OperationPlace place, const Event& completion) {
    const Value* again = completion.value.find("again");
    if (again == nullptr) return;
    for (const char* field : {"value", "index"}) {
      const Value* once = completion.value.find(field);
      const Value* twice = again->find(field);
      if (once == nullptr || twice == nullptr || *once == *twice) continue;
      complain({call.key,
                fmt::format("inconsistent retry: an increment returned the {} {}, but its retry returned {}; a retry "
                            "must return the original response and must not be applied again",
                            field, to_string(*once), to_string(*twice)),
                place,
                {},
                "retry-answered-otherwise"});
      return;
    }
  }

  // The rule "counted" of the header, for one counter: the first observation that is too high.
  static std::optional<CounterViolation> uncounted(const Key& key, const Counter& counter) {
    std::vector<Observation> all = counter.observations;
    std::sort(all.begin(), all.end(),
              [](const Observation& a, const Observation& b) { return a.place.completion < b.place.completion; });
    std::map<std::int64_t, std::int64_t> acknowledged_up_to;  // by value: the sum of all steps that end at or below it
    std::int64_t sum = counter.began_with;
    for (const auto& [value, step] : counter.steps) acknowledged_up_to[value] = sum += step.delta;
    std::int64_t unanswered = 0;
    auto next = counter.unanswered.begin();
    for (const Observation& one : all) {
      for (; next != counter.unanswered.end() && next->first < one.place.completion; ++next) unanswered += next->second;
      const auto above = acknowledged_up_to.upper_bound(one.value);
      const std::int64_t acknowledged =
          above == acknowledged_up_to.begin() ? counter.began_with : std::prev(above)->second;
      if (one.value <= acknowledged + unanswered) continue;
      return CounterViolation{
          key,
          fmt::format("{}increment applied twice: the counter reached {}, but the acknowledged increments up to that "
                      "value sum to {} and the indeterminate increments to {}",
                      about_counter(key), one.value, acknowledged, unanswered),
          one.place,
          {},
          "applied-twice"};
    }
    return std::nullopt;
  }

  static Witness witness(const CounterViolation& violation, const History& history) {
    std::string why = sentence_case(violation.sentence);
    if (!history.empty()) {
      why += fmt::format(". See {}", named_with_events(history, violation.culprit));
      for (const OperationPlace& other : violation.others) why += " and " + named_with_events(history, other);
    }
    return witness_of(history, violation.key, violation.culprit, violation.others, why + ".");
  }

  std::vector<CounterViolation> all_violations() const {
    std::vector<CounterViolation> all = violations_;
    if (!all.empty()) return all;
    for (const auto& [key, counter] : counters_) {
      if (auto violation = uncounted(key, counter)) all.push_back(std::move(*violation));
    }
    return all;
  }

  std::optional<std::int64_t> initial_;  // nullopt: the first answer tells
  std::string initially_ = "0";
  std::map<Key, Counter> counters_;
  std::unordered_map<Process, CounterCall> open_;
  std::vector<CounterViolation> violations_;
  std::optional<std::string> first_;
  std::uint64_t increments_ = 0;
  std::uint64_t reads_ = 0;
};

}  // namespace

std::unique_ptr<ObjectCheck> counter_check(CounterBegin begin) {
  return std::make_unique<CounterCheck>(begin);
}

}  // namespace ordeal::checker
