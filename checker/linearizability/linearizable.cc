#include "checker/linearizable.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <vector>

#include "checker/linearizability/collection.h"
#include "checker/linearizability/early_collection.h"
#include "checker/linearizability/judge_object.h"
#include "checker/linearizability/witness/violation_finding.h"
#include "checker/phrases.h"
#include "checker/streaming/register_stream.h"

namespace ordeal::checker {
namespace {

using Answer = SearchResult::Answer;
using Exceeded = Budget::Exceeded;

// How often the streaming check looks at the clock and at its memory. One look takes as long as a hundred events, so
// this is less often than batches come, but often enough to keep the limits.
constexpr std::size_t events_between_looks = 8192;

class LinearizabilityCheck {
 public:
  LinearizabilityCheck(EventSource& source, const LinearizableOptions& options)
      : source_(source), options_(options), model_(model_of(options.model)) {}

  LinearizableResult run() {
    initial_ = source_.vocabulary().atom(model_.initial(options_.initial));
    const bool streams = options_.model == ModelName::register_ || options_.model == ModelName::cas_register;
    if (streams) stream();
    if (!stopped_ && (!streams || !uncollected_.empty())) read_again(streams);
    if (!stopped_) judge_undecided();
    conclude();
    result_.operations = operations_;
    result_.keys = keys_;
    result_.finding.check = "linearizable";
    return std::move(result_);
  }

 private:
  // Whether the check must end with what it knows. Records the reason the first time.
  bool must_stop(std::size_t bytes, std::uint64_t event) {
    const Exceeded exceeded = over_a_limit(options_, bytes);
    if (exceeded == Exceeded::nothing) return false;
    stopped_ = true;
    unknown_reason_ =
        fmt::format("{} after {} operations, at event {}", in_words(exceeded, options_), operations_, event);
    return true;
  }

  // The first pass: judges every register that can be judged event by event.
  void stream() {
    RegisterStream stream(source_.vocabulary(), options_);
    EarlyCollection early(source_.vocabulary(), options_);
    std::size_t unlooked = events_between_looks;
    for (auto events = source_.next(); !events.empty(); events = source_.next()) {
      stream.add(events);
      early.add(events);
      early.decide(stream);
      operations_ = stream.operations();
      unlooked += events.size();
      if (unlooked < events_between_looks) continue;
      unlooked = 0;
      const std::size_t bytes = stream.bytes() + early.bytes() + source_.vocabulary().bytes();
      if (must_stop(bytes, events.back().index)) break;
      if (options_.progress) options_.progress(operations_, operations_);
    }
    keys_ = stream.keys();
    if (!stopped_) collection_ = early.finish(stream);
    for (const UndecidedKey& key : stream.undecided()) {
      if (early.has_collected(key.key)) continue;
      if (key.key >= uncollected_.size()) uncollected_.resize(key.key + 1, false);
      uncollected_[key.key] = true;
    }
    violating_ = stream.violation_count();
    if (const std::size_t decided = keys_ - stream.undecided_count(); decided > 0) engines_["stream"] = decided;
    for (const StreamViolation& violation : stream.violations()) {
      tell_refused(source_.vocabulary().key_name(violation.key));
      note_place({.concerned = [key = violation.key](KeyId other) { return other == key; },
                  .event = violation.event,
                  .contradiction = violation.events});
    }
  }

  // The second pass, for the keys that are left. After a violation, later events do not matter.
  void read_again(bool streamed) {
    source_.rewind();
    CollectionOptions which;
    if (streamed) which.wanted = [this](KeyId key) { return key < uncollected_.size() && uncollected_[key]; };
    if (first_) which.before_event = first_->event;
    Collection further = collect(source_, options_, which);
    if (!streamed) {
      operations_ = further.operations;
      keys_ = further.objects.size();
    }
    std::move(further.objects.begin(), further.objects.end(), std::back_inserter(collection_.objects));
    collection_.operations += further.operations;
    collection_.bytes += further.bytes;
    if (!further.cut_short) return;
    must_stop(collection_.bytes + source_.vocabulary().bytes(), further.last_event);
    unknown_ = collection_.objects.size();
  }

  void judge_undecided() {
    decided_ = operations_ - std::min(operations_, collection_.operations);
    verdicts_.resize(collection_.objects.size());
    judge_objects();
    for (std::size_t i = 0; i < verdicts_.size(); ++i) note(i);
  }

  ObjectToJudge object(std::size_t i) const {
    return {.operations = collection_.objects[i].operations,
            .model = model_,
            .initial = initial_,
            .vocabulary = source_.vocabulary()};
  }

  // For one object. If the memory in use can be measured, all objects share the whole limit; otherwise those that are
  // judged at the same time get equal shares of what is left.
  Budget budget() const {
    const std::size_t held = collection_.bytes + source_.vocabulary().bytes();
    const std::size_t left = options_.memory_limit - std::min(options_.memory_limit, held);
    const std::size_t at_once = std::min(options_.parallelism, collection_.objects.size());
    const std::size_t sharing = options_.memory_in_use ? 1 : std::max<std::size_t>(at_once, 1);
    Budget own(options_.elapsed, options_.time_limit, left / sharing);
    own.cancel_when(options_.cancelled);
    own.measure_memory(options_.memory_in_use, options_.memory_limit);
    return own;
  }

  // Begins with the largest, so that no thread is left with it at the end.
  void judge_objects() {
    std::vector<std::size_t> order(collection_.objects.size());
    for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
    const auto size = [&](std::size_t i) { return collection_.objects[i].operations.operations.size(); };
    std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) { return size(a) > size(b); });
    const auto job = [&](std::size_t i) {
      Budget own = budget();
      verdicts_[order[i]] = judge_object(object(order[i]), own);
    };
    const auto ended = [&](std::size_t i) {
      decided_ += size(order[i]);
      if (options_.progress) options_.progress(decided_, operations_);
    };
    if (options_.in_parallel) {
      options_.in_parallel(order.size(), job, ended);
    } else {
      for (std::size_t i = 0; i < order.size(); ++i) {
        job(i);
        ended(i);
      }
    }
  }

  void note(std::size_t i) {
    const ObjectVerdict& verdict = verdicts_[i];
    if (verdict.answer == Answer::unknown) {
      if (unknown_++ == 0) {
        unknown_reason_ = fmt::format("{}: {} after {} configurations ({} MiB), with {} operations, at event {}",
                                      object_name(key_name(i)), in_words(verdict.exceeded, options_),
                                      verdict.configurations, verdict.bytes >> 20,
                                      collection_.objects[i].operations.operations.size(), event_at(verdict.reached));
      }
    } else {
      ++engines_[verdict.engine];
    }
    if (verdict.answer == Answer::not_linearizable) note_violation(i);
  }

  void tell_refused(const std::optional<std::string>& key) const {
    if (key && options_.refused) options_.refused(*key);
  }

  void note_violation(std::size_t i) {
    ++violating_;
    tell_refused(key_name(i));
    Budget own = budget();
    const std::optional<std::uint32_t> position = failing_position(object(i), verdicts_[i], own, first_position_);
    if (!position) return;
    first_position_ = *position;
    const bool all = !model_.keys_are_independent;
    note_place({.concerned = [all, key = collection_.objects[i].key](KeyId other) { return all || other == key; },
                .event = event_at(*position),
                .contradiction = event_indices(source_, contradicting_calls(object(i), *position)),
                .steps = verdicts_[i].configurations});
  }

  void note_place(ViolationPlace place) {
    if (!first_ || place.event < first_->event) first_ = std::move(place);
  }

  std::optional<std::string> key_name(std::size_t object) const {
    return source_.vocabulary().key_name(collection_.objects[object].key);
  }

  // Event::index of the event at that position, or of the last event if there are fewer.
  std::uint64_t event_at(std::uint32_t position) { return event_indices(source_, {position}).front(); }

  void conclude() {
    Finding& finding = result_.finding;
    if (unknown_ > 0 || stopped_) {
      finding.verdict = Verdict::unknown;
      finding.summary = unknown_ > 0
                            ? fmt::format("{} of {} keys could not be decided: {}", unknown_, keys_, unknown_reason_)
                            : fmt::format("no violation found so far, but {}", unknown_reason_);
      finding.details.push_back(unknown_reason_);
    } else {
      finding.verdict = Verdict::valid;
      finding.summary =
          fmt::format("linearizable: {} on {}", quantity(operations_, "operation"), quantity(keys_, "key"));
    }
    if (first_) conclude_invalid();
    for (const auto& [engine, count] : engines_) result_.engines.emplace_back(engine, count);
  }

  void conclude_invalid() {
    collection_ = {};  // makes room for the witness
    conclude_violation(source_, options_, *first_, result_.finding);
    if (violating_ > 1) {
      result_.finding.details.push_back(
          fmt::format("{} of {} keys are not linearizable; the earliest violation is shown", violating_, keys_));
    }
  }

  EventSource& source_;
  const LinearizableOptions& options_;
  const Model& model_;
  Atom initial_;
  std::size_t operations_ = 0, keys_ = 0;
  std::vector<bool> uncollected_;  // by KeyId, after the first pass: undecided keys that must be read again
  Collection collection_;
  std::vector<ObjectVerdict> verdicts_;
  std::map<std::string_view, std::size_t> engines_;
  std::size_t decided_ = 0;
  std::size_t unknown_ = 0;
  std::size_t violating_ = 0;
  bool stopped_ = false;  // a limit was reached before everything was read
  std::string unknown_reason_;
  std::optional<ViolationPlace> first_;  // the violation with the smallest event
  std::uint32_t first_position_ = PreparedOperation::forever;
  LinearizableResult result_;
};

}  // namespace

LinearizableResult check_linearizable(EventSource& source, const LinearizableOptions& options) {
  return LinearizabilityCheck(source, options).run();
}

LinearizableResult check_linearizable(const History& history, const LinearizableOptions& options) {
  HistorySource source(history);
  return check_linearizable(source, options);
}

}  // namespace ordeal::checker
