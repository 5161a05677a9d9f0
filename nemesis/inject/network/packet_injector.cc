// Injects delays, losses, duplicates and so on through a kernel queue in the namespace of each receiver. Like
// partitions they act on the receiving side, since a sender could notice if its own kernel dropped a packet.

#include <fmt/format.h>

#include <cassert>
#include <map>
#include <stdexcept>
#include <utility>

#include "nemesis/inject/injectors.h"
#include "nemesis/inject/network/link_rules.h"
#include "nemesis/inject/network/packet_delays.h"
#include "nemesis/inject/network/queue_rules.h"

namespace ordeal::nemesis {
namespace {

class PacketInjector final : public Injector {
 public:
  explicit PacketInjector(Cluster& cluster) : cluster_(cluster), rules_(cluster) {}

  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override;
  Evidence heal(std::uint64_t id) override;

 private:
  struct Active {
    Packets fault;
    Grudge links;
  };
  std::string chain() const { return cluster_.on_host() ? hook_on_host().chain : Hook().chain; }
  LinkRules::RulesFor removal(std::uint64_t id) const {
    return [this, id](const Node&) { return rules_to_unqueue(id, chain()); };
  }
  std::vector<InNode> with_rules(std::uint64_t id, const Active& active);

  Cluster& cluster_;
  LinkRules rules_;
  PacketDelays delays_;
  std::map<std::uint64_t, Active> active_;
};

// How many packets were affected in the way that this kind of fault is meant for.
std::int64_t effects_of(PacketKind kind, const LinkCounts& counts) {
  switch (kind) {
    case PacketKind::delay:
    case PacketKind::rate:
      return counts.delayed;
    case PacketKind::loss:
      return counts.lost;
    case PacketKind::duplicate:
      return counts.duplicated;
    case PacketKind::reorder:
    case PacketKind::late:
      return counts.overtaken;
    case PacketKind::reset:
      return counts.resets;
    case PacketKind::corrupt:
    case PacketKind::corrupt_payload:
      return counts.corrupted;
  }
  return 0;
}

Evidence evidence_of(const Packets& fault, const PacketDelays::Counts& counts) {
  Evidence evidence;
  LinkCounts all;
  std::int64_t links_with_effect = 0;
  std::string by_link;
  for (const auto& [link, one] : counts) {
    const std::int64_t effects = effects_of(fault.kind, one);
    links_with_effect += effects > 0 ? 1 : 0;
    all.seen += one.seen, all.delayed += one.delayed, all.lost += one.lost, all.duplicated += one.duplicated;
    all.overtaken += one.overtaken, all.corrupted += one.corrupted, all.held += one.held;
    all.resets += one.resets;
    by_link += fmt::format("{}{}>{} {} of {}", by_link.empty() ? "" : ", ", link.first, link.second, effects, one.seen);
  }
  evidence.effect = links_with_effect > 0;
  evidence.counts = {{"links", static_cast<std::int64_t>(counts.size())},
                     {"links_with_effect", links_with_effect},
                     {"packets", all.seen}};
  const std::pair<const char*, std::int64_t> kinds[] = {{"delayed", all.delayed},       {"lost", all.lost},
                                                        {"duplicated", all.duplicated}, {"overtaken", all.overtaken},
                                                        {"corrupted", all.corrupted},   {"resets", all.resets}};
  for (const auto& [name, count] : kinds) {
    if (count > 0) evidence.counts.emplace_back(name, count);
  }
  if (all.delayed > 0) evidence.counts.emplace_back("mean_delay_us", all.held.count() / all.delayed / 1000);
  evidence.note = all.seen == 0 ? "no packets were sent over the selected links" : by_link;
  return evidence;
}

// Opens the queues, and prepares the rules that lead packets to them.
std::vector<InNode> PacketInjector::with_rules(std::uint64_t id, const Active& active) {
  const std::optional<std::uint16_t> port = rules_.port_of(active.fault.scope);
  std::vector<InNode> in_nodes = rules_.receivers(active.links);
  for (InNode& in_node : in_nodes) {
    delays_.listen(in_node.node, in_node.network_namespace);
    const Nodes& senders = active.links.at(in_node.node);
    for (const Node& sender : senders) {
      delays_.strike(id, {sender, in_node.node, cluster_.address(sender), port}, active.fault);
    }
    in_node.rules = rules_to_queue(id, rules_.addresses(senders), port, chain());
  }
  return in_nodes;
}

Evidence PacketInjector::inject(std::uint64_t id, const Fault& fault, const Aim& aim) {
  const Active& active = active_[id] = {std::get<Packets>(fault), aim.links};
  try {
    rules_.add(with_rules(id, active));
  } catch (const std::runtime_error& error) {
    delays_.stop(id);
    rules_.take_back(active.links, removal(id));
    active_.erase(id);
    throw std::runtime_error(fmt::format("cannot inject packet fault #{}: {}", id, error.what()));
  }
  const auto links = static_cast<std::int64_t>(count_links(aim.links));
  return {.counts = {{"links", links}}, .note = "packet counts follow when the fault heals"};
}

Evidence PacketInjector::heal(std::uint64_t id) {
  const auto found = active_.find(id);
  assert(found != active_.end());
  const Active active = found->second;
  try {
    rules_.remove(id, active.links, removal(id), "mangle");
  } catch (const std::runtime_error& error) {
    throw std::runtime_error(fmt::format("cannot heal packet fault #{}: {}", id, error.what()));
  }
  const Evidence evidence = evidence_of(active.fault, delays_.counts(id));
  delays_.stop(id);
  active_.erase(found);
  return evidence;
}

}  // namespace

Injector& injector_of(KindTag<Packets>, Injectors& all) {
  return all.only<PacketInjector>(all.cluster);
}

}  // namespace ordeal::nemesis
