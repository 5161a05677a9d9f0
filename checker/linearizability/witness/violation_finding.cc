#include "checker/linearizability/witness/violation_finding.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/linearizability/problem/budget.h"
#include "checker/linearizability/witness/witness.h"

namespace ordeal::checker {
namespace {

// No more events than this are fetched if fewer suffice, nor more than fit into memory with all that is made of them.
constexpr std::size_t most_events = 400'000, fewest_events = 2'000, bytes_an_event = 1'500;
constexpr std::chrono::nanoseconds longest_moment = std::chrono::milliseconds(500);

// In a store with revisions all operations depend on each other, whatever their keys, so a few explain more than all.
constexpr std::size_t most_events_of_a_store = 48;

std::size_t events_that_fit(const LinearizableOptions& options) {
  if (options.model == ModelName::kv_revisions) return most_events_of_a_store;
  const std::size_t held = options.memory_in_use ? options.memory_in_use() : 0;
  const std::size_t left = options.memory_limit - std::min(options.memory_limit, held);
  return std::clamp(left / bytes_an_event, fewest_events, most_events);
}

// The check's own limits, but with all limits of time combined in `cancelled`.
LinearizableOptions limits_of_the_witness(const LinearizableOptions& options) {
  LinearizableOptions own = options;
  own.elapsed = {};
  if (!is_out_of_time(options)) {
    own.cancelled = [&options] { return is_out_of_time(options); };
  } else if (options.elapsed) {
    const auto end = options.elapsed() + std::min<std::chrono::nanoseconds>(options.time_limit / 20, longest_moment);
    own.cancelled = [&options, end] { return options.elapsed() > end; };
  }
  return own;
}

void say_without_witness(const ViolationPlace& place, Finding& finding) {
  finding.verdict = Verdict::invalid;
  finding.summary =
      fmt::format("not linearizable: the operation that completed at event {} cannot be linearized", place.event);
  finding.details.push_back(
      "no witness is available, because the check was interrupted or reached its time limit; raise --time-limit, or "
      "check.time-limit in a plan");
}

std::string summary_of(const Witness& witness) {
  const Operation refused{.call = &witness.call, .completion = &witness.completion, .outcome = witness.completion.type};
  const std::string anomaly = anomaly_name(witness);
  return fmt::format("{}not linearizable: {}{} (event {}) cannot be linearized", anomaly.empty() ? "" : anomaly + ", ",
                     witness.call.key ? object_name(witness.call.key) + ", " : "", describe(refused),
                     witness.completion.index);
}

}  // namespace

void name_violation(Finding& finding, WitnessAnomaly anomaly) {
  Witness& witness = finding.witness.value();
  witness.anomaly = anomaly;
  witness.explanation = explanation_of(witness);
  finding.summary = summary_of(witness);
}

std::string object_name(const std::optional<std::string>& key) {
  return key ? "key " + *key : "the history";
}

void conclude_violation(EventSource& source, const LinearizableOptions& options, const ViolationPlace& place,
                        Finding& finding) {
  const LinearizableOptions own = limits_of_the_witness(options);
  const std::optional<ViolationEvents> found = events_around(source, place, events_that_fit(own), own.cancelled);
  if (!found) return say_without_witness(place, finding);
  const std::vector<Operation> operations = pair_operations(found->events);
  KeyHistory key = prepare(operations, own);
  key.begins_in_the_middle = found->begins_in_the_middle;
  const auto at = std::lower_bound(key.event_indices.begin(), key.event_indices.end(), place.event);
  const auto position = static_cast<std::uint32_t>(at - key.event_indices.begin());
  const Operation& refused = operations[key.prepared[returning_at(key, position)].source];
  Witness witness = make_witness(key, position, own, {.verdict_steps = place.steps, .in_part = found->in_part});
  witness.prefix_operations = found->calls;
  if (witness.confirmed == false) {
    finding.verdict = Verdict::unknown;
    finding.summary = fmt::format(
        "checker bug: an engine rejects {} in {} at event {}, but exhaustive search finds a valid order; please report "
        "this and attach the history",
        describe(refused), object_name(refused.call->key), place.event);
  } else {
    finding.verdict = Verdict::invalid;
    finding.summary = summary_of(witness);
    finding.details.push_back(witness.confirmed
                                  ? "confirmed by trying every order of the relevant operations"
                                  : "not double-checked: there are too many relevant operations to try every order");
  }
  finding.witness = std::move(witness);
}

}  // namespace ordeal::checker
