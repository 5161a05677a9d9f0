#include "checker/pipeline/exercised.h"

#include <fmt/format.h>

namespace ordeal::checker {

std::string why_nothing_is_proven(EventSource& source) {
  std::size_t calls = 0, uncertain = 0;
  bool asks = false, answered = false;
  source.rewind();
  for (auto batch = source.next(); !batch.empty() && !answered; batch = source.next()) {
    for (const CompactEvent& event : batch) {
      answered = answered || event.type == EventType::ok;
      uncertain += event.type == EventType::info ? 1 : 0;
      if (event.type != EventType::invoke) continue;
      ++calls;
      asks = asks || (event.f != verb::write && event.f != verb::put);
    }
  }
  source.rewind();
  if (answered || (uncertain > 0 && !asks)) return "";
  if (calls == 0) return "the history contains no operations";
  if (calls == 1) return "the only operation did not succeed";
  return fmt::format("none of the {} operations succeeded", calls);
}

}  // namespace ordeal::checker
