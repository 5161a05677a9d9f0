#include "checker/fuzz/fuzzed_witnesses.h"

#include <numeric>

#include "checker/linearizability/revisions/partial_store.h"
#include "checker/linearizability/witness/second_opinion.h"
#include "checker/linearizability/witness/unseen_appends.h"
#include "checker/testing/generator.h"

namespace ordeal::checker {
namespace {

using Answer = FuzzedAnswer::Answer;
constexpr std::uint64_t witness_budget = 1'000'000;

// A history in full, as witnesses are made from it. It cannot be copied or moved, because its parts point at each
// other.
struct FullHistory {
  explicit FullHistory(FuzzedHistory& history)
      : events(full_events(history)),
        operations(pair_operations(events)),
        key(prepare(operations, history.options())) {}
  FullHistory(const FullHistory&) = delete;
  FullHistory& operator=(const FullHistory&) = delete;

  static History full_events(FuzzedHistory& history) {
    History events;
    for (const CompactEvent& event : history.events()) events.push_back(full_event(event, history.words()));
    return events;
  }

  History events;
  std::vector<Operation> operations;
  KeyHistory key;
};

}  // namespace

FuzzedAnswer by_partial_store(FuzzedHistory& history) {
  if (history.model().name != ModelName::kv_revisions) return {};
  FullHistory full(history);
  PartialStore store(full.key);
  std::vector<PreparedOperation> operations = full.key.prepared;
  if (second_opinion(store.problem(operations), witness_budget) != false) return {};
  return {.answer = Answer::invalid};
}

FuzzedAnswer by_seen_appends(FuzzedHistory& history) {
  const ModelName model = history.model().name;
  if (model != ModelName::kv_append && model != ModelName::list_append) return {};
  FullHistory full(history);
  std::vector<PreparedOperation> operations = full.key.prepared;
  std::vector<std::uint32_t> given(operations.size());
  std::iota(given.begin(), given.end(), 0U);
  leave_out_unseen_appends(full.key, full.key.initial, operations, given);
  const std::optional<bool> linearizable = second_opinion(full.key.problem(operations), witness_budget);
  if (!linearizable) return {};
  return {.answer = *linearizable ? Answer::valid : Answer::invalid};
}

}  // namespace ordeal::checker
