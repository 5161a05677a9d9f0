#include "checker/pipeline/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include <new>
#include <unordered_set>
#include "checker/formats/derived/derived_stream.h"
#include "checker/models/multi_register.h"
#include "checker/pipeline/catalogue.h"
#include "checker/sessions/session_check.h"
#include "checker/streaming/open_calls.h"
#include "checker/transactions/transaction_check.h"
#include "checker/transactions/transaction_events.h"

namespace ordeal::checker {
namespace {

// A check keeps only the indices of the events in its witness, so this reads the events again.
Finding finding_with_witness(const EventCheck& check, HistoryStream& history) {
  Finding finding = check.finding({});
  if (!finding.witness || finding.witness->operations.empty()) return finding;
  std::set<std::uint64_t> wanted;
  for (const Event& event : finding.witness->operations) wanted.insert(event.index);
  History events;
  history.for_each([&](const Event& event) {
    if (wanted.contains(event.index)) events.push_back(event);
    return event.index < *wanted.rbegin();
  });
  return check.finding(events);
}

// Feeds the events of clients to `check`, and counts operations and keys in `result`. Returns why it stopped before the
// end; empty: it did not. Throws MalformedHistory unless invocations and completions pair up.
std::string feed_validated(ObjectCheck& check, HistoryStream& history, const LinearizableOptions& limits,
                           CheckResult& result) {
  constexpr std::uint64_t limit_interval = 4096;  // events
  Vocabulary& vocabulary = history.vocabulary();
  OpenCalls calls(vocabulary);
  std::unordered_set<KeyId> keys;
  std::uint64_t index = 0;
  const auto validate = [&](const auto& event, KeyId key, Verb f) {
    index = event.index;
    const CompactEvent paired{.index = index, .process = event.process, .key = key, .f = f, .type = event.type};
    if (event.type == EventType::invoke) {
      calls.begin(paired);
      ++result.operations;
      if (keys.insert(key).second) ++result.keys;
    } else {
      calls.complete(paired);
    }
  };
  TransactionEvents* const transactions = check.transactions();
  history.rewind_in_full();
  for (std::uint64_t events = 1;; ++events) {
    if (const auto* plain = transactions == nullptr ? nullptr : history.next_transaction(transactions->vocabulary())) {
      validate(*plain, no_key, verb::txn);
      transactions->observe(*plain);
    } else if (const std::optional<Event> event = history.next_in_full(); !event) {
      return "";
    } else if (event->process != nemesis_process) {
      validate(*event, event->key ? vocabulary.key(*event->key) : no_key, vocabulary.verb(event->f));
      check.observe(*event);
    }
    const std::string_view limit = events % limit_interval == 0 ? reached_limit(limits, check.bytes()) : "";
    if (!limit.empty()) return fmt::format("{} after {} operations, at event {}", limit, result.operations, index);
  }
}

CheckResult check_objects(ObjectCheck& check, HistoryStream& history, const LinearizableOptions& limits) {
  CheckResult result;
  const std::string stopped = feed_validated(check, history, limits, result);
  history.rewind();
  result.finding = finding_with_witness(check, history);
  result.initially = check.initially();
  result.keys = check.objects().value_or(result.keys);
  if (result.finding.verdict != Verdict::invalid && !stopped.empty()) {
    result.finding.verdict = Verdict::unknown;
    result.finding.summary = "no violation found so far, but " + stopped;
  }
  return result;
}

// A valid verdict must say if reads of nil were left out of it.
void report_ignored_reads(Finding& finding, const LinearizableOptions& options, HistoryStream& history) {
  if (finding.verdict != Verdict::valid || !options.ignores_nil_reads()) return;
  std::size_t ignored = 0;
  history.rewind();
  for (auto batch = history.next(); !batch.empty(); batch = history.next()) {
    for (const CompactEvent& event : batch) {
      if (event.type != EventType::ok) continue;
      if (verb::reads(event.f) && event.value.is_nil()) ++ignored;
      if (options.model != ModelName::multi_register || !event.value.is_named()) continue;
      const auto accesses = register_accesses(event.f, history.vocabulary().named(event.value));
      if (accesses && std::ranges::any_of(*accesses, [](const auto& one) { return !one.writes && one.value.is_nil(); }))
        ++ignored;
    }
  }
  history.rewind();
  if (ignored == 0) return;
  finding.summary += fmt::format("; {} {} of nil not checked", ignored, ignored == 1 ? "read" : "reads");
  finding.details.emplace_back(
      "Knossos treats a read of nil as a read of an unknown value. If nil means that the value is missing, pass "
      "--nil-reads checked.");
}

}  // namespace

std::string_view reached_limit(const LinearizableOptions& limits, std::size_t bytes) {
  if (std::max(bytes, limits.memory_in_use ? limits.memory_in_use() : 0) > limits.memory_limit)
    return "the memory limit (--memory-limit) was reached";
  if (limits.elapsed && limits.elapsed() > limits.time_limit) return "the time limit (--time-limit) was reached";
  return limits.cancelled && limits.cancelled() ? "the check was interrupted" : "";
}

CheckSpec run_check(const std::string& name, const std::vector<std::string>& sessions, const std::string& isolation) {
  const Judge& judge = *judge_of_check(name);
  CheckSpec spec{.name = name,
                 .model = judge.model,
                 .event_check = judge.event_check,
                 .keys_are_independent = judge.model.has_value() || judge.keys_are_independent,
                 .checks_operations = true,
                 .stops_at_violation = judge.stops_at_violation};
  if (judge.check_of_run) spec.event_check = judge.check_of_run;
  if (judge.family == ModelFamily::transactions) {
    TransactionPromise promise;
    promise.options.starts_empty = true;
    if (!isolation.empty()) promise.model = consistency_named(isolation).value();
    spec.event_check = [promise] { return std::make_unique<TransactionCheck>(promise); };
  }
  if (judge.model != ModelName::cas_register || sessions.empty()) return spec;
  PromisedTogether promised;
  for (const std::string& one : sessions) promised.push_back(session_promise_named(one));
  spec.name = sessions.size() == 1 ? sessions.front() : "promises";
  spec.weaker_guarantee = names_of(promised);
  spec.keys_are_independent = false;
  spec.stops_at_violation = true;
  spec.event_check = [promised] {
    std::unique_ptr<ObjectCheck> check = session_judge(promised);
    check->begin_with(Nil{});
    return check;
  };
  return spec;
}

CheckResult guarded_result(const std::string& name, const std::function<CheckResult()>& work) {
  CheckResult result;
  try {
    result = work();
  } catch (const std::bad_alloc&) {
    result.finding.verdict = Verdict::unknown;
    result.finding.summary =
        "the check ran out of memory; give the process more memory (see ulimit -v), or check a shorter history";
    result.failure = std::current_exception();
  } catch (const std::exception& error) {
    result.failure = std::current_exception();
    result.finding.verdict = Verdict::unknown;
    result.finding.summary = fmt::format("the check itself failed: {}", error.what());
  }
  if (!name.empty()) result.finding.check = name;
  return result;
}

Check::Check(CheckSpec spec)
    : spec_(std::move(spec)), observer_(spec_.event_check && !spec_.model ? spec_.event_check() : nullptr) {}

void Check::guarded(const auto& work) {
  try {
    if (observer_ && !failure_) work();
  } catch (const std::exception&) {
    failure_ = std::current_exception();
  }
}

void Check::observe(const Event& event) {
  if (selects(event)) {
    ++events_;
    guarded([&] { observer_->observe(event); });
  } else {
    skipped_events_ = true;
  }
}

std::optional<Finding> Check::violation_so_far() {
  std::optional<std::string> summary = observer_ ? observer_->violation() : std::nullopt;
  if (!summary && events_ >= next_search_) {
    next_search_ = events_ + events_ / 2;
    guarded([&] { summary = observer_->look_back(); });
  }
  if (!summary) return std::nullopt;
  return Finding{.check = spec_.name, .verdict = Verdict::invalid, .summary = *summary};
}

CheckResult Check::by_model(HistoryStream& history, LinearizableOptions options) const {
  std::set<std::string> failing_keys;
  options.model = *spec_.model;
  options.refused = [&](const std::string& key) { failing_keys.insert(key); };
  CheckResult result{check_linearizable(history, options)};
  result.failing_keys = std::move(failing_keys);
  report_ignored_reads(result.finding, options, history);
  return result;
}

CheckResult Check::by_events(HistoryStream& history, const LinearizableOptions& options) const {
  if (spec_.object_check) return check_objects(*spec_.object_check(), history, options);
  const std::unique_ptr<EventCheck> late = observer_ ? nullptr : spec_.event_check();
  if (late) history.for_all([&](const Event& event) { late->observe(event); });
  const EventCheck& check = late ? *late : *observer_;
  CheckResult result{{.finding = finding_with_witness(check, history)}};
  if (result.finding.verdict >= Verdict::unavailable) result.anomalies = check.anomalies();
  return result;
}

CheckResult Check::conclude(HistoryStream& history, const LinearizableOptions& options) const {
  return guarded_result(spec_.name, [&] {
    if (failure_) std::rethrow_exception(failure_);
    // A selection needs every event in full, which is many times slower than the history's own compact reading.
    const auto selection = skipped_events_ ? selected_events(history, spec_.selects) : nullptr;
    HistoryStream& events = selection ? *selection : history;
    events.rewind();
    if (!spec_.model) return by_events(events, options);
    CheckResult stronger = by_model(events, options);
    if (spec_.weaker_guarantee.empty()) return stronger;
    if (stronger.finding.verdict == Verdict::valid) {
      stronger.finding = implied_by(stronger.finding, spec_.weaker_guarantee);
      return stronger;
    }
    CheckResult weaker = by_events(events, options);
    tell_stronger(weaker.finding, stronger.finding);
    return weaker;
  });
}

}  // namespace ordeal::checker
