#include "nemesis/plan/faults/packets.h"

#include <algorithm>

#include "nemesis/plan/targets.h"

namespace ordeal::nemesis {

const Words<PacketKind>& words(PacketKind) {
  static const Words<PacketKind> table{
      {PacketKind::delay, "delay", "Delay every packet by `delay`, varied by `jitter`"},
      {PacketKind::loss, "loss", "Drop a share (`percent`) of the packets"},
      {PacketKind::duplicate, "duplicate", "Deliver a share (`percent`) of the packets twice"},
      {PacketKind::reorder, "reorder",
       "Let a share (`percent`) of the packets overtake the rest, which are held for `delay`"},
      {PacketKind::corrupt, "corrupt",
       "Flip a bit in a share (`percent`) of the packets; the receiving kernel drops them"},
      {PacketKind::corrupt_payload, "corrupt-payload",
       "Flip a payload bit and fix the checksum, so the application receives bad data (between nodes only)"},
      {PacketKind::rate, "rate", "Limit the bandwidth to `kbit`, with a queue of 1000 packets"},
      {PacketKind::reset, "reset",
       "Reset all existing connections, then every connection that gets older than `period`"},
      {PacketKind::late, "late",
       "Hold a connection's data for `period` and reset the sender, so that its next connection overtakes the data"},
  };
  return table;
}

const Words<LinkChoice>& words(LinkChoice) {
  static const Words<LinkChoice> table{
      {LinkChoice::all, "all", "All links"},
      {LinkChoice::one_link, "one-link", "One random link, in one direction"},
      {LinkChoice::one_node, "one-node", "All links to and from one random node"},
      {LinkChoice::leader, "leader", "All links to and from the leader"},
      {LinkChoice::from_leader, "from-leader", "All links from the leader"},
      {LinkChoice::to_leader, "to-leader", "All links to the leader"},
      {LinkChoice::random, "random", "Each directed link with probability 0.5"},
  };
  return table;
}

const Words<Distribution>& words(Distribution) {
  static const Words<Distribution> table{
      {Distribution::normal, "normal", "Normal distribution with standard deviation `jitter`"},
      {Distribution::uniform, "uniform", "Uniform distribution within `delay` plus or minus `jitter`"},
      {Distribution::pareto, "pareto", "Long-tailed distribution with standard deviation `jitter`"},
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
