#include "checker/linearizability/revisions/open_changes.h"

#include <algorithm>
#include <tuple>

namespace ordeal::checker {
namespace {

std::tuple<KeyId, std::uint64_t, bool> what(const StoreChange& change) {
  return {change.key, change.makes.bits(), change.f == verb::cas};
}

}  // namespace

OpenChanges::OpenChanges(const RevisionFacts& facts)
    : facts_(facts), taken_(facts.open.size() + 1), is_removed_(facts.keys), is_claimed_(facts.keys) {
  for (std::uint32_t i = 0; i < facts.open.size(); ++i) {
    if (facts.open[i].claim == StoreChange::any) {
      by_effect_.push_back(i);
    } else {
      is_claimed_[facts.open[i].key] = true;
    }
  }
  std::stable_sort(by_effect_.begin(), by_effect_.end(),
                   [&](std::uint32_t a, std::uint32_t b) { return what(facts.open[a]) < what(facts.open[b]); });
  for (const StoreObservation& seen : facts.observations) {
    if (seen.f == verb::remove && facts.is_gap(seen.revision)) is_removed_[seen.key] = true;
  }
}

std::uint32_t OpenChanges::take(KeyId key, Atom makes, Revision revision) {
  for (const bool cas : {false, true}) {
    const auto wanted = std::tuple(key, makes.bits(), cas);
    const auto begin = std::partition_point(by_effect_.begin(), by_effect_.end(),
                                            [&](std::uint32_t i) { return what(facts_.open[i]) < wanted; });
    const auto end = std::partition_point(begin, by_effect_.end(), [&](std::uint32_t i) {
      return what(facts_.open[i]) == wanted && facts_.in_time(facts_.open[i].called, revision);
    });
    const std::uint32_t last = taken_.last_up_to(static_cast<std::uint32_t>(end - by_effect_.begin()));
    if (last <= static_cast<std::uint32_t>(begin - by_effect_.begin())) continue;
    taken_.take(last);
    return by_effect_[last - 1];
  }
  return RevisionFacts::nobody;
}

bool OpenChanges::anyone(KeyId key, Atom makes, bool is_other, Revision revision) const {
  if (is_claimed_[key] || (is_removed_[key] && (is_other || makes.is_nil()))) return true;
  for (const bool cas : {false, true}) {
    const auto wanted = is_other ? std::tuple(key, std::uint64_t{0}, false) : std::tuple(key, makes.bits(), cas);
    const auto first = std::partition_point(by_effect_.begin(), by_effect_.end(),
                                            [&](std::uint32_t i) { return what(facts_.open[i]) < wanted; });
    if (first == by_effect_.end() || facts_.open[*first].key != key) continue;
    if (is_other) return true;
    if (what(facts_.open[*first]) == wanted && facts_.in_time(facts_.open[*first].called, revision)) return true;
  }
  return false;
}

}  // namespace ordeal::checker
