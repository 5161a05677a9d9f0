// Compares the check of watches with a slow twin that works by brute force: it tries all revisions that the changes of
// a small history may have got, plays the store for each, and looks whether every watch could have been told what it
// was.

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "checker/testing/histories.h"
#include "checker/testing/judged.h"
#include "checker/testing/small_histories.h"
#include "checker/watch/watch_check.h"

namespace ordeal::checker {
namespace {

using Keys = std::map<std::string, std::optional<int>>;  // nothing: deleted, or absent

struct TestedChange {
  Keys sets;
  std::size_t called = 0, returned = 0;  // 0: never
  EventType type = EventType::info;
  int revision = 0;  // 0: none
};

struct TestedEvent {
  int revision = 0;
  std::string key;
  std::optional<int> value, previous;
  bool operator==(const TestedEvent&) const = default;
};

struct TestedWatch {
  int from = 0;
  std::size_t called = 0, returned = 0;
  std::vector<TestedEvent> reported = {};
};

struct SmallHistory {
  std::vector<TestedChange> changes;
  std::vector<TestedWatch> watches;
};

// What watchers should be told if the changes take effect at these revisions; 0: never.
std::vector<TestedEvent> played(const SmallHistory& history, const std::vector<int>& revisions) {
  std::vector<std::pair<int, const TestedChange*>> order;
  for (std::size_t i = 0; i < revisions.size(); ++i) {
    if (revisions[i] != 0) order.emplace_back(revisions[i], &history.changes[i]);
  }
  std::ranges::sort(order);
  std::vector<TestedEvent> events;
  Keys held;
  for (const auto& [revision, change] : order) {
    for (const auto& [key, value] : change->sets) {
      if (value || held[key]) events.push_back({revision, key, value, held[key]});
      held[key] = value;
    }
  }
  return events;
}

std::vector<TestedEvent> between(const std::vector<TestedEvent>& events, int after, int up_to) {
  std::vector<TestedEvent> some;
  std::ranges::copy_if(events, std::back_inserter(some),
                       [&](const TestedEvent& one) { return one.revision > after && one.revision <= up_to; });
  return some;
}

bool is_possible(const SmallHistory& history, const std::vector<int>& revisions) {
  for (std::size_t i = 0; i < revisions.size(); ++i) {
    if (revisions[i] == 0) continue;
    const TestedChange& change = history.changes[i];
    for (std::size_t j = 0; j < revisions.size(); ++j) {
      const TestedChange& other = history.changes[j];
      if (j != i && revisions[j] == revisions[i]) return false;
      const bool was_before = other.type == EventType::ok && other.returned < change.called;
      if (was_before && revisions[j] >= revisions[i]) return false;
    }
    for (const TestedWatch& watch : history.watches) {
      const bool was_before = watch.returned < change.called && !watch.reported.empty();
      if (was_before && watch.reported.back().revision >= revisions[i]) return false;
    }
  }
  const std::vector<TestedEvent> events = played(history, revisions);
  return std::ranges::all_of(history.watches, [&](const TestedWatch& watch) {
    return watch.reported.empty() || watch.reported == between(events, watch.from, watch.reported.back().revision);
  });
}

constexpr int highest = 7;

bool any_is_possible(const SmallHistory& history, std::vector<int>& revisions) {
  if (revisions.size() == history.changes.size()) return is_possible(history, revisions);
  const TestedChange& change = history.changes[revisions.size()];
  for (int revision = 0; revision <= highest; ++revision) {
    if (change.type == EventType::ok && revision != change.revision) continue;
    if (change.type == EventType::fail && revision != 0) continue;
    revisions.push_back(revision);
    if (any_is_possible(history, revisions)) return true;
    revisions.pop_back();
  }
  return false;
}

// Do the watches together cover the changes from the beginning on? If they leave a gap, the check may miss a violation,
// since it uses little of what could be known about the gap.
bool leaves_no_gap(const SmallHistory& history) {
  int end = 0;
  for (std::size_t round = 0; round < history.watches.size(); ++round) {
    for (const TestedWatch& watch : history.watches) {
      if (watch.from <= end && !watch.reported.empty()) end = std::max(end, watch.reported.back().revision);
    }
  }
  return std::ranges::all_of(history.watches, [&](const TestedWatch& watch) { return watch.from <= end; });
}

class Dice {
 public:
  explicit Dice(std::uint64_t seed) : engine_(seed) {}
  int operator()(int sides) { return static_cast<int>(engine_() % static_cast<std::uint64_t>(sides)); }

 private:
  std::mt19937_64 engine_;
};

// A history of a correct store: changes take effect between their call and their return. Failed ones never do,
// unanswered ones may.
SmallHistory drawn(Dice& dice) {
  SmallHistory history;
  std::vector<std::pair<std::size_t, std::size_t>> effects;  // when, which
  const std::size_t changes = 1 + static_cast<std::size_t>(dice(4));
  for (std::size_t i = 0; i < changes; ++i) {
    TestedChange change{.sets = {{dice(2) == 0 ? "a" : "b", static_cast<int>(i) + 1}},
                        .called = 1 + static_cast<std::size_t>(dice(60)) * 10 + i};
    if (dice(3) == 0) change.sets.emplace("c", dice(2) == 0 ? std::nullopt : std::optional(static_cast<int>(i) + 1));
    const int end = dice(6);
    change.type = end == 0 ? EventType::fail : end == 1 ? EventType::info : EventType::ok;
    const std::size_t effect = change.called + 10 * static_cast<std::size_t>(dice(20)) + 4;
    change.returned = effect + 10 * static_cast<std::size_t>(dice(20)) + 1;
    if (end > 1 || (end == 1 && dice(2) == 0)) effects.emplace_back(effect, i);
    history.changes.push_back(std::move(change));
  }
  std::ranges::sort(effects);
  std::vector<int> revisions(changes, 0);
  int newest = 0;
  for (const auto& [when, which] : effects) revisions[which] = newest += 1 + (newest < 3 ? dice(2) : 0);
  const std::vector<TestedEvent> events = played(history, revisions);
  for (int left = 1 + dice(3); left > 0; --left) {
    TestedWatch watch{.from = dice(newest + 1), .called = static_cast<std::size_t>(dice(90)) * 10 + 8};
    watch.returned = watch.called + 1 + 10 * static_cast<std::size_t>(dice(20));
    int applied = 0;
    for (const auto& [when, which] : effects) applied += when < watch.returned ? revisions[which] - applied : 0;
    watch.reported = between(events, watch.from, dice(4) == 0 ? dice(newest + 1) % (applied + 1) : applied);
    history.watches.push_back(std::move(watch));
  }
  for (std::size_t i = 0; i < changes; ++i) {
    if (history.changes[i].type == EventType::ok) history.changes[i].revision = revisions[i];
  }
  return history;
}

// Falsifies one detail.
void spoil(SmallHistory& history, Dice& dice) {
  TestedWatch& watch = history.watches[static_cast<std::size_t>(dice(static_cast<int>(history.watches.size())))];
  TestedChange& change = history.changes[static_cast<std::size_t>(dice(static_cast<int>(history.changes.size())))];
  const int what = dice(7);
  if (what == 0 && change.type == EventType::ok) change.revision = 1 + dice(highest);
  if (what == 1) change.type = EventType::fail;
  if (watch.reported.empty()) return;
  const auto at = watch.reported.begin() + dice(static_cast<int>(watch.reported.size()));
  if (what == 2) watch.reported.erase(at);
  if (what == 3) at->previous = dice(4) == 0 ? std::nullopt : std::optional(dice(4));
  if (what == 4) at->value = 1 + dice(4);
  if (what == 5) at->revision = 1 + dice(highest);
  if (what == 6) watch.reported.insert(at, TestedEvent(*at));
}

Value value_of(const std::optional<int>& value) {
  return value ? Value(*value) : Value();
}

History events_of(const SmallHistory& history) {
  std::vector<std::pair<std::size_t, Event>> events;
  Process process = 0;
  for (const TestedChange& change : history.changes) {
    Map sets;
    for (const auto& [key, value] : change.sets) sets.emplace_back(key, value_of(value));
    const Value answer = change.type == EventType::ok ? Value(change.revision) : Value(sets);
    events.push_back({change.called, {.process = process, .f = "change", .value = sets}});
    events.push_back({change.returned, {.process = process, .type = change.type, .f = "change", .value = answer}});
    ++process;
  }
  for (const TestedWatch& watch : history.watches) {
    List reported;
    for (const TestedEvent& one : watch.reported) {
      reported.push_back(List{one.revision, one.key, value_of(one.value), value_of(one.previous)});
    }
    events.push_back({watch.called, {.process = process, .f = "watch", .value = Map{{"from", watch.from}}}});
    events.push_back({watch.returned, {.process = process, .type = EventType::ok, .f = "watch", .value = reported}});
    ++process;
  }
  std::ranges::stable_sort(events, {}, [](const auto& one) { return one.first; });
  History all;
  for (auto& [when, event] : events) {
    event.index = all.size();
    all.push_back(std::move(event));
  }
  return all;
}

TEST(EveryHistoryOfWatches, IsJudgedAsByTryingAllRevisions) {
  int invalid = 0;
  const int rounds = small_histories(20'000);
  for (int seed = 0; seed < rounds; ++seed) {
    Dice dice(static_cast<std::uint64_t>(seed));
    SmallHistory small = drawn(dice);
    const bool spoilt = dice(2) == 0;
    if (spoilt) spoil(small, dice);
    const History history = events_of(small);
    const Finding finding = judged(WatchCheck(), history);
    std::vector<int> revisions;
    const bool possible = any_is_possible(small, revisions);
    ASSERT_TRUE(possible || spoilt) << "the twin is wrong with seed " << seed << "\n" << json_lines_of(history);
    const bool refused = finding.verdict == Verdict::invalid;
    ASSERT_TRUE(refused == !possible || (!refused && !leaves_no_gap(small)))
        << "seed " << seed << ": " << finding.summary << "\n"
        << json_lines_of(history);
    invalid += refused ? 1 : 0;
  }
  EXPECT_GT(invalid, rounds / 10);
}

}  // namespace
}  // namespace ordeal::checker
