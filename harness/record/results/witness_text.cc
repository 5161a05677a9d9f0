#include "harness/record/results/witness_text.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::History;
using checker::Witness;

bool same_event(const Event& a, const Event& b) {
  return a.index == b.index && a.process == b.process && a.type == b.type && a.key == b.key;
}

}  // namespace

History evidence(const Witness& witness) {
  History events = witness.operations;
  for (const Event* event : {&witness.call, &witness.completion}) {
    const bool there = std::ranges::any_of(events, [&](const Event& e) { return same_event(e, *event); });
    if (!there && !event->f.empty()) events.push_back(*event);
  }
  std::ranges::stable_sort(events, {}, &Event::index);
  return events;
}

bool is_impossible(const PairedOperation& operation, const Witness& witness) {
  return (operation.call != nullptr && same_event(*operation.call, witness.call)) ||
         (operation.completion != nullptr && same_event(*operation.completion, witness.completion));
}

std::string answer_text(const PairedOperation& operation, const Witness& witness) {
  constexpr std::size_t short_enough = 8;
  const bool ok = operation.outcome() == checker::EventType::ok;
  const auto* list = ok ? operation.completion->value.get_if<checker::List>() : nullptr;
  const auto add = std::ranges::find(witness.operations, "add", &Event::f);
  if (list == nullptr || list->size() <= short_enough || add == witness.operations.end())
    return outcome_text(operation);
  const bool there = std::ranges::find(*list, add->value) != list->end();
  return fmt::format("{} elements, {} {}", list->size(), there ? "with" : "without", value_text(add->value));
}

std::size_t keep_nearest(History& events, const Witness& witness, std::size_t most) {
  const std::vector<PairedOperation> operations = paired_operations(events);
  if (operations.size() <= most) return 0;
  const auto impossible = std::ranges::find_if(
      operations, [&](const PairedOperation& operation) { return is_impossible(operation, witness); });
  const auto at = static_cast<std::size_t>(impossible - operations.begin());
  const std::size_t end = std::clamp(at + 1, most, operations.size());
  History kept;
  for (std::size_t i = end - most; i < end; ++i) {
    for (const Event* event : {operations[i].call, operations[i].completion}) {
      if (event != nullptr) kept.push_back(*event);
    }
  }
  std::ranges::stable_sort(kept, {}, &Event::index);
  const std::size_t left_out = operations.size() - most;
  events = std::move(kept);
  return left_out;
}

bool has_times(const History& events) {
  return !events.empty() && events.back().time != events.front().time;
}

std::string operation_line(const PairedOperation& operation, bool timed) {
  const Event& first = operation.first();
  const std::string who =
      process_text(first.process) + (operation.node().empty() ? "" : " at " + for_terminal(operation.node()));
  std::string when = fmt::format("event {}", first.index);
  if (timed) {
    const bool ended = operation.outcome() != checker::EventType::info;
    when = right_aligned(moment_text(first.time), 13) +
           left_aligned(ended ? " to " + moment_text(operation.completion->time) : " onward", 15);
  }
  return fmt::format("{}  {}  {} → {}", right_aligned(when, 13), left_aligned(who, 16), call_text(operation),
                     outcome_text(operation));
}

}  // namespace ordeal::harness
