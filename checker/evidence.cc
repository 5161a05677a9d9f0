#include "checker/evidence.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace ordeal::checker {
namespace {

// nullptr: `history` does not hold it.
const Event* event_at(const History& history, std::uint64_t index) {
  const auto event = std::lower_bound(history.begin(), history.end(), index,
                                      [](const Event& one, std::uint64_t sought) { return one.index < sought; });
  return event == history.end() || event->index != index ? nullptr : &*event;
}

}  // namespace

Witness witness_of(const History& history, const std::optional<std::string>& key, OperationPlace culprit,
                   std::vector<OperationPlace> operations, std::string explanation) {
  Witness witness;
  witness.key = key;
  witness.explanation = std::move(explanation);
  operations.push_back(culprit);
  std::set<std::uint64_t> wanted, calls;
  for (const OperationPlace& operation : operations) {
    wanted.insert({operation.call, operation.completion});
    if (operation.call != OperationPlace::nowhere) calls.insert(operation.call);
  }
  witness.operations_in_all = calls.size();
  wanted.erase(OperationPlace::nowhere);
  for (const std::uint64_t index : wanted) {
    const Event unknown{.index = index};
    const Event* event = history.empty() ? &unknown : event_at(history, index);
    if (event == nullptr) continue;
    witness.operations.push_back(*event);
    if (index == culprit.call) witness.call = *event;
    if (index == culprit.completion) witness.completion = *event;
  }
  return witness;
}

std::string named_with_events(const History& history, OperationPlace operation) {
  const Event* call = event_at(history, operation.call);
  const std::string who = call == nullptr ? "an operation" : fmt::format("process {}'s {}", call->process, call->f);
  if (operation.completion == OperationPlace::nowhere)
    return fmt::format("{} (invoked at event {})", who, operation.call);
  return fmt::format("{} (events {} to {})", who, operation.call, operation.completion);
}

}  // namespace ordeal::checker
