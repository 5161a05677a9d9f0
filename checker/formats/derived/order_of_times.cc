#include "checker/formats/derived/order_of_times.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checker/formats/held_history.h"

namespace ordeal::checker {

std::optional<std::string> contradiction_of_times(HistoryStream& history) {
  const auto& inversion = history.statistics().first_inversion();
  if (!inversion) return std::nullopt;
  return fmt::format(
      "The order of the lines contradicts their timestamps: by the timestamps, event {} completed before event {} "
      "was invoked, but the lines have the two operations in the opposite order. The checker uses the order of the "
      "lines. If the timestamps are right, sort the lines, for example with jq -sc 'sort_by(.time)[]'. Otherwise "
      "remove the timestamps.",
      inversion->completion, inversion->invocation);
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
