#include "checker/linearizability/revisions/gap_plan.h"

#include <algorithm>

#include "checker/linearizability/revisions/gap_fillers.h"
#include "checker/linearizability/revisions/open_changes.h"

namespace ordeal::checker {
namespace {

constexpr Revision unsaid = StoreObservation::unsaid;

// Thrown if nothing can have made the gaps. `calls`: when the operations were called that prove it.
struct NoPlan {
  std::vector<std::uint32_t> calls = {};
};
// Stands for the initial state instead of a call.
constexpr std::uint32_t at_the_begin = std::numeric_limits<std::uint32_t>::max();

// What a key held after the revision `at`, or must have held.
struct Content {
  Atom value = {};
  Revision modified = unsaid;  // the revision that made it; 0: the key did not exist
  Revision at = 0;
  bool is_other = false;  // the key held anything but `value`
  bool certain = true;
  std::uint32_t called = at_the_begin;            // the operation that tells so
  std::uint32_t removal = RevisionFacts::nobody;  // an answered delete at that revision, which may have removed the key
};

struct Point {
  KeyId key = no_key;
  Revision revision = 0;
  std::uint32_t index = 0;  // into facts.certain, facts.open or facts.observations
  enum class Kind : std::uint8_t { certain, open, observed } kind = Kind::certain;

  bool is_change() const { return kind != Kind::observed; }
};

// Both say which revision made the value, and these differ.
bool is_of_another(const Content& need, const Content& before) {
  return need.modified != unsaid && need.modified > 0 && before.modified != unsaid && need.modified != before.modified;
}

// Whether `need` is satisfied if nothing changed the key since `before`.
bool suits(const Content& need, const Content& before) {
  const bool emptied = need.modified == 0 && before.modified != unsaid && before.modified > 0;
  return !is_of_another(need, before) && !emptied && (before.value == need.value) != need.is_other;
}

class Planner {
 public:
  explicit Planner(const RevisionFacts& facts)
      : facts_(facts), open_(facts), free_(facts.makers.size()), sights_(facts.makers.size()) {
    plan_.makers.assign(facts.makers.size(), RevisionFacts::nobody);
    unseen_until_.assign(facts.makers.size(), 0);
  }

  GapPlan run() {
    try {
      if (!enough_changes()) throw NoPlan();
      place_sights();
      for (Revision revision = 1; revision <= facts_.last(); ++revision) {
        if (!facts_.is_gap(revision)) free_.take(revision);
        const bool unseen = facts_.is_gap(revision) && sights_[revision].key == no_sight;
        unseen_until_[revision] = unseen_until_[revision - 1] + (unseen ? 1 : 0);
      }
      go_along_keys();
      fill_gaps(facts_, blocked_, plan_.makers);
    } catch (NoPlan& impossible) {
      plan_.impossible = true;
      plan_.contradiction = std::move(impossible.calls);
    }
    return std::move(plan_);
  }

 private:
  static constexpr KeyId no_sight = std::numeric_limits<KeyId>::max();
  struct Sight {
    KeyId key = no_sight;
    Atom value = {};
    std::uint32_t called = 0;  // the call of the read
  };

  bool enough_changes() const;
  void place_sights();
  void see(const StoreObservation& seen);
  std::vector<Point> points() const;
  void go_along_keys();
  void pass(const Point& point, Content& need);
  void settle(KeyId key, Content& need, const Content& before);
  bool place(KeyId key, Content& need, const Content& before);
  [[noreturn]] void contradict(const Content& need, const Content& before) const;
  Content content(const Point& point) const;
  void block(KeyId key, Revision from, Revision to) {
    if (from < to) blocked_.push_back({.key = key, .from = from, .to = to});
  }
  void plan(Revision revision, std::uint32_t maker) {
    plan_.makers[revision] = maker;
    free_.take(revision);
  }

  const RevisionFacts& facts_;
  GapPlan plan_;
  OpenChanges open_;
  Untaken free_;                             // gaps that have no maker yet
  std::vector<Sight> sights_;                // for each revision: what reads tell about the change that made it
  std::vector<std::uint32_t> unseen_until_;  // for each revision: how many gaps up to it no read tells anything about
  std::vector<BlockedRange> blocked_;
};

// Each gap that no delete can have made needs an open change of its own that was called early enough.
bool Planner::enough_changes() const {
  std::size_t called = 0, gaps = 0;
  for (Revision revision = 1; revision <= facts_.last(); ++revision) {
    while (called < facts_.open.size() && facts_.in_time(facts_.open[called].called, revision)) ++called;
    const auto begin = facts_.observations.begin() + facts_.observations_from[revision];
    const auto end = facts_.observations.begin() + facts_.observations_from[revision + 1];
    const bool removed = std::any_of(begin, end, [](const auto& seen) { return seen.f == verb::remove; });
    gaps += facts_.is_gap(revision) && !removed ? 1 : 0;
    if (gaps > called) return false;
  }
  return true;
}

void Planner::see(const StoreObservation& seen) {
  if (seen.f != verb::get || seen.modified == unsaid || seen.modified == 0 || seen.value.is_absent()) return;
  if (!facts_.is_gap(seen.modified)) {
    const StoreChange& maker = facts_.certain[facts_.makers[seen.modified]];
    if (maker.key != seen.key || maker.makes != seen.value) throw NoPlan{{maker.called, seen.called}};
    return;
  }
  Sight& sight = sights_[seen.modified];
  if (sight.key != no_sight && (sight.key != seen.key || sight.value != seen.value)) {
    throw NoPlan{{sight.called, seen.called}};
  }
  sight = {.key = seen.key, .value = seen.value, .called = seen.called};
}

// Goes by rising revisions. So a change that is chosen for one would have been early enough for all later ones as well,
// and if none is left for a later one, there were too few.
void Planner::place_sights() {
  for (const StoreObservation& seen : facts_.observations) see(seen);
  for (std::uint32_t i = 0; i < facts_.open.size(); ++i) {
    const StoreChange& change = facts_.open[i];
    if (change.claim == StoreChange::any || !facts_.is_gap(change.claim)) continue;
    const Sight& sight = sights_[change.claim];
    const bool fits =
        sight.key == no_sight || (sight.key == change.key && sight.value == change.makes && change.f != verb::remove);
    if (fits && plan_.makers[change.claim] == RevisionFacts::nobody && facts_.in_time(change.called, change.claim)) {
      plan(change.claim, i);
    }
  }
  for (Revision revision = 1; revision <= facts_.last(); ++revision) {
    if (sights_[revision].key == no_sight || plan_.makers[revision] != RevisionFacts::nobody) continue;
    const std::uint32_t maker = open_.take(sights_[revision].key, sights_[revision].value, revision);
    if (maker == RevisionFacts::nobody) throw NoPlan{{sights_[revision].called}};
    plan(revision, maker);
  }
}

// All points sorted by key, each with its last revision first. What was seen at a revision comes before what made it.
std::vector<Point> Planner::points() const {
  std::vector<Point> all;
  all.reserve(facts_.makers.size() + facts_.observations.size());
  for (Revision revision = 1; revision <= facts_.last(); ++revision) {
    const std::uint32_t certain = facts_.makers[revision], planned = plan_.makers[revision];
    if (certain != RevisionFacts::nobody) {
      all.push_back({facts_.certain[certain].key, revision, certain, Point::Kind::certain});
    } else if (planned != RevisionFacts::nobody) {
      all.push_back({facts_.open[planned].key, revision, planned, Point::Kind::open});
    }
  }
  for (std::uint32_t i = 0; i < facts_.observations.size(); ++i) {
    all.push_back({facts_.observations[i].key, facts_.observations[i].revision, i, Point::Kind::observed});
  }
  std::sort(all.begin(), all.end(), [](const Point& a, const Point& b) {
    if (a.key != b.key) return a.key < b.key;
    return a.revision != b.revision ? a.revision > b.revision : a.is_change() < b.is_change();
  });
  return all;
}

Content Planner::content(const Point& point) const {
  if (point.kind == Point::Kind::observed) {
    const StoreObservation& seen = facts_.observations[point.index];
    Content content{.value = seen.value, .modified = seen.modified, .at = seen.revision};
    content.is_other = seen.f == verb::cas;
    content.called = seen.called;
    if (seen.f != verb::remove) return content;
    content.value = {};
    content.modified = 0;
    content.removal = point.index;
    return content;
  }
  const bool certain = point.kind == Point::Kind::certain;
  const StoreChange& change = certain ? facts_.certain[point.index] : facts_.open[point.index];
  return {.value = change.makes,
          .modified = change.f == verb::remove ? 0 : point.revision,
          .at = point.revision,
          .certain = certain || sights_[point.revision].key != no_sight,
          .called = certain ? change.called : sights_[point.revision].called};
}

void Planner::go_along_keys() {
  constexpr Revision nothing = unsaid;
  Content need{.at = nothing};
  KeyId key = no_sight;
  const Content empty{.modified = 0};
  for (const Point& point : points()) {
    if (point.key != key && need.at != nothing) settle(key, need, empty);
    if (point.key != key) need.at = nothing;
    key = point.key;
    pass(point, need);
  }
  if (need.at != nothing) settle(key, need, empty);
}

// `need` is what the key must hold after need.at according to later answers; need.at = unsaid: they demand nothing.
void Planner::pass(const Point& point, Content& need) {
  const Content now = content(point);
  if (!point.is_change()) {
    if (now.value.is_absent()) return;
    // That the key did not hold u tells nothing new if it held v soon after.
    if (now.is_other && need.at != unsaid && !need.is_other && need.value != now.value) return;
    if (need.at != unsaid && !now.is_other) settle(point.key, need, now);
    need = now;
    return;
  }
  if (need.at != unsaid && !now.certain && !suits(need, now)) {
    plan_.makers[point.revision] = RevisionFacts::nobody;  // so another change made this revision
    return;
  }
  if (need.at != unsaid) settle(point.key, need, now);
  need.at = unsaid;
  const StoreChange& change =
      point.kind == Point::Kind::certain ? facts_.certain[point.index] : facts_.open[point.index];
  if (change.f != verb::cas) return;
  need = {.value = change.expects,
          .at = point.revision - 1,
          .certain = point.kind == Point::Kind::certain,
          .called = change.called};
}

// `before` is what the key held at an earlier revision; no change in between is known.
void Planner::settle(KeyId key, Content& need, const Content& before) {
  for (std::size_t rounds = 0; rounds < 8; ++rounds) {
    const bool proof = need.certain && before.certain;
    if (suits(need, before)) return block(key, before.at, need.at);
    if (is_of_another(need, before)) {
      if (proof) contradict(need, before);
      return;
    }
    if (proof && unseen_until_[need.at] == unseen_until_[before.at]) contradict(need, before);
    if (!place(key, need, before)) {
      if (proof && !open_.anyone(key, need.value, need.is_other, need.at)) contradict(need, before);
      return;
    }
    if (need.at == unsaid) return;
  }
}

// Throws with the operations that tell what the key held, and the certain makers of what they saw.
void Planner::contradict(const Content& need, const Content& before) const {
  std::vector<std::uint32_t> calls;
  for (const Content* content : {&need, &before}) {
    if (content->called != at_the_begin) calls.push_back(content->called);
    const bool made = content->modified != unsaid && content->modified > 0 && !facts_.is_gap(content->modified);
    if (made) calls.push_back(facts_.certain[facts_.makers[content->modified]].called);
  }
  throw NoPlan{std::move(calls)};
}

// Finds an open change that makes what is needed, and assigns it to the last possible gap. Then `need` becomes what
// that change itself requires.
bool Planner::place(KeyId key, Content& need, const Content& before) {
  const bool removed =
      need.removal != RevisionFacts::nobody && facts_.in_time(facts_.observations[need.removal].called, need.at);
  if (removed && free_.last_up_to(need.at) == need.at) {
    plan(need.at, static_cast<std::uint32_t>(facts_.open.size()) + need.removal);
    need.at = unsaid;
    return true;
  }
  const Revision gap = free_.last_up_to(need.at);
  if (gap <= before.at || need.is_other) return false;
  const std::uint32_t maker = open_.take(key, need.value, gap);
  if (maker == RevisionFacts::nobody) return false;
  plan(gap, maker);
  block(key, gap, need.at);
  const StoreChange& change = facts_.open[maker];
  need = {.value = change.expects, .at = gap - 1, .certain = false};
  if (change.f != verb::cas) need.at = unsaid;
  return true;
}

}  // namespace

GapPlan plan_gaps(const RevisionFacts& facts) {
  return Planner(facts).run();
}

}  // namespace ordeal::checker
