#include "checker/counter/counter_judge.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checker/counter/adds_and_reads.h"
#include "checker/counter/counter_check.h"
#include "checker/history.h"
#include "checker/phrases.h"
#include "checker/whole_number.h"

namespace ordeal::checker {
namespace {

using Key = std::optional<std::string>;

bool is_increment(const std::string& f) {
  return f == "increment" || f == "inc";
}
bool is_decrement(const std::string& f) {
  return f == "decrement" || f == "dec";
}

// The event's value if it is a whole number, or the number in its field `field`; for nil `when_nil`.
std::int64_t number(const Event& event, const char* field, std::optional<std::int64_t> when_nil) {
  if (event.value.is_nil() && when_nil) return *when_nil;
  const Value* inner = event.value.find(field);
  if (const auto whole = whole_number(inner == nullptr ? event.value : *inner)) return *whole;
  throw MalformedHistory(event.index, fmt::format("the value of {} is {}; for a counter it must be an integer", event.f,
                                                  to_string(event.value)));
}

std::string reason(const CounterFault& fault, const History& history) {
  const std::string read = named_with_events(history, fault.read.place);
  const auto first_and_last = [&] {
    if (fault.others.empty()) return std::string();
    const std::string last = named_with_events(history, fault.others.back());
    return fault.others.size() == 1 ? ": " + last : fmt::format(", most recently {}", last);
  };
  switch (fault.kind) {
    case CounterFault::Kind::below_acknowledged:
      return fmt::format("{} began when acknowledged adds had already raised the counter to at least {}{}", read,
                         fault.bound, first_and_last());
    case CounterFault::Kind::below_seen:
      return fmt::format("{} began when the counter was at least {}, as shown by {}{}", read, fault.bound,
                         named_with_events(history, fault.others.front()),
                         fault.others.size() == 1 ? "" : " and " + quantity(fault.others.size() - 1, "later add"));
    case CounterFault::Kind::above_called:
      return fmt::format(
          "the adds invoked before {} completed sum to at most {}, so an add was applied twice or was never invoked",
          read, fault.bound);
    case CounterFault::Kind::no_sum:
      return fmt::format("no subset of the adds that {} could have observed sums to that value", read);
    case CounterFault::Kind::no_order:
      return fmt::format("no order of the adds and the other reads yields that value during {}", read);
  }
  return {};
}

std::string in_short(const CounterFault& fault) {
  switch (fault.kind) {
    case CounterFault::Kind::below_acknowledged:
    case CounterFault::Kind::below_seen:
      return fmt::format(" when its value was at least {}", fault.bound);
    case CounterFault::Kind::above_called:
      return fmt::format(" when its value was at most {}", fault.bound);
    case CounterFault::Kind::no_sum:
    case CounterFault::Kind::no_order:
      break;
  }
  return ", which the adds cannot explain";
}

class CounterJudge final : public ObjectCheck {
 public:
  explicit CounterJudge(CounterPromise promise) : promise_(promise) {}

  void begin_with(const Value& initial) override {
    by_answers_->begin_with(initial);  // which takes only whole numbers
    reported_ = *initial.get_if<std::int64_t>();
    began_ = to_string(initial);
  }

  void observe(const Event& event) override {
    if (event.process == nemesis_process) return;
    if (is_increment(event.f) && event.f != "increment") {
      Event same = event;
      same.f = "increment";
      by_answers_->observe(same);
    } else {
      by_answers_->observe(event);
    }
    if (event.type == EventType::invoke) return called(event);
    const auto found = open_.find(event.process);
    if (found == open_.end()) return;
    const Open call = found->second;
    open_.erase(found);
    returned(call, event);
  }

  Finding finding(const History& history) const override {
    if (answers_ && !changes_otherwise_) return by_answers_->finding(history);
    Finding out{.check = "counter", .verdict = Verdict::valid};
    std::size_t faults = 0, judged = 0;
    for (const auto& [key, counter] : counters_) {
      const CounterHistory all = without_failed(counter);
      std::optional<CounterFault> fault;
      if (promise_ == CounterPromise::linearizable) {
        judged += all.reads.size();
        fault = linearizability_fault(all);
      } else {
        LastReads last = judge_last_reads(all);
        judged += last.judged;
        fault = std::move(last.fault);
      }
      if (fault && (faults++ == 0 || fault->read.place.completion < out.witness->completion.index)) {
        blame(out, key, *fault, history);
      }
    }
    if (faults > 1)
      out.details.push_back(fmt::format("{} counters have violations; the earliest violation is shown", faults));
    if (faults == 0) conclude(out, judged);
    return out;
  }

  std::size_t bytes() const override { return bytes_; }

  std::string initially() const override {
    if (answers_ && !changes_otherwise_) return by_answers_->initially();
    return began_.empty() ? "0" : began_;
  }

 private:
  struct Counter {
    CounterHistory history;
    std::vector<std::size_t> failed;                      // indices of adds
    std::unordered_map<Process, std::size_t> last_reads;  // indices of reads
  };
  struct Open {
    std::uint64_t call = 0;
    Key key;
    std::optional<std::size_t> add;  // nullopt: it is a read
    Value value;
  };

  Counter& counter_of(const Key& key) {
    const auto [found, is_new] = counters_.try_emplace(key);
    if (is_new) found->second.history.initial = reported_.value_or(0);
    return found->second;
  }

  void called(const Event& event) {
    const bool reads = event.f == "read";
    Open& call = open_[event.process];
    call = {.call = event.index, .key = event.key, .add = {}, .value = event.value};
    if (reads) return;
    changes_otherwise_ = changes_otherwise_ || !is_increment(event.f);
    Counter& counter = counter_of(event.key);
    const std::int64_t sign = is_decrement(event.f) ? -1 : 1;
    const auto unsaid = is_increment(event.f) || is_decrement(event.f) ? std::optional<std::int64_t>(1) : std::nullopt;
    call.add = counter.history.adds.size();
    counter.history.adds.push_back({.place = {.call = event.index}, .delta = sign * number(event, "delta", unsaid)});
    bytes_ += sizeof(CounterAdd);
  }

  void returned(const Open& call, const Event& completion) {
    Counter& counter = counter_of(call.key);
    if (!call.add) {
      if (const auto last = counter.last_reads.find(completion.process); last != counter.last_reads.end()) {
        counter.history.reads[last->second].is_superseded = true;
      }
      if (completion.type != EventType::ok) return;
      counter.last_reads[completion.process] = counter.history.reads.size();
      const std::int64_t value = number(completion, "value", 0);
      look_for_begin(counter.history, value, completion);
      counter.history.reads.push_back({.place = {.call = call.call, .completion = completion.index},
                                       .value = value,
                                       .process = completion.process});
      bytes_ += sizeof(CounterRead);
      return;
    }
    CounterAdd& add = counter.history.adds[*call.add];
    add.place.completion = completion.index;
    add.certain = completion.type == EventType::ok;
    if (add.certain) ++acknowledged_;
    if (completion.type == EventType::fail) counter.failed.push_back(*call.add);
    // An increment whose answer only repeats the argument tells no more than an add.
    const bool answers = is_increment(completion.f) && add.certain && !completion.value.is_nil();
    answers_ = answers_ || (answers && completion.value != call.value);
  }

  // A value that was read before any add was called is the initial value.
  void look_for_begin(CounterHistory& counter, std::int64_t value, const Event& read) {
    if (reported_ || !counter.adds.empty() || !counter.reads.empty() || value == 0) return;
    counter.initial = value;
    if (began_.empty()) began_ = fmt::format("{}, which was read at event {}, before the first add", value, read.index);
  }

  static CounterHistory without_failed(const Counter& counter) {
    CounterHistory out = counter.history;
    for (const std::size_t add : counter.failed) out.adds[add].delta = 0;
    std::erase_if(out.adds, [](const CounterAdd& add) { return add.delta == 0; });
    return out;
  }

  static void blame(Finding& out, const Key& key, const CounterFault& fault, const History& history) {
    out.verdict = Verdict::invalid;
    out.summary = fmt::format("a read of {} returned {}{}", key ? "counter " + *key : "the counter", fault.read.value,
                              in_short(fault));
    out.witness = witness_of(history, key, fault.read.place, fault.others,
                             fmt::format("A read of {} returned {}, but {}.", key ? "counter " + *key : "the counter",
                                         fault.read.value, reason(fault, history)));
    out.witness->completion.index = fault.read.place.completion;
  }

  void conclude(Finding& out, std::size_t judged) const {
    const bool eventual = promise_ == CounterPromise::eventual;
    if (acknowledged_ == 0 || judged == 0) {
      out.verdict = Verdict::not_exercised;
      out.summary = acknowledged_ == 0 ? "no add was acknowledged"
                    : eventual         ? "the counter was not read after the last add completed"
                                       : "the counter was never read";
      return;
    }
    const bool exact = std::all_of(counters_.begin(), counters_.end(),
                                   [](const auto& counter) { return has_one_size(without_failed(counter.second)); });
    out.summary = fmt::format(
        "{}{} matched {}{}", quantity(judged, "read"), eventual ? " at the end" : "",
        quantity(acknowledged_, "acknowledged add"),
        exact || eventual
            ? ""
            : "; the adds differ in size, so each read was checked against the possible sums, not against every order");
  }

  CounterPromise promise_;
  const std::unique_ptr<ObjectCheck> by_answers_ = counter_check(CounterBegin::unknown);
  bool answers_ = false;            // some increment was answered with the counter's new value
  bool changes_otherwise_ = false;  // by adds or decrements, which are answered with nothing
  std::map<Key, Counter> counters_;
  std::unordered_map<Process, Open> open_;
  std::uint64_t acknowledged_ = 0;
  std::size_t bytes_ = 0;
  std::optional<std::int64_t> reported_;  // the initial value of every counter, if the caller gave one
  std::string began_;                     // the initial value in words; empty: 0
};

}  // namespace

std::unique_ptr<ObjectCheck> counter_judge(CounterPromise promise) {
  return std::make_unique<CounterJudge>(promise);
}

}  // namespace ordeal::checker
