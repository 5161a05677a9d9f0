#include "checker/formats/derived/order_of_times.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <unordered_map>
#include <utility>

#include "checker/formats/held_history.h"

namespace ordeal::checker {
namespace {

struct Called {
  std::uint64_t event = 0;
  std::chrono::nanoseconds time{0};
};

}  // namespace

std::optional<std::string> contradiction_of_times(HistoryStream& history) {
  struct Open {
    Called call, latest;  // and the one that was called last by the clock, among those that had ended before
  };
  std::unordered_map<Process, Open> open;
  Called latest;
  std::optional<std::string> out;
  history.for_each([&](const Event& event) {
    if (event.process == nemesis_process || event.time.count() == 0) return true;
    if (event.type == EventType::invoke) {
      open[event.process] = {.call = {event.index, event.time}, .latest = latest};
      return true;
    }
    const auto found = open.find(event.process);
    if (found == open.end()) return true;
    const Open one = found->second;
    open.erase(found);
    if (event.time < one.latest.time) {
      out = fmt::format(
          "The order of the lines contradicts their timestamps: by the timestamps, event {} completed before event {} "
          "was invoked, but the lines have the two operations in the opposite order. The checker uses the order of the "
          "lines. If the timestamps are right, sort the lines, for example with jq -sc 'sort_by(.time)[]'. Otherwise "
          "remove the timestamps.",
          event.index, one.latest.event);
      return false;
    }
    if (one.call.time > latest.time) latest = one.call;
    return true;
  });
  return out;
}

std::unique_ptr<HistoryStream> in_order_of_times(HistoryStream& history) {
  HistoryFile file = read_in_full(history);
  std::erase_if(file.events, [](const Event& event) { return event.process == nemesis_process; });
  std::stable_sort(file.events.begin(), file.events.end(),
                   [](const Event& one, const Event& other) { return one.time < other.time; });
  for (std::size_t i = 0; i < file.events.size(); ++i) file.events[i].index = i;
  return held(std::move(file));
}

}  // namespace ordeal::checker
