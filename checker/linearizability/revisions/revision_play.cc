#include "checker/linearizability/revisions/revision_play.h"

#include <algorithm>
#include <optional>
#include <tuple>

namespace ordeal::checker {
namespace {

struct Held {
  Atom value = {};
  Revision modified = 0;  // 0: the key does not exist
};

class Play {
 public:
  Play(const RevisionFacts& facts, const GapPlan& plan, std::uint64_t most_steps)
      : facts_(facts), plan_(plan), steps_left_(most_steps), keys_(facts.keys) {
    if (!plan.makers.empty()) find_kinds();
  }

  OrderResult::Answer run() {
    if (!observe(0, RevisionFacts::nobody)) return OrderResult::Answer::not_linearizable;
    for (Revision revision = 1; revision <= facts_.last(); ++revision) {
      if (!facts_.is_gap(revision)) {
        if (make(facts_.certain[facts_.makers[revision]], revision) && observe(revision, RevisionFacts::nobody))
          continue;
      } else {
        choices_.push_back({.gap = revision, .changes = changes_.size()});
      }
      revision = choose();
      if (revision == 0)
        return steps_left_ == 0 ? OrderResult::Answer::not_applicable : OrderResult::Answer::not_linearizable;
    }
    return OrderResult::Answer::linearizable;
  }

 private:
  // Open changes with the same effect. The first one called is used first, as it is early enough whenever others are.
  struct Kind {
    std::vector<std::uint32_t> members = {};
    std::size_t used = 0;
  };
  // Which change made a gap: the number of a kind, or, for an answered delete, the number of kinds plus its index.
  struct Choice {
    Revision gap = 0;
    std::size_t changes = 0;  // the size of changes_ before it
    std::uint32_t tried = 0;
    std::uint32_t maker = RevisionFacts::nobody;
    bool uses_kind = false;  // the maker is a kind, and one of its members is in use
  };
  struct Change {
    KeyId key = no_key;
    Held before;
  };

  void find_kinds();
  Revision choose();
  std::optional<std::uint32_t> next_maker(Choice& choice) const;
  bool take(std::uint32_t maker, Revision gap);
  void take_back(Choice& choice);
  bool make(const StoreChange& change, Revision revision);
  bool observe(Revision revision, std::uint32_t maker);
  bool holds(const StoreObservation& seen) const;
  std::uint32_t planned(Revision gap) const {
    const std::uint32_t maker = plan_.makers[gap];
    if (maker == RevisionFacts::nobody) return RevisionFacts::nobody;
    const auto open = static_cast<std::uint32_t>(facts_.open.size());
    return maker < open ? kind_of_[maker] : maker - open + static_cast<std::uint32_t>(kinds_.size());
  }

  const RevisionFacts& facts_;
  const GapPlan& plan_;
  std::uint64_t steps_left_;
  std::vector<Held> keys_;
  std::vector<Kind> kinds_;
  std::vector<std::uint32_t> kind_of_;  // for each open change
  std::vector<Choice> choices_;
  std::vector<Change> changes_;  // made since the first choice, to undo them
};

void Play::find_kinds() {
  std::vector<std::uint32_t> order(facts_.open.size());
  for (std::uint32_t i = 0; i < order.size(); ++i) order[i] = i;
  const auto effect = [&](std::uint32_t i) {
    const StoreChange& change = facts_.open[i];
    return std::tuple(change.key, change.f, change.makes.bits(), change.expects.bits(), change.claim);
  };
  std::stable_sort(order.begin(), order.end(), [&](std::uint32_t a, std::uint32_t b) { return effect(a) < effect(b); });
  kind_of_.resize(order.size());
  for (std::size_t at = 0; at < order.size(); ++at) {
    if (at == 0 || !facts_.open[order[at - 1]].same_effect(facts_.open[order[at]])) kinds_.emplace_back();
    kinds_.back().members.push_back(order[at]);
    kind_of_[order[at]] = static_cast<std::uint32_t>(kinds_.size() - 1);
  }
}

// Assigns another maker to the latest gap that has one left. Returns that gap; 0: no maker or no step is left.
Revision Play::choose() {
  while (!choices_.empty()) {
    Choice& choice = choices_.back();
    take_back(choice);
    while (const std::optional<std::uint32_t> maker = next_maker(choice)) {
      if (steps_left_ == 0 || --steps_left_ == 0) return 0;
      choice.maker = *maker;
      if (take(*maker, choice.gap)) return choice.gap;
      take_back(choice);
    }
    choices_.pop_back();
  }
  return 0;
}

// First the planned maker, then the deletes that were answered with this revision, then all others.
std::optional<std::uint32_t> Play::next_maker(Choice& choice) const {
  const std::uint32_t first = planned(choice.gap);
  const auto kinds = static_cast<std::uint32_t>(kinds_.size());
  const std::uint32_t begin = facts_.observations_from[choice.gap];
  const std::uint32_t seen = facts_.observations_from[choice.gap + 1] - begin;
  if (choice.tried++ == 0 && first != RevisionFacts::nobody) return first;
  for (; choice.tried <= seen + kinds + 1; ++choice.tried) {
    const std::uint32_t other = choice.tried - 2;
    const std::uint32_t maker = other < seen ? kinds + begin + other : other - seen;
    if (choice.tried < 2 || maker == first) continue;
    if (other < seen && facts_.observations[begin + other].f != verb::remove) continue;
    return maker;
  }
  return std::nullopt;
}

// Whether this maker leads to what was seen at the revision.
bool Play::take(std::uint32_t maker, Revision gap) {
  if (maker >= kinds_.size()) {
    const auto i = static_cast<std::uint32_t>(maker - kinds_.size());
    const StoreObservation& removal = facts_.observations[i];
    const StoreChange change{.key = removal.key, .f = verb::remove, .called = removal.called};
    return facts_.in_time(removal.called, gap) && make(change, gap) && observe(gap, i);
  }
  Kind& kind = kinds_[maker];
  if (kind.used == kind.members.size()) return false;
  const StoreChange& change = facts_.open[kind.members[kind.used]];
  if (!facts_.in_time(change.called, gap) || (change.claim != StoreChange::any && change.claim != gap)) return false;
  ++kind.used;
  choices_.back().uses_kind = true;
  return make(change, gap) && observe(gap, RevisionFacts::nobody);
}

void Play::take_back(Choice& choice) {
  for (; changes_.size() > choice.changes; changes_.pop_back()) keys_[changes_.back().key] = changes_.back().before;
  if (choice.uses_kind) --kinds_[choice.maker].used;
  choice.uses_kind = false;
}

bool Play::make(const StoreChange& change, Revision revision) {
  Held& held = keys_[change.key];
  if (change.f == verb::cas && held.value != change.expects) return false;
  if (change.f == verb::remove && held.modified == 0) return false;
  if (!choices_.empty()) changes_.push_back({.key = change.key, .before = held});
  held = change.f == verb::remove ? Held() : Held{.value = change.makes, .modified = revision};
  return true;
}

// Whether all answers at this revision agree with the store, except for that of the delete that made it.
bool Play::observe(Revision revision, std::uint32_t maker) {
  for (std::uint32_t i = facts_.observations_from[revision]; i < facts_.observations_from[revision + 1]; ++i) {
    if (steps_left_ > 0) --steps_left_;
    if (i != maker && !holds(facts_.observations[i])) return false;
  }
  return true;
}

bool Play::holds(const StoreObservation& seen) const {
  const Held& held = keys_[seen.key];
  if (seen.f == verb::remove) return held.modified == 0;
  if (seen.f == verb::cas) return held.value != seen.value;
  if (!seen.value.is_absent() && seen.value != held.value) return false;
  return seen.modified == StoreObservation::unsaid || seen.modified == held.modified;
}

}  // namespace

OrderResult::Answer play_revisions(const RevisionFacts& facts, const GapPlan& plan, std::uint64_t most_steps) {
  return Play(facts, plan, most_steps).run();
}

}  // namespace ordeal::checker
