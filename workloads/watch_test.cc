#include "workloads/watch.h"

#include <gtest/gtest.h>

#include <set>

#include "checker/watch/watch_check.h"

namespace ordeal::workloads {
namespace {

using checker::Event;
using checker::EventType;
using checker::List;
using checker::Map;
using checker::Value;
using checker::Verdict;

// A correct store that answers at once. With `skips` each watch misses one revision.
class WatchedStore {
 public:
  explicit WatchedStore(bool skips) : skips_(skips) {}

  Value answer(const Operation& operation) {
    if (operation.f == "read") return held_[operation.key];
    if (operation.f == "change") {
      ++revision_;
      for (const auto& [key, value] : *operation.value.get_if<Map>()) {
        Value& held = held_[key];
        if (!value.is_nil() || !held.is_nil()) changes_.push_back(List{revision_, key, value, held});
        held = value;
      }
      return revision_;
    }
    const std::int64_t from = *operation.value.find("from")->get_if<std::int64_t>() + (skips_ ? 1 : 0);
    List reported;
    for (const Value& one : changes_) {
      if (*one.get_if<List>()->front().get_if<std::int64_t>() > from) reported.push_back(one);
    }
    return reported;
  }

 private:
  bool skips_;
  std::int64_t revision_ = 0;
  std::map<std::string, Value> held_;
  List changes_;
};

checker::Finding played(bool skips) {
  const auto generator = WatchSpec().generator(7);
  WatchedStore store(skips);
  checker::WatchCheck check;
  std::uint64_t index = 0;
  const auto play = [&](const Operation& operation) {
    Event event{.index = index++, .f = operation.f, .value = operation.value};
    check.observe(event);
    event.index = index++;
    event.type = EventType::ok;
    event.value = store.answer(operation);
    check.observe(event);
    return event;
  };
  for (int i = 0; i < 2000; ++i) generator->returned(play(generator->next(0)));
  for (const Operation& last : generator->final_reads()) play(last);
  return check.finding({});
}

TEST(WatchWorkload, FindsWhatAResumedStreamSkips) {
  EXPECT_EQ(played(false).verdict, Verdict::valid) << played(false).summary;
  EXPECT_EQ(played(true).verdict, Verdict::invalid);
}

TEST(WatchWorkload, WritesAValueOnceAndDeletesOnlyBesideIt) {
  const auto generator = WatchSpec().generator(3);
  std::set<std::string> seen;
  int deleted = 0;
  for (int i = 0; i < 500; ++i) {
    const Operation operation = generator->next(0);
    if (operation.f != "change") continue;
    const Map& keys = *operation.value.get_if<Map>();
    ASSERT_FALSE(keys.front().second.is_nil());
    ASSERT_TRUE(seen.insert(to_string(keys.front().second)).second);
    for (const auto& [key, value] : keys) deleted += value.is_nil() ? 1 : 0;
  }
  EXPECT_GT(deleted, 20);
}

TEST(WatchWorkload, FollowsAStreamWhereItWasLeftAndGivesUpWhatIsGoneEverywhere) {
  const auto generator = WatchSpec{.watchers = 1}.generator(1);
  const auto next_watch = [&] {
    Operation operation = generator->next(0);
    while (operation.f != "watch") operation = generator->next(0);
    return operation;
  };
  const auto from_of = [](const Operation& watch) { return *watch.value.find("from")->get_if<std::int64_t>(); };
  const auto returned = [&](EventType type, const Value& value, const std::string& error) {
    generator->returned({.type = type, .f = "watch", .value = value, .error = error});
  };
  EXPECT_EQ(from_of(next_watch()), 0);
  returned(EventType::ok, List{List{4, "0", 1, {}}, List{6, "0", 2, 1}}, "");
  EXPECT_EQ(from_of(next_watch()), 6);
  returned(EventType::fail, {}, "refused");
  generator->returned({.type = EventType::ok, .f = "change", .value = 90});
  for (int i = 0; i < 10; ++i) {
    EXPECT_EQ(from_of(next_watch()), 6);
    returned(EventType::fail, {}, "compacted");
  }
  EXPECT_EQ(from_of(next_watch()), 90);
  returned(EventType::ok, List{}, "");
  EXPECT_EQ(generator->final_reads().front().f, "read");
  generator->returned({.type = EventType::ok, .f = "change", .value = 95});
  ASSERT_EQ(generator->final_reads().at(1).f, "read");
  EXPECT_EQ(generator->final_reads().front().value, Value(Map{{"from", 90}, {"until", 95}}));
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(from_of(next_watch()), 90);
    returned(EventType::fail, Map{{"from", 93}}, "compacted");
  }
  EXPECT_EQ(from_of(next_watch()), 93);
  returned(EventType::fail, Map{{"from", 94}}, "compacted");
  EXPECT_EQ(from_of(generator->final_reads().front()), 94);
}

TEST(WatchWorkload, CatchesUpWithEveryStreamUnlessTheStoreDeliversNothing) {
  for (const bool delivers : {true, false}) {
    const auto generator = WatchSpec().generator(1);
    WatchedStore store(false);
    generator->begin_catch_up();
    for (int i = 0; i < 30; ++i) {
      const Operation operation = generator->next(0);
      const Value value = delivers || operation.f == "change" ? store.answer(operation) : Value(List());
      generator->returned({.type = EventType::ok, .f = operation.f, .value = value});
    }
    EXPECT_EQ(generator->streams_behind(), delivers ? 0 : 3);
  }
}

}  // namespace
}  // namespace ordeal::workloads
