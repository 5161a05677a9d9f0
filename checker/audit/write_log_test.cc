#include "checker/audit/write_log.h"
#include "checker/audit/rebuilt_state.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <numeric>
#include <random>
#include <set>

namespace ordeal::checker {
namespace {

struct TimedWrite {
  std::string key;
  std::int64_t value;
  int from, to;  // seconds
  EventType type = EventType::ok;
};

WriteLog log_of(const std::vector<TimedWrite>& writes) {
  History events;
  for (const TimedWrite& write : writes) {
    for (const auto& [type, time] : {std::pair(EventType::invoke, write.from), std::pair(write.type, write.to)})
      events.push_back({0, std::chrono::seconds(time), &write - writes.data(), type, "write", write.key, write.value});
  }
  std::ranges::stable_sort(events, {}, &Event::time);
  WriteLog log;
  for (const char* key : {"x", "y"}) {
    for (const EventType type : {EventType::invoke, EventType::fail})
      log.observe({.type = type, .f = "write", .key = key, .value = -1});
  }
  for (const Event& event : events) log.observe(event);
  return log;
}

std::string contradiction_of(const std::vector<TimedWrite>& writes, const std::vector<KeyState>& values,
                             const StateSource& source = {}) {
  return wrong_state(log_of(writes), values, source).value_or(WrongState{"none", {}, {}}).sentence;
}

TEST(WriteLog, ListsEveryKeyThatMayHaveBeenWritten) {
  using enum EventType;
  EXPECT_THAT(log_of({{"c", 1, 0, 1, info}, {"b", 2, 2, 3, fail}, {"a", 3, 4, 5}, {"c", 4, 6, 7}}).keys(),
              ::testing::ElementsAre("c", "a"));
}

TEST(WriteLog, AcceptsOnlyAStateThatItsSourceCanHaveSeen) {
  using namespace std::chrono_literals;
  using enum EventType;
  const std::vector<TimedWrite> writes{{"x", 1, 0, 1}, {"y", 2, 2, 3},       {"x", 3, 4, 5},
                                       {"y", 4, 6, 7}, {"x", 5, 8, 9, info}, {"y", 6, 10, 11, fail}};
  const struct {
    std::vector<KeyState> values;
    StateSource source;
    std::string says;
  } cases[] = {
      {{{"x", {}}, {"y", {}}}, {}, "none"},
      {{{"x", 1}, {"y", 2}}, {.from = 3s, .to = 4s}, "none"},
      {{{"x", 1}, {"y", 2}}, {.from = 6s}, "lost write: key x holds 1, although the later write of 3"},
      {{{"x", 3}, {"y", 2}}, {.to = 3s}, "key x holds 3, whose write began at 4.000 s, after"},
      {{{"x", 1}, {"y", 4}}, {}, "the lost writes are not a suffix"},
      {{{"x", 3}, {"y", 4}}, {.from = 20s}, "none"},
      {{{"x", 5}, {"y", 4}}, {.from = 20s}, "none"},
      {{{"x", 2}}, {}, "unexpected value: key x holds 2"},
      {{{"y", 6}}, {}, "unexpected value: key y holds 6"},
      {{{"x", 1}, {"y", 6}}, {.others = WriteLog::Unacknowledged::unordered}, "none"},
  };
  for (const auto& one : cases)
    EXPECT_THAT(contradiction_of(writes, one.values, one.source), ::testing::StartsWith(one.says));
}

TEST(WriteLog, StillKnowsThatAForgottenValueIsOutdated) {
  using namespace std::chrono_literals;
  WriteLog log = log_of({{"x", 1, 0, 1}, {"x", 2, 2, 3}, {"x", 3, 4, 5}, {"x", 4, 6, 7, EventType::info}});
  log.forget_replaced_before(4s);
  for (const auto& [value, until] :
       {std::pair<int, WriteLog::Time>{1, 3s}, {2, 5s}, {3, WriteLog::Time::max()}, {4, WriteLog::Time::max()}}) {
    EXPECT_EQ(log.window_of("x", value).value().until(), until) << value;
    EXPECT_EQ(log.is_current("x", value, 8s), value > 2) << value;
  }
}

// The reference: the states after each prefix of each order that respects real time.
std::set<std::pair<std::int64_t, std::int64_t>> reachable_states(const std::vector<TimedWrite>& writes) {
  std::set<std::pair<std::int64_t, std::int64_t>> states{{0, 0}};
  std::vector<std::size_t> order(writes.size());
  std::iota(order.begin(), order.end(), 0);
  do {
    std::pair<std::int64_t, std::int64_t> state;
    for (auto next = order.begin(); next != order.end(); ++next) {
      const TimedWrite& write = writes[*next];
      if (std::any_of(next, order.end(), [&](std::size_t later) { return writes[later].to < write.from; })) break;
      (write.key == "x" ? state.first : state.second) = write.value;
      states.insert(state);
    }
  } while (std::ranges::next_permutation(order).found);
  return states;
}

TEST(WriteLog, AgreesWithATrialOfAllOrders) {
  std::mt19937 random(1);
  const auto value_of = [](std::int64_t number) { return number == 0 ? Value() : Value(number); };
  for (int round = 0; round < 200; ++round) {
    std::vector<TimedWrite> writes;
    for (std::int64_t value = 1; value <= 5; ++value) {
      const int from = 2 * static_cast<int>(random() % 8);
      writes.push_back({random() % 2 == 0 ? "x" : "y", value, from, from + 1 + 2 * static_cast<int>(random() % 3)});
    }
    const auto states = reachable_states(writes);
    for (std::int64_t pair = 0; pair < 36; ++pair) {
      const std::string found = contradiction_of(writes, {{"x", value_of(pair / 6)}, {"y", value_of(pair % 6)}});
      ASSERT_EQ(found == "none", states.contains({pair / 6, pair % 6})) << round << " " << pair << " " << found;
    }
  }
}

}  // namespace
}  // namespace ordeal::checker
