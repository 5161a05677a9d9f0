#include "harness/verdict/diagnosis/isolations.h"

#include <algorithm>
#include <vector>

#include "nemesis/plan/voting_group.h"

namespace ordeal::harness {
namespace {

nemesis::Nodes nodes_listed_in(const checker::Value& value) {
  nemesis::Nodes nodes;
  if (const auto* list = value.get_if<checker::List>()) {
    for (const checker::Value& element : *list) {
      if (const auto* name = element.get_if<std::string>()) nodes.insert(*name);
    }
  }
  return nodes;
}

}  // namespace

void Isolations::observe(const checker::Event& event) {
  if (event.process != checker::nemesis_process) return;
  const checker::Value* voters = event.value.find("voters");
  const auto* grudge = event.value.find_as<checker::Map>("grudge");
  const auto id = event.value.field_or<std::int64_t>("id");
  if (voters != nullptr) {
    voters_ = nodes_listed_in(*voters);
    nodes_.insert(voters_.begin(), voters_.end());
  } else if (grudge == nullptr) {
    return;
  } else if (event.value.text_at("phase") == "injected") {
    for (const auto& [receiver, senders] : *grudge) partitions_[id][receiver] = nodes_listed_in(senders);
  } else {
    partitions_.erase(id);
  }
  const auto* began = event.value.find_as<std::int64_t>("began_ns");
  for (const std::string& node : nodes_) {
    auto& changes = changes_[node];
    const bool isolated = is_isolated(node);
    if (isolated == (!changes.empty() && changes.rbegin()->second)) continue;
    const bool ends_earlier = !isolated && began != nullptr;
    changes[ends_earlier ? std::max(std::chrono::nanoseconds(*began), changes.rbegin()->first) : event.time] = isolated;
  }
}

bool Isolations::is_isolated(const std::string& node) const {
  std::vector<std::string> sources{node};
  for (std::size_t next = 0; next < sources.size(); ++next) {
    for (const std::string& sender : nodes_) {
      const auto drops = [&](const auto& partition) {
        const auto senders = partition.second.find(sources[next]);
        return senders != partition.second.end() && senders->second.contains(sender);
      };
      if (std::ranges::count(sources, sender) == 0 && std::ranges::none_of(partitions_, drops))
        sources.push_back(sender);
    }
  }
  return !voters_.empty() && !nemesis::VotingGroup(voters_).has_majority_in(sources);
}

bool Isolations::throughout(const std::string& node, std::chrono::nanoseconds from, std::chrono::nanoseconds to) const {
  const auto changes = changes_.find(node);
  if (changes == changes_.end()) return false;
  const auto next = changes->second.upper_bound(from);
  return next != changes->second.begin() && std::prev(next)->second &&
         (next == changes->second.end() || next->first > to);
}

}  // namespace ordeal::harness
