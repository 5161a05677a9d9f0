#include "harness/record/directory/injected_schedule.h"

#include <gtest/gtest.h>

#include "harness/record/events/fault_event.h"
#include "harness/record/events/run_events.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using nemesis::ScheduledFault;

constexpr std::chrono::nanoseconds load_began = 2s;

// The event of a fault that was injected `after` the load had begun.
checker::Event injected(const ScheduledFault& fault, std::chrono::nanoseconds after, const nemesis::Aim& aim) {
  const std::chrono::nanoseconds since = load_began + after;
  checker::Event event = fault_event(fault, "injected", aim, {}, since);
  event.time = since + 30ms;  // injecting took so long
  return event;
}

InjectedSchedule reported(const nemesis::Schedule& drawn, const checker::History& events) {
  InjectedSchedule struck(drawn);
  checker::Event began = stage_event(stage::load_began);
  began.time = load_began;
  struck.observe(began);
  for (const checker::Event& event : events) struck.observe(event);
  return struck;
}

TEST(InjectedSchedule, HasTheNodesLinksAndTimesThatWereStruck) {
  const nemesis::Schedule drawn{
      {.id = 1, .at = 4s, .lasting = 1s, .fault = nemesis::Kill{{nemesis::NodeChoice::leader}}, .draw = 7},
      {.id = 2, .at = 6s, .lasting = 1s, .fault = nemesis::Partition{nemesis::PartitionKind::halves}, .draw = 8}};
  const nemesis::Grudge grudge{{"n1", {"n2", "n3"}}, {"n2", {"n1"}}};
  const nemesis::Schedule struck =
      reported(drawn, {injected(drawn[0], 4350ms, {.nodes = {"n2"}}), injected(drawn[1], 6s, {.grudge = grudge})})
          .schedule();
  ASSERT_EQ(struck.size(), 2U);
  EXPECT_EQ(struck[0].at, 4350ms) << "nobody led before";
  EXPECT_EQ(struck[0].at + struck[0].lasting, 5s) << "it healed in time";
  EXPECT_EQ(struck[0].aim, (nemesis::Aim{.nodes = {"n2"}, .draw = 7}));
  EXPECT_EQ(struck[1].aim, (nemesis::Aim{.grudge = grudge, .draw = 8}));
}

TEST(InjectedSchedule, AFaultThatBeganAfterItsTimeLastsAsLongAsItDid) {
  const nemesis::Schedule drawn{
      {.id = 1, .at = 4s, .lasting = 100ms, .fault = nemesis::Kill{{nemesis::NodeChoice::leader}}, .draw = 7}};
  const nemesis::Aim aim{.nodes = {"n2"}};
  const nemesis::Schedule struck =
      reported(drawn, {injected(drawn[0], 4350ms, aim), fault_event(drawn[0], "healed", aim, {}, load_began + 4365ms)})
          .schedule();
  ASSERT_EQ(struck.size(), 1U);
  EXPECT_EQ(struck[0].at, 4350ms);
  EXPECT_EQ(struck[0].lasting, 15ms);
}

TEST(InjectedSchedule, LeavesOutWhatStruckNobodyAndKeepsWhatWasStillToCome) {
  const nemesis::Schedule drawn{
      {.id = 1, .at = 4s, .lasting = 1s, .fault = nemesis::Kill{{nemesis::NodeChoice::leader}}, .draw = 7},
      {.id = 2, .at = 9s, .lasting = 1s, .fault = nemesis::Pause{{nemesis::NodeChoice::leader}}, .draw = 8}};
  const nemesis::Schedule struck = reported(drawn, {injected(drawn[0], 4500ms, {})}).schedule();
  ASSERT_EQ(struck.size(), 1U);
  EXPECT_EQ(struck[0].id, 1U);
  EXPECT_EQ(struck[0].fault, drawn[1].fault);
  EXPECT_FALSE(struck[0].aim);
}

TEST(InjectedSchedule, WhatWaitedForAnEventWaitsAgain) {
  const nemesis::Trigger elected{.events = {{.kind = nemesis::EventKind::elected}}, .within = 5s};
  const nemesis::Schedule drawn{{.id = 1,
                                 .at = 4s,
                                 .lasting = 1s,
                                 .fault = nemesis::Kill{{nemesis::NodeChoice::event}},
                                 .draw = 7,
                                 .when = elected}};
  EXPECT_EQ(reported(drawn, {injected(drawn[0], 6s, {.nodes = {"n2"}})}).schedule(), drawn);
}

}  // namespace
}  // namespace ordeal::harness
