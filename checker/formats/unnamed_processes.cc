#include "checker/formats/unnamed_processes.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <vector>

#include "checker/formats/history_reader.h"

namespace ordeal::checker {
namespace {

// Whether the answer is what was called, with its nils filled in.
bool fills_in(const Value& called, const Value& answer) {
  if (called.is_nil() || called == answer) return true;
  const List* asked = called.get_if<List>();
  const List* told = answer.get_if<List>();
  return asked != nullptr && told != nullptr && std::ranges::equal(*asked, *told, fills_in);
}

[[noreturn]] void refuse_unnamed(const std::string& file_name, const Event& event, const std::string& found) {
  throw FormatError(
      fmt::format("{}: event {}: found {}; expected a process number in every event", file_name, event.index, found));
}

class UnnamedCalls {
 public:
  explicit UnnamedCalls(const std::string& file_name) : file_name_(file_name) {}

  void call(Event& event) {
    if (free_.empty()) free_.insert(next_++);
    event.process = free_.extract(free_.begin()).value();
    open_.push_back(&event);
  }

  void answer(Event& event) {
    const auto fits = [&](const Event* call) {
      return call->f == event.f && call->key == event.key &&
             (event.value.is_nil() || fills_in(call->value, event.value));
    };
    const auto found = std::find_if(open_.begin(), open_.end(), fits);
    if (found == open_.end())
      refuse_unnamed(file_name_, event, fmt::format("a completed {} without an invocation", event.f));
    const auto other = std::find_if(found + 1, open_.end(), fits);
    if (other != open_.end()) {
      refuse_unnamed(file_name_, event,
                     fmt::format("a completed {} whose invocation may be event {} or {}", event.f, (*found)->index,
                                 (*other)->index));
    }
    event.process = (*found)->process;
    if (event.type != EventType::info) free_.insert(event.process);
    open_.erase(found);
  }

 private:
  const std::string& file_name_;
  std::vector<const Event*> open_;  // in the order of their calls
  std::set<Process> free_;
  Process next_ = 0;
};

}  // namespace

void name_processes(History& events, const std::string& file_name) {
  const auto is_unnamed = [](const Event& event) { return event.process == unnamed_process; };
  const auto first = std::ranges::find_if(events, is_unnamed);
  if (first == events.end()) return;
  const auto named = std::ranges::find_if(
      events, [&](const Event& event) { return !is_unnamed(event) && event.process != nemesis_process; });
  if (named != events.end()) refuse_unnamed(file_name, *first, "an event without process");
  if (std::ranges::none_of(events,
                           [&](const Event& one) { return is_unnamed(one) && one.type == EventType::invoke; })) {
    for (Event& event : events) {
      if (is_unnamed(event)) event.process = static_cast<Process>(event.index);
    }
    return;
  }
  UnnamedCalls calls(file_name);
  for (Event& event : events) {
    if (!is_unnamed(event)) continue;
    event.type == EventType::invoke ? calls.call(event) : calls.answer(event);
  }
}

}  // namespace ordeal::checker
