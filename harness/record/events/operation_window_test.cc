#include "harness/record/events/operation_window.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::EventType;
using std::chrono::seconds;
using ::testing::ElementsAre;

// Process 0 does one operation a second, process 9 a single one that lasts from 0 s to 90 s.
checker::History a_hundred_operations() {
  checker::History history;
  const auto add = [&](int time, checker::Process process, EventType type) {
    history.push_back({.index = history.size(), .time = seconds(time), .process = process, .type = type, .f = "read"});
  };
  add(0, 9, EventType::invoke);
  for (int time = 0; time < 100; ++time) {
    add(time, 0, EventType::invoke);
    add(time, 0, EventType::ok);
    if (time == 90) add(time, 9, EventType::ok);
  }
  add(100, checker::nemesis_process, EventType::info);
  return history;
}

std::vector<std::chrono::nanoseconds> returns_around(std::chrono::nanoseconds moment, std::size_t most) {
  OperationWindow window(moment, most);
  for (const Event& event : a_hundred_operations()) window.observe(event);
  std::vector<std::chrono::nanoseconds> returns;
  for (const Event& event : window.events()) {
    if (event.type == EventType::ok) returns.push_back(event.time);
  }
  return returns;
}

TEST(OperationWindow, KeepsTheOperationsNextToTheMoment) {
  EXPECT_THAT(returns_around(seconds(50), 4),
              ElementsAre(seconds(50), seconds(51), seconds(52), seconds(53), seconds(90)));
  EXPECT_THAT(returns_around(seconds(0), 4), ElementsAre(seconds(0), seconds(1), seconds(2), seconds(3), seconds(90)));
  EXPECT_THAT(returns_around(seconds(500), 3), ElementsAre(seconds(97), seconds(98), seconds(99)));
}

TEST(OperationWindow, HoldsAllOfAShortHistoryAndNothingOfTheNemesis) {
  EXPECT_EQ(returns_around(seconds(50), 1'000).size(), 101U);
  OperationWindow window(seconds(50), 1'000);
  for (const Event& event : a_hundred_operations()) window.observe(event);
  EXPECT_EQ(window.events().size(), 202U);
}

}  // namespace
}  // namespace ordeal::harness
