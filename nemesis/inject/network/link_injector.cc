// Injects partitions with iptables in each node's network namespace. Partitions may overlap: each has its own chains
// (iptables_rules.h), and healing one removes only these.

#include <fmt/format.h>

#include <cassert>
#include <map>
#include <stdexcept>
#include <utility>

#include "nemesis/inject/injectors.h"
#include "nemesis/inject/network/iptables_rules.h"
#include "nemesis/inject/network/link_rules.h"

namespace ordeal::nemesis {
namespace {

class LinkInjector final : public Injector {
 public:
  explicit LinkInjector(Cluster& cluster) : cluster_(cluster), rules_(cluster) {}

  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override;
  Evidence heal(std::uint64_t id) override;

 private:
  LinkRules::RulesFor mending(std::uint64_t id) const {
    return [this, id](const Node& receiver) { return rules_to_mend(id, rules_.hook_of(receiver)); };
  }
  Evidence count(std::uint64_t id, const Grudge& grudge, const std::vector<std::string>& saved) const;

  Cluster& cluster_;
  LinkRules rules_;
  std::map<std::uint64_t, Grudge> active_;
};

// Removes nodes that drop nothing.
Grudge without_empty(Grudge grudge) {
  std::erase_if(grudge, [](const auto& entry) { return entry.second.empty(); });
  return grudge;
}

Evidence LinkInjector::inject(std::uint64_t id, const Fault& fault, const Aim& aim) {
  assert(std::holds_alternative<Partition>(fault));
  const Grudge grudge = without_empty(aim.grudge);
  const bool is_new = active_.emplace(id, grudge).second;
  assert(is_new);
  if (grudge.empty()) return {.note = "no link was selected"};
  try {
    const std::optional<std::uint16_t> port = rules_.port_of(std::get<Partition>(fault).scope);
    rules_.add(rules_.receivers(grudge, [&](const Node& receiver) {
      return rules_to_cut(id, rules_.addresses(grudge.at(receiver)), port, rules_.hook_of(receiver));
    }));
  } catch (const std::runtime_error& error) {
    rules_.take_back(grudge, mending(id));
    active_.erase(id);
    throw std::runtime_error(fmt::format("cannot inject partition #{}: {}", id, error.what()));
  }
  return {.counts = {{"links_cut", static_cast<std::int64_t>(count_links(grudge))}, {"dropped_packets", 0}},
          .note = "packet counts follow when the fault heals"};
}

Evidence LinkInjector::count(std::uint64_t id, const Grudge& grudge, const std::vector<std::string>& saved) const {
  std::int64_t dropped = 0, silent_links = 0;
  std::string silent;
  auto text = saved.begin();
  for (const auto& [receiver, senders] : grudge) {
    const auto packets = packets_dropped(id, *text++, rules_.hook_of(receiver));
    for (const Node& sender : senders) {
      const auto found = packets.find(cluster_.address(sender));
      const std::int64_t on_link = found == packets.end() ? 0 : found->second;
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
  const auto active = active_.find(id);
  assert(active != active_.end());
  const Grudge grudge = active->second;
  if (grudge.empty()) {
    active_.erase(active);
    return {.note = "no link was selected"};
  }
  try {
    const Evidence evidence = count(id, grudge, rules_.saved(grudge));
    rules_.remove(id, grudge, mending(id), "filter");
    active_.erase(active);
    return evidence;
  } catch (const std::runtime_error& error) {
    throw std::runtime_error(fmt::format("cannot heal partition #{}: {}", id, error.what()));
  }
}

}  // namespace

Injector& injector_of(KindTag<Partition>, Injectors& all) {
  return all.only<LinkInjector>(all.cluster);
}

}  // namespace ordeal::nemesis
