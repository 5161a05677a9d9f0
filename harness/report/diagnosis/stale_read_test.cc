#include "harness/report/diagnosis/stale_read.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr const char* acknowledged_early = "acknowledged before it reached a majority";

// n3 was asked at 20 s.
const StaleRead at_n3{.asked = "n3", .called = seconds(20), .acknowledged_by = "n2"};

// What a node says before the read and after it: the term in which it leads, or 0 for that it does not.
Clues::Around says(int before, int after, int at = 20, int again = 21) {
  return {.before = Clues::Answer{.time = seconds(at), .leads = before != 0, .term = before},
          .after = Clues::Answer{.time = seconds(again), .leads = after != 0, .term = after}};
}

const Clues::Nodes nobody_led{{"n1", says(0, 0)}, {"n3", says(0, 0)}};
const Clues::Nodes n3_led{{"n1", says(0, 0)}, {"n3", says(5, 5)}};

Clues clues(Clues::Nodes at_read, bool shown_before = true, Clues::Nodes at_acknowledgement = nobody_led) {
  return {
      .at_read = std::move(at_read), .at_acknowledgement = std::move(at_acknowledgement), .shown_before = shown_before};
}

TEST(StaleRead, IsHeldAgainstWhoLedWhenItWasAnswered) {
  const struct {
    const char* who;
    Clues::Around n1, n3;
    Clues::Nodes at_acknowledgement;
    const char* expected;
  } cases[] = {
      {"a follower", says(5, 5), says(0, 0), nobody_led,
       "n3 served the read, but n1 was the leader. Likely cause: n3 read from"},
      {"a follower whose leader said so during the read", says(5, 5, 21), says(0, 0), nobody_led,
       "but n1 was the leader."},
      {"a follower whose leader is gone", says(5, 0, 18), says(0, 0), nobody_led, "but n1 was the last known leader"},
      {"a follower in an election", says(4, 5), says(0, 0), nobody_led, "but n1 was elected at about that time"},
      {"a follower long before an election", says(4, 5, 20, 25), says(0, 0), nobody_led,
       "n1 was the leader. Likely cause: n3"},
      {"a new leader", says(4, 0), says(5, 5), nobody_led, "n3 served reads immediately after its election"},
      {"a new leader that said so later", says(4, 0), says(0, 5), nobody_led, "immediately after its election"},
      {"which may not have been one yet", says(4, 0), says(0, 5), nobody_led, "served the read as a follower"},
      {"an old leader", says(6, 6), says(5, 5), n3_led, "n3 still acted as leader after n1 was elected"},
      {"an old leader whose successor said so later", says(0, 6), says(5, 5), n3_led, "after n1 was elected"},
  };
  for (const auto& one : cases) {
    const Clues found = clues({{"n1", one.n1}, {"n3", one.n3}}, true, one.at_acknowledgement);
    EXPECT_THAT(explain(at_n3, found), HasSubstr(one.expected)) << one.who;
  }
}

TEST(StaleRead, AtANewLeaderThatHadAppliedItsWholeLogWasNotTooEarly) {
  Clues::Around settled = says(5, 5, 18);
  settled.before->settled = seconds(17);
  const Clues::Nodes nodes{{"n1", says(0, 0)}, {"n3", settled}};
  EXPECT_THAT(explain(at_n3, clues(nodes, false)), HasSubstr("acknowledged before it reached a majority. To confirm"));
  EXPECT_THAT(explain(at_n3, clues(nodes, true)), HasSubstr("elected without a committed entry"));
}

TEST(StaleRead, MayMissAValueThatWasAcknowledgedTooEarlyUnlessSomebodyHadReadItBefore) {
  for (const Clues::Nodes& nodes : {Clues::Nodes{{"n1", says(5, 5)}}, n3_led}) {
    EXPECT_THAT(explain(at_n3, clues(nodes, false)), HasSubstr(acknowledged_early));
    EXPECT_THAT(explain(at_n3, clues(nodes, true)), Not(HasSubstr(acknowledged_early)));
  }
}

TEST(StaleRead, AtANodeThatLedAllTheTimeMissesAValueThatWasAcknowledgedTooEarly) {
  EXPECT_THAT(explain(at_n3, clues(n3_led, false, n3_led)), HasSubstr("n3 was the leader throughout"));
  EXPECT_THAT(explain(at_n3, clues(n3_led, true, n3_led)), IsEmpty());
  EXPECT_THAT(explain(at_n3, clues({{"n3", {.before = says(5, 5).before}}}, false, n3_led)), IsEmpty());
}

TEST(StaleRead, BeforeAnybodySaidThatItLeadsIsHeldAgainstWhoeverDidNotAcknowledgeTheNewerValue) {
  EXPECT_THAT(explain(at_n3, Clues()), HasSubstr("n3 served the read, but n2 had acknowledged the newer value"));
  EXPECT_THAT(explain(at_n3, Clues()), HasSubstr("or as a new leader")) << "between two polls";
  EXPECT_THAT(explain({.asked = "n2", .acknowledged_by = "n2"}, Clues()), IsEmpty());
  const Clues without_terms = clues({{"n1", says(5, 5)}, {"n3", says(5, 5)}});
  EXPECT_THAT(explain(at_n3, without_terms), HasSubstr("n2 had acknowledged")) << "either may be the newer leader";
}

}  // namespace
}  // namespace ordeal::harness
