#include "simulator/model/network.h"

namespace ordeal::simulator {

using namespace std::chrono_literals;

Time Network::send(const Segment& segment, Time not_before) {
  constexpr Latency between_hosts{100us, 600us, 10ms, 200}, within_host{10us, 50us, 50us, 1};
  const bool is_local = segment.from.ip == segment.to.ip;
  const std::uint64_t link = std::uint64_t{segment.from.ip} << 32 | segment.to.ip;
  RandomStream& random = links_.try_emplace(link, random_.child(link)).first->second;
  const Time arrival = std::max(not_before, agenda_.now() + random.duration(is_local ? within_host : between_hosts));
  if (!is_local) {
    for (const auto& tap : interface(segment.from.ip).taps) tap(segment, /*is_outgoing=*/true);
  }
  agenda_.at(arrival, [this, segment, is_local] { is_local ? deliver_(segment) : arrive(segment); });
  return arrival;
}

void Network::arrive(const Segment& segment) {
  for (const auto& tap : interface(segment.to.ip).taps) tap(segment, /*is_outgoing=*/false);
  if (!is_queued(segment, watch)) resume(segment, watch);
}

void Network::resume(const Segment& segment, Stage passed) {
  const bool is_counted = segment.is_datagram || segment.has(Segment::syn | Segment::push);
  Counts* const counts = is_counted ? interface(segment.to.ip).counts[segment.from.ip] : nullptr;
  if (passed == watch) {
    if (counts != nullptr) ++counts->sent;
    if (is_queued(segment, impair)) return;
  }
  if (matches(segment, drop)) return;
  if (counts != nullptr) ++counts->delivered;
  deliver_(segment);
}

// Every matching rule counts the segment, so that overlapping partitions have separate evidence.
bool Network::matches(const Segment& segment, Stage stage) {
  const auto fits = [](auto wanted, auto actual) { return wanted == 0 || wanted == actual; };
  bool any = false;
  for (Rule& rule : interface(segment.to.ip).rules) {
    if (rule.stage != stage || !fits(rule.source, segment.from.ip)) continue;
    if (!fits(rule.from_port, segment.from.port) || !fits(rule.to_port, segment.to.port)) continue;
    if (segment.is_datagram && (rule.from_port != 0 || rule.to_port != 0)) continue;
    ++rule.hits;
    any = true;
  }
  return any;
}

bool Network::is_queued(const Segment& segment, Stage stage) {
  const auto& queue = interface(segment.to.ip).queues.at(stage);
  return queue && matches(segment, stage) && queue(segment);
}

}  // namespace ordeal::simulator
