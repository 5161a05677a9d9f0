#include "harness/record/events/operation_window.h"

#include <algorithm>
#include <utility>

namespace ordeal::harness {

using checker::Event;

void OperationWindow::observe(const Event& event) {
  if (event.process == checker::nemesis_process) return;
  const bool full = later_ > most_ / 2;  // from now on only returns of calls that are already open are taken
  if (event.type == checker::EventType::invoke) {
    if (!full) open_[event.process] = event;
    return;
  }
  const auto call = open_.find(event.process);
  if (call == open_.end()) return;
  returned_.emplace_back(std::move(call->second), event);
  open_.erase(call);
  if (event.time > moment_) ++later_;
  if (returned_.size() > most_ && !full) returned_.pop_front();
}

checker::History OperationWindow::events() const {
  checker::History events;
  for (const auto& [call, completion] : returned_) events.insert(events.end(), {call, completion});
  for (const auto& [process, call] : open_) events.push_back(call);
  std::ranges::stable_sort(events, {}, &Event::index);
  return events;
}

}  // namespace ordeal::harness
