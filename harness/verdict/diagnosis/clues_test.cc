#include "harness/verdict/diagnosis/clues.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checker/status/leader_claim.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::EventType;
using std::chrono::seconds;

Event event_of(int at, checker::Process process, EventType type, const char* f, const checker::Value& value,
               const char* node = "") {
  return {.index = static_cast<std::uint64_t>(at),
          .time = seconds(at),
          .process = process,
          .type = type,
          .f = f,
          .key = "x",
          .value = value,
          .node = node};
}

// n1 acknowledges 7 between 10 and 12 s, and a read at 20 s shows 5.
checker::Witness witness_of(const char* f, const checker::Value& value) {
  checker::Witness witness;
  witness.operations = {
      event_of(10, 1, EventType::invoke, f, value, "n1"), event_of(12, 1, EventType::ok, f, value, "n1"),
      event_of(19, 2, EventType::invoke, "read", checker::Nil{}), event_of(20, 2, EventType::ok, "read", 5)};
  witness.call = witness.operations[2];
  witness.completion = witness.operations[3];
  return witness;
}

Clues clues_in(const std::vector<Event>& events, const checker::Witness& witness = witness_of("write", 7)) {
  ClueFinder finder(witness);
  for (const Event& event : events) finder.observe(event);
  return finder.clues();
}

Event read(int at, int value) {
  return event_of(at, 3, EventType::ok, "read", value);
}

Event observation(int at, const char* f, const checker::Value& value) {
  return event_of(at, checker::nemesis_process, EventType::info, f, value);
}

const Event recovery = observation(30, "recovery", checker::Map());

TEST(Clues, TellWhetherTheNewerValueWasReadLater) {
  EXPECT_EQ(clues_in({event_of(25, 3, EventType::ok, "cas", checker::List{7, 8})}).shows_later, true);
  EXPECT_EQ(clues_in({read(25, 7)}, witness_of("cas", checker::List{5, 7})).shows_later, true);
  EXPECT_EQ(clues_in({read(15, 7)}).shows_later, std::nullopt);
  EXPECT_EQ(clues_in({read(25, 7)}).shows_later, true);
  EXPECT_EQ(clues_in({read(25, 5), recovery, read(31, 5)}).shows_later, false) << "5 for good";
  EXPECT_EQ(clues_in({read(25, 5), recovery, read(31, 9)}).shows_later, std::nullopt);
}

TEST(Clues, TakeNoOldAnswerOfANodeThatIsBehindForALoss) {
  const auto applied = [](int at, int index) {
    return observation(at, "status", checker::Map{{"node", "n2"}, {"applied", index}});
  };
  const Event ended = observation(15, "exit", checker::Map{{"node", "n2"}});
  const Event old = event_of(31, 3, EventType::ok, "read", 5, "n2");
  EXPECT_EQ(clues_in({applied(9, 4), recovery, old}).shows_later, false);
  EXPECT_EQ(clues_in({applied(9, 4), ended, recovery, old, applied(32, 0), applied(33, 6)}).shows_later, std::nullopt);
  EXPECT_EQ(clues_in({applied(9, 4), ended, recovery, old, applied(32, 6)}).shows_later, false);
  checker::Witness at_n2 = witness_of("write", 7);
  at_n2.completion.node = "n2";
  EXPECT_TRUE(clues_in({ended}, at_n2).restarted);
  EXPECT_FALSE(clues_in({ended}).restarted);
}

TEST(Clues, TellOfAnElementWhatTheyTellOfAValue) {
  checker::Witness witness = witness_of("append", 7);
  witness.completion.value = witness.operations.back().value = checker::List{5};
  const auto list = [](int at, const checker::List& value) { return event_of(at, 3, EventType::ok, "read", value); };
  EXPECT_EQ(clues_in({list(25, {5, 7, 8})}, witness).shows_later, true);
  EXPECT_EQ(clues_in({recovery, list(31, {5, 8})}, witness).shows_later, false);
}

TEST(Clues, HoldWhatNodesSaidOfLeadingLastBeforeAMomentAndFirstAfterIt) {
  std::vector<Event> events;
  for (const int at : {11, 13, 18, 21, 22}) {
    events.push_back(checker::leader_event({.node = "n2", .leads = at != 13, .term = at}));
    events.back().time = seconds(at);
  }
  const Clues clues = clues_in(events);
  EXPECT_EQ(clues.at_acknowledgement.at("n2").before->term, 11);
  EXPECT_FALSE(clues.at_acknowledgement.at("n2").after->leads);
  EXPECT_EQ(clues.at_read.at("n2").before->term, 18);
  EXPECT_EQ(clues.at_read.at("n2").after->term, 21);
}

}  // namespace
}  // namespace ordeal::harness
