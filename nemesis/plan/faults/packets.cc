#include "nemesis/plan/faults/packets.h"

#include <algorithm>

#include "nemesis/plan/targets.h"

namespace ordeal::nemesis {

const Words<PacketKind>& words(PacketKind) {
  static const Words<PacketKind> table{
      {PacketKind::delay, "delay", "each packet comes later by delay, more or less by jitter"},
      {PacketKind::loss, "loss", "percent of the packets never come"},
      {PacketKind::duplicate, "duplicate", "percent of the packets come twice"},
      {PacketKind::reorder, "reorder", "percent of the packets overtake the others, which come later by delay"},
      {PacketKind::corrupt, "corrupt", "percent of the packets have a bit flipped; the receiving kernel drops them"},
      {PacketKind::corrupt_payload, "corrupt-payload",
       "the same with mended checksums, so that programs get them; between nodes only"},
      {PacketKind::rate, "rate", "no more than kbit a second pass; a queue of 1000 packets waits"},
      {PacketKind::reset, "reset", "connections older than period, and all at first, are reset at both ends"},
      {PacketKind::late, "late",
       "what a connection carries is held up for period and its sender reset, so that its next one overtakes it"},
  };
  return table;
}

const Words<LinkChoice>& words(LinkChoice) {
  static const Words<LinkChoice> table{
      {LinkChoice::all, "all", "every link"},
      {LinkChoice::one_link, "one-link", "one link, one way"},
      {LinkChoice::one_node, "one-node", "what one node sends and gets"},
      {LinkChoice::leader, "leader", "what the leader sends and gets"},
      {LinkChoice::from_leader, "from-leader", "what the leader sends"},
      {LinkChoice::to_leader, "to-leader", "what the leader gets"},
      {LinkChoice::random, "random", "each directed link with a probability of one half"},
  };
  return table;
}

const Words<Distribution>& words(Distribution) {
  static const Words<Distribution> table{
      {Distribution::normal, "normal", "jitter is the standard deviation"},
      {Distribution::uniform, "uniform", "within jitter, before and after"},
      {Distribution::pareto, "pareto", "jitter is the standard deviation; a few come very late"},
  };
  return table;
}

Aim Packets::aim(const ClusterView& view, std::uint64_t draw) const {
  return {.links = links_of(*this, view, draw)};
}

std::vector<Packets> PacketsSpec::choices() const {
  std::vector<Packets> packets;
  for (const PacketKind kind : kinds) {
    for (const LinkChoice choice : links) packets.push_back({kind, choice, scope, settings});
  }
  return packets;
}

bool PacketsSpec::fit(const ClusterView& view) {
  std::erase_if(kinds, [&](PacketKind kind) { return links_of({kind, LinkChoice::all, scope, {}}, view, 0).empty(); });
  return !kinds.empty();
}

// A message that arrives after an election timeout usually belongs to an earlier term. That timeout may be unknown, so
// a delay of 5 ms is as likely as one of a second.
std::optional<DurationRange> PacketsSpec::vary(Draw& draw) {
  using std::chrono::milliseconds;
  settings.delay = draw.spread(milliseconds(5), milliseconds(1000));
  settings.jitter = settings.delay / 4;
  settings.period = draw.spread(milliseconds(50), milliseconds(1000));
  settings.percent = draw.between(5, 64);
  if (draw.heads()) scope = Scope::nodes;
  return std::nullopt;
}

void PacketsSpec::scale(std::chrono::nanoseconds election_timeout, std::chrono::nanoseconds longest) {
  using std::chrono::milliseconds;
  const double factor = election_timeout / std::chrono::duration<double, std::milli>(300);  // up to three timeouts
  for (std::chrono::nanoseconds* time : {&settings.delay, &settings.period}) {
    *time = std::min<std::chrono::nanoseconds>(std::chrono::ceil<milliseconds>(*time * factor), longest);
  }
  settings.jitter = settings.delay / 4;
}

}  // namespace ordeal::nemesis
