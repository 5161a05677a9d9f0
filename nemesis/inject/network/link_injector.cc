// Injects partitions with the firewall of each receiver. Partitions may overlap, since each has its own rules.

#include <fmt/format.h>

#include <map>
#include <stdexcept>

#include "nemesis/inject/injectors.h"
#include "nemesis/inject/network/link_rules.h"

namespace ordeal::nemesis {
namespace {

class LinkInjector final : public Injector {
 public:
  explicit LinkInjector(Cluster& cluster) : cluster_(cluster), rules_(cluster) {}

  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override;
  Evidence heal(std::uint64_t id) override;

 private:
  Evidence count(const Grudge& grudge, LinkRules::Dropped packets) const;

  Cluster& cluster_;
  LinkRules rules_;
  std::map<std::uint64_t, Grudge> active_;
};

Evidence LinkInjector::inject(std::uint64_t id, const Fault& fault, const Aim& aim) {
  try {
    rules_.add(id, rules_.for_links(RuleSet::Action::drop, aim.grudge, std::get<Partition>(fault).scope));
  } catch (const std::runtime_error& error) {
    throw std::runtime_error(fmt::format("cannot inject partition #{}: {}", id, error.what()));
  }
  active_[id] = aim.grudge;
  const auto links = static_cast<std::int64_t>(count_links(aim.grudge));
  if (links == 0) return {.note = "no link was selected"};
  return {.counts = {{"links_cut", links}, {"dropped_packets", 0}},
          .note = "packet counts follow when the fault heals"};
}

Evidence LinkInjector::count(const Grudge& grudge, LinkRules::Dropped packets) const {
  if (count_links(grudge) == 0) return {.note = "no link was selected"};
  std::int64_t dropped = 0, silent_links = 0;
  std::string silent;
  for (const auto& [receiver, senders] : grudge) {
    for (const Node& sender : senders) {
      const std::int64_t on_link = packets[receiver][cluster_.address(sender)];
      dropped += on_link;
      if (on_link > 0) continue;
      ++silent_links;
      silent += fmt::format("{}{}>{}", silent.empty() ? "" : ", ", sender, receiver);
    }
  }
  Evidence evidence{.effect = dropped > 0};
  const auto links = static_cast<std::int64_t>(count_links(grudge));
  evidence.counts = {{"links_cut", links}, {"links_that_dropped", links - silent_links}, {"dropped_packets", dropped}};
  if (dropped == 0)
    evidence.note = "no packets were sent over the cut links";
  else if (silent_links > 0)
    evidence.note = "cut links without traffic: " + silent;
  return evidence;
}

Evidence LinkInjector::heal(std::uint64_t id) {
  try {
    return count(take_out(active_, id), rules_.remove(id));
  } catch (const std::runtime_error& error) {
    throw std::runtime_error(fmt::format("cannot heal partition #{}: {}", id, error.what()));
  }
}

}  // namespace

Injector& injector_of(KindTag<Partition>, Injectors& all) {
  return all.only<LinkInjector>(all.cluster);
}

}  // namespace ordeal::nemesis
