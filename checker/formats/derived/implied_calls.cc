#include "checker/formats/derived/implied_calls.h"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "checker/formats/event_fields.h"
#include "checker/formats/foreign/record_words.h"

namespace ordeal::checker {
namespace {

bool has_pair(const Event& event) {
  const List* list = event.value.get_if<List>();
  return list != nullptr && list->size() == 2 && !is_transaction(event.value);
}

Event implied_call(Event event, bool has_keys) {
  const bool only_returns =
      only_asks(event.f) || event.f == "generate" || event.f == "increment" || event.f == "acquire";
  // Calls of transactions keep the values that were read, which the checks ignore.
  if (only_returns && !is_transaction(event.value)) {
    event.value = has_keys ? Value(List{event.value.get_if<List>()->front(), Value()}) : Value();
  }
  event.type = EventType::invoke;
  event.error.clear();
  return event;
}

}  // namespace

bool has_only_completions(HistoryStream& history) {
  bool completions = false, calls = false;
  history.for_each([&](const Event& event) {
    if (event.process != nemesis_process) (event.type == EventType::invoke ? calls : completions) = true;
    return !calls;
  });
  return completions && !calls;
}

History with_implied_calls(const History& completions, CallTime time) {
  const bool has_keys = std::ranges::all_of(
      completions, [](const Event& event) { return event.process == nemesis_process || has_pair(event); });
  // Completion i has the place 2i + 1, and a call has an even place between two completions.
  std::vector<std::pair<std::size_t, Event>> placed;
  std::unordered_map<Process, std::size_t> free_from;
  for (std::size_t i = 0; i < completions.size(); ++i) {
    const Event& completion = completions[i];
    placed.emplace_back(2 * i + 1, completion);
    if (completion.process == nemesis_process) continue;
    const std::size_t earliest = std::exchange(free_from[completion.process], 2 * i + 2);
    placed.emplace_back(time == CallTime::latest ? 2 * i : earliest, implied_call(completion, has_keys));
  }
  std::stable_sort(placed.begin(), placed.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  History events;
  for (auto& [place, event] : placed) {
    event.index = events.size();
    event.time = {};
    events.push_back(std::move(event));
  }
  return events;
}

}  // namespace ordeal::checker
