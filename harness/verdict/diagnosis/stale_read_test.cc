#include "harness/verdict/diagnosis/stale_read.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

using std::chrono::seconds;

// n3 was asked at 20 s.
const StaleRead at_n3{.node = "n3", .called = seconds(20), .acknowledged_by = "n2"};

// What a node says before the read and after it: the term in which it leads, or 0 for that it does not.
Clues::Around says(int before, int after, int at = 20, int again = 21) {
  return {.before = Clues::Answer{.time = seconds(at), .leads = before != 0, .term = before},
          .after = Clues::Answer{.time = seconds(again), .leads = after != 0, .term = after}};
}

const Clues::Nodes nobody_led{{"n1", says(0, 0)}, {"n3", says(0, 0)}};
const Clues::Nodes n3_was_leader{{"n1", says(0, 0)}, {"n3", says(5, 5)}};

Clues clues(Clues::Nodes at_read, Clues::Nodes at_acknowledgement = nobody_led) {
  return {.at_read = std::move(at_read), .at_acknowledgement = std::move(at_acknowledgement)};
}

std::optional<Circumstance> cause_of_read(const Clues& found, const StaleRead& read = at_n3) {
  const std::optional<SeenCircumstance> seen = observe_stale_read(read, found);
  return seen ? std::optional(seen->circumstance) : std::nullopt;
}

TEST(StaleRead, PointsToACauseByTheRoleOfItsNode) {
  const struct {
    const char* who;
    Clues::Around n1, n3;
    Clues::Nodes at_acknowledgement;
    Circumstance expected;
  } cases[] = {
      {"a follower", says(5, 5), says(0, 0), nobody_led, Circumstance::follower},
      {"a follower whose leader is gone", says(5, 0, 18), says(0, 0), nobody_led, Circumstance::follower},
      {"a follower long before its election", says(4, 0), says(0, 5, 20, 25), nobody_led, Circumstance::follower},
      {"a new leader", says(4, 0), says(5, 5), nobody_led, Circumstance::early_read},
      {"a new leader that reported so later", says(4, 0), says(0, 5), nobody_led, Circumstance::early_read},
      {"an old leader", says(6, 6), says(5, 5), n3_was_leader, Circumstance::deposed_leader},
      {"an old leader whose successor reported so later", says(0, 6), says(5, 5), n3_was_leader,
       Circumstance::deposed_leader},
  };
  for (const auto& one : cases)
    EXPECT_EQ(cause_of_read(clues({{"n1", one.n1}, {"n3", one.n3}}, one.at_acknowledgement)), one.expected) << one.who;
}

TEST(StaleRead, AtANewLeaderThatHadAppliedItsWholeLogWasNotTooEarly) {
  Clues::Around settled = says(5, 5, 18);
  settled.before->settled = seconds(17);
  EXPECT_EQ(cause_of_read(clues({{"n3", settled}})), Circumstance::incomplete_leader);
}

TEST(StaleRead, AtASteadyLeaderIsEarlyOnlyIfThatNodeAcknowledgedTheNewerValue) {
  EXPECT_EQ(cause_of_read(clues(n3_was_leader, n3_was_leader), {"n3", seconds(20), "n3"}), Circumstance::early_read);
  EXPECT_FALSE(cause_of_read(clues(n3_was_leader, n3_was_leader)));
}

TEST(StaleRead, WithoutTermsBlamesTheLeaderThatDidNotAcknowledgeTheNewerValue) {
  const Clues::Around leads{.before = Clues::Answer{.leads = true}};
  const Clues::Nodes both{{"n2", leads}, {"n3", leads}};
  EXPECT_EQ(cause_of_read(clues(both, both)), Circumstance::deposed_leader);
}

TEST(StaleRead, IsNotBlamedWithoutRolesOrIfTheValueMayBeLost) {
  EXPECT_FALSE(cause_of_read({}));
  EXPECT_FALSE(cause_of_read({.at_read = nobody_led, .shows_later = false}));
  EXPECT_FALSE(cause_of_read({.at_read = nobody_led, .restarted = true}));
  EXPECT_TRUE(cause_of_read({.at_read = nobody_led, .shows_later = true, .restarted = true}));
}

}  // namespace
}  // namespace ordeal::harness
