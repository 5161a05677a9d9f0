#include "checker/pipeline/exercised.h"

#include <fmt/format.h>

namespace ordeal::checker {

std::string why_nothing_is_proven(EventSource& source) {
  constexpr std::size_t decisive_reads = 10;  // so many failures are no longer chance
  std::size_t calls = 0, uncertain = 0, reads = 0;
  bool asks = false, answered = false, writes = false, has_data = false, has_observed = false;
  source.rewind();
  for (auto batch = source.next(); !batch.empty() && !(answered && has_data && (has_observed || reads == 0));
       batch = source.next()) {
    for (const CompactEvent& event : batch) {
      answered = answered || event.type == EventType::ok;
      const bool is_write = event.f == verb::write || event.f == verb::put;
      writes = writes || is_write;
      reads += event.type == EventType::invoke && verb::reads(event.f) ? 1 : 0;
      has_observed = has_observed || (event.type == EventType::ok && !is_write);
      has_data = has_data || !event.value.is_nil() || !(is_write || verb::reads(event.f) || event.f == verb::remove);
      uncertain += event.type == EventType::info ? 1 : 0;
      if (event.type != EventType::invoke) continue;
      ++calls;
      asks = asks || !is_write;
    }
  }
  source.rewind();
  if (answered && writes && !has_data) {
    return "no read or write has a value; if the values are in other fields, pass --field value=FIELD --field "
           "result=FIELD";
  }
  if (answered && reads >= decisive_reads && !has_observed)
    return "no read succeeded, so nothing shows whether the writes were kept";
  if (answered || (uncertain > 0 && !asks)) return "";
  if (calls == 0) return "the history contains no operations";
  if (calls == 1) return "the only operation did not succeed";
  return fmt::format("none of the {} operations succeeded", calls);
}

}  // namespace ordeal::checker
