#include "harness/batch/throttle.h"

#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

void observe(Throttle& throttle, int runs, bool overloaded) {
  for (int run = 0; run < runs; ++run) throttle.observe(throttle.now(), overloaded);
}

TEST(Throttle, FollowsTheIdleTimeOfTheProcessorsBetweenTheUsualNumberAndTheMost) {
  Throttle throttle(4, 16);
  const struct {
    double idle;
    int running, limit;
  } moments[] = {{0, 4, 4},    {0.9, 3, 4},  {0.9, 4, 8},  {0.3, 8, 9},
                 {0.05, 9, 9}, {0.01, 9, 8}, {0.9, 9, 16}, {0.9, 16, 16}};
  for (const auto& [idle, running, limit] : moments) {
    throttle.observe_idle(idle, running);
    EXPECT_EQ(throttle.limit(), limit) << "idle " << idle << " with " << running << " runs";
  }
}

TEST(Throttle, AQuarterFewerAfterAnOverloadAndOneMoreAfterThreeQuietRounds) {
  Throttle throttle(4, 8);
  observe(throttle, 1, true);
  EXPECT_EQ(throttle.limit(), 3);
  observe(throttle, 8, false);
  EXPECT_EQ(throttle.limit(), 3);
  observe(throttle, 1, false);
  EXPECT_EQ(throttle.limit(), 4);
  observe(throttle, 1000, true);
  EXPECT_EQ(throttle.limit(), 1) << "one always goes on";
}

TEST(Throttle, IdleProcessorsDoNotUndoAnOverloadThatCameWhileTheyWereIdle) {
  Throttle throttle(4, 16);
  throttle.observe_idle(0.9, 4);
  observe(throttle, 1, true);
  throttle.observe_idle(0.9, 6);
  EXPECT_EQ(throttle.limit(), 6);
  observe(throttle, 18, false);
  throttle.observe_idle(0.9, 6);
  EXPECT_EQ(throttle.limit(), 7);
}

TEST(Throttle, OneBusySecondCountsOnceHoweverManyRunsSawItAndIsOverWhenTheProcessorsAreIdle) {
  Throttle throttle(8, 16);
  const Throttle::Moment began = throttle.now();
  throttle.observe_idle(0, 8);
  for (int run = 0; run < 8; ++run) throttle.observe(began, /*overloaded=*/true);
  EXPECT_EQ(throttle.limit(), 6);
  throttle.observe_idle(0.9, 6);
  EXPECT_EQ(throttle.limit(), 12);
}

TEST(Throttle, DoesNotCollapseBesideAHeavyRunAndRecoversAtOnce) {
  Throttle throttle(8, 16);
  for (int run = 0; run < 20; ++run) throttle.observe(throttle.now(), /*overloaded=*/true, /*beside_heavy_run=*/true);
  EXPECT_EQ(throttle.limit(), 4);
  throttle.observe_idle(0.9, 4);
  EXPECT_EQ(throttle.limit(), 8);
}

TEST(Throttle, BeginsWithFewerRunsOfASystemThatStartsSlowlyAndWatchesAWholeStart) {
  using namespace std::chrono_literals;
  const struct {
    std::chrono::milliseconds startup, window;
    int limit;
  } systems[] = {{0ms, 750ms, 4}, {2s, 750ms, 4}, {2500ms, 2500ms, 3}, {5s, 5s, 1}, {60s, 60s, 1}};
  for (const auto& [startup, window, limit] : systems) {
    Throttle throttle(4, 32);
    throttle.expect_startup(startup);
    EXPECT_EQ(throttle.limit(), limit) << startup.count();
    EXPECT_EQ(throttle.idle_window(), window) << startup.count();
    throttle.observe_idle(0.1, limit);
    EXPECT_EQ(throttle.limit(), limit) << "busy CPUs admit no more";
    throttle.observe_idle(0.9, limit);
    throttle.expect_startup(startup);
    EXPECT_EQ(throttle.limit(), 2 * limit) << "a later run does not undo an increase";
  }
}

TEST(Throttle, IdleTimeBetweenTheRestartsOfASystemThatFillsTheCpusAdmitsNoMoreRuns) {
  Throttle throttle(4, 32);
  throttle.expect_startup(std::chrono::milliseconds(2500));
  throttle.observe_idle(0, 3);
  throttle.observe_idle(0.9, 3);
  EXPECT_EQ(throttle.limit(), 3);
  observe(throttle, 1, true);
  throttle.observe_idle(0.9, 3);
  EXPECT_EQ(throttle.limit(), 2);
  observe(throttle, 6, false);
  EXPECT_EQ(throttle.limit(), 3);
}

}  // namespace
}  // namespace ordeal::harness
