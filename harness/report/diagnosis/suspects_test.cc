#include "harness/report/diagnosis/suspects.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/report/diagnosis/clues.h"
#include "harness/report/model/recorded_losses.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::Event;
using checker::EventType;
using std::chrono::nanoseconds;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::SizeIs;
using testing::StartsWith;

Event event(std::uint64_t index, nanoseconds time, checker::Process process, EventType type, const char* f,
            checker::Value value, const char* node) {
  return {
      .index = index, .time = time, .process = process, .type = type, .f = f, .value = std::move(value), .node = node};
}

// 7 is acknowledged at 10 s, and a read that n3 answers at 20 s shows 5, which it had replaced.
checker::Witness lost_write() {
  checker::Witness witness;
  witness.operations = {event(0, 1s, 1, EventType::invoke, "write", 5, "n1"),
                        event(1, 2s, 1, EventType::ok, "write", 5, "n1"),
                        event(2, 9900ms, 1, EventType::invoke, "write", 7, "n1"),
                        event(3, 10s, 1, EventType::ok, "write", 7, "n1"),
                        event(4, 19s, 2, EventType::invoke, "read", checker::Nil{}, "n3"),
                        event(5, 20s, 2, EventType::ok, "read", 5, "n3")};
  witness.call = witness.operations[4];
  witness.completion = witness.operations[5];
  return witness;
}

FaultSpan fault(const char* kind, nanoseconds injected, nanoseconds healed, bool effect = true, const char* note = "") {
  return {.id = 1,
          .kind = kind,
          .fault = kind,
          .struck = "n1",
          .nodes = {"n1"},
          .injected = injected,
          .began = injected,
          .healed = healed,
          .effect = effect,
          .evidence = "",
          .note = note,
          .losses = losses_in_note(note)};
}

const char* const lost_bytes = "n1 lost 12 bytes of raft.db";

struct Around {
  std::vector<FaultSpan> faults = {};
  std::vector<Leadership> leaders = {};
  std::vector<NodeExit> exits = {};
  std::vector<SnapshotSeen> snapshots = {};
  std::optional<Clues> clues = {};

  Surroundings surroundings() const {
    return {.faults = faults,
            .leaders = leaders,
            .exits = exits,
            .snapshots = snapshots,
            .clues = clues ? &*clues : nullptr};
  }
};

// Of the newer value that the impossible read should have shown: whether it was read later.
Clues shown_later(bool shown) {
  return {.at_read = {{"n1", {.before = Clues::Answer{.time = 1s, .leads = true, .term = 3}}}}, .shows_later = shown};
}

std::vector<std::string> suspects_of(const Around& around, const checker::Witness& witness = lost_write()) {
  return suspects(witness, around.surroundings());
}

NodeExit end_of(const char* node, nanoseconds time, bool expected = true) {
  return {.node = node, .time = time, .expected = expected, .status = "signal 6", .last_lines = {}};
}

const Leadership n3_led{.since = 1s, .node = "n3", .term = 3};

TEST(Suspects, AreFaultsThatHadAnEffectSinceTheLastOperationThatWentWellTheNearestFirst) {
  const auto lines =
      suspects_of({.faults = {fault("pause", 3s, 5s), fault("pause", 11s, 12s, false), fault("stop", 9s, 11s),
                              fault("kill", 12s, 13s), fault("partition", 21s, 22s)},
                   .leaders = {n3_led}});
  ASSERT_THAT(lines, SizeIs(2)) << "one was over, one had no effect, and one came later";
  EXPECT_THAT(lines[0], HasSubstr("kill (n1), injected at 12.000000 s"));
  EXPECT_THAT(lines[1], HasSubstr("stop (n1), active since 9.000000 s, healed at 11.000000 s"));
}

TEST(Suspects, OfTheNodeThatAnsweredStandBeforeOthers) {
  FaultSpan of_n3 = fault("pause", 11s, 12s);
  of_n3.nodes = {"n3"};
  of_n3.struck = "n3";
  EXPECT_THAT(suspects_of({.faults = {of_n3, fault("pause", 18s, 19s)}, .leaders = {n3_led}}),
              ElementsAre(HasSubstr("(n3)"), HasSubstr("(n1)")));
}

TEST(Suspects, IncludeAnEarlierErrorOfTheDiskOnlyIfTheNodeThatAnsweredWentOn) {
  FaultSpan of_n3 = fault("io-error", 3s, 4s);
  of_n3.nodes = {"n3"};
  of_n3.struck = "n3";
  Around around{.faults = {of_n3, fault("disk-full", 5s, 6s), fault("pause", 18s, 19s)}, .leaders = {n3_led}};
  EXPECT_THAT(suspects_of(around),
              ElementsAre(HasSubstr("(n3), injected at 3.000000 s: n3 kept running"), HasSubstr("pause (n1)")));
  around.exits = {end_of("n3", 3500ms)};
  EXPECT_THAT(suspects_of(around), ElementsAre(HasSubstr("pause (n1)")));
}

TEST(Suspects, OfAPartitionThatDroppedPacketsOnSomeLinksAreNotSaidToHaveDroppedNothing) {
  FaultSpan partition = fault("partition", 11s, 12s, true, "dropped nothing: n1 from n2");
  partition.evidence = "links_cut 2, links_that_dropped 1, dropped_packets 112";
  EXPECT_THAT(suspects_of({.faults = {partition}, .leaders = {n3_led}}),
              ElementsAre(AllOf(HasSubstr("dropped_packets 112"), Not(HasSubstr("nothing")))));
}

// The pause, which had no effect and came after the power failure, must not be blamed.
TEST(Suspects, APowerFailureStandsFirstWithWhatItTookAndWhatThatLooksLike) {
  const auto lines = suspects_of({.faults = {fault("kill", 18s, 19s), fault("pause", 13s, 14s, false),
                                             fault("power-failure", 12s, 13s, true, lost_bytes)}});
  ASSERT_THAT(lines, SizeIs(3));
  EXPECT_THAT(lines[0], AllOf(HasSubstr("acknowledged before it was synced"), Not(HasSubstr("journaled"))));
  EXPECT_THAT(lines[1], HasSubstr(lost_bytes));
  const auto names =
      suspects_of({.faults = {fault("power-failure", 12s, 13s, true, "n1 lost that raft.db was created")}});
  EXPECT_THAT(names.front(),
              AllOf(HasSubstr("the directory of a new or renamed file"), HasSubstr("directory-sync: journaled")));
}

// 7 was acknowledged at 10 s, and the power failed at 12 s.
TEST(Suspects, APowerFailureTookNothingThatWasWrittenBeforeTheOldestBytesThatItTook) {
  FaultSpan power = fault("power-failure", 12s, 13s, true, lost_bytes);
  power.losses[0].age = 3s;
  EXPECT_THAT(suspects_of({.faults = {power}}).front(), HasSubstr("before it was synced"));
  power.losses[0].age = 1s;
  EXPECT_THAT(suspects_of({.faults = {power}}), Not(testing::Contains(HasSubstr("before it was synced"))));
}

TEST(Suspects, ElectionsAreThoseAfterTheFirst) {
  const Leadership n2{.since = 12s, .node = "n2", .term = 4};
  EXPECT_THAT(suspects_of({.leaders = {n3_led, n2}}), ElementsAre("n2 became leader at 12.000000 s, in term 4"));
}

TEST(Suspects, TheNodeThatAnsweredIsMeantAndNotTheOneThatSentTheClientThere) {
  checker::Witness witness = lost_write();
  witness.completion.node = "n2";
  EXPECT_THAT(suspects_of({.clues = shown_later(true)}, witness).front(), HasSubstr("n2 served the read, but n1"));
}

TEST(Suspects, AValueThatWasAcknowledgedWithoutAMajorityIsHeldAgainstWhoAcknowledgedIt) {
  EXPECT_THAT(suspects_of({.clues = Clues{.acknowledged_alone = true}}).front(),
              StartsWith("n1 acknowledged the newer value at 10.000000 s, while it was partitioned from the majority"));
}

TEST(Suspects, AWriteThatNobodyEverSeesWasLostAndOneThatIsSeenLaterWasNot) {
  const FaultSpan power = fault("power-failure", 12s, 13s, true, lost_bytes);
  const auto first = [&](const Around& around) { return suspects_of(around).front(); };
  const Clues lost = shown_later(false), stale = shown_later(true);
  EXPECT_THAT(first({.clues = lost}), HasSubstr("acknowledged before it reached a majority"));
  EXPECT_THAT(first({.exits = {end_of("n1", 12s)}, .clues = lost}),
              HasSubstr("the nodes that stored it lost it in a restart"));
  EXPECT_THAT(first({.faults = {power}, .clues = lost}), HasSubstr("acknowledged before it was synced"));
  EXPECT_THAT(first({.faults = {power}, .clues = stale}), HasSubstr("read from its local state"));
}

TEST(Suspects, AWriteThatIsLostAlthoughItHadBeenReadWasCommitted) {
  Clues lost = shown_later(false);
  lost.shown_before = true;
  const Leadership n2{.since = 12s, .node = "n2", .term = 4};
  const SnapshotSeen snapshot{.time = 13s, .node = "n3", .upto = 210};
  EXPECT_THAT(suspects_of({.leaders = {n3_led, n2}, .clues = lost}).front(),
              HasSubstr("n2 was elected without it, because a node voted for a candidate with an outdated log"));
  EXPECT_THAT(suspects_of({.leaders = {n3_led}, .clues = lost}),
              ElementsAre(HasSubstr("applied the older write a second time")));
  EXPECT_THAT(suspects_of({.leaders = {n3_led}, .snapshots = {snapshot}, .clues = lost}),
              ElementsAre(HasSubstr("Likely cause: the snapshot is missing entries"),
                          "n3 installed a snapshot up to index 210, seen at 13.000000 s"));
}

TEST(Suspects, AnElementThatWasAddedOnceAndIsReadTwiceWasSentAgain) {
  checker::Witness witness = lost_write();
  for (Event& event : witness.operations) event.f = event.f == "read" ? "read" : "append";
  witness.completion.value = checker::List{5, 7, 5};
  EXPECT_THAT(suspects_of({}, witness),
              ElementsAre(StartsWith("Duplicate write: 5 was added once but appears twice.")));
  witness.completion.value = checker::List{7, 5};
  EXPECT_THAT(suspects_of({}, witness), IsEmpty());
}

TEST(Suspects, ANodeThatEndedByItselfIsOneAndOneThatWasKilledIsNot) {
  EXPECT_THAT(suspects_of({.leaders = {n3_led}, .exits = {end_of("n1", 12s), end_of("n2", 12s, false)}}),
              ElementsAre("n2 exited unexpectedly at 12.000000 s: signal 6"));
}

TEST(Suspects, NobodyIsWhereTheEvidenceHasNoTimes) {
  checker::Witness witness = lost_write();
  for (Event& one : witness.operations) one.time = nanoseconds(0);
  witness.call.time = witness.completion.time = nanoseconds(0);
  EXPECT_THAT(suspects_of({.faults = {fault("kill", 0s, 1s)}}, witness), IsEmpty());
}

using checker::StatusConflict;

TEST(Suspects, OfAForgottenTermAreWhatStruckTheNodeSinceItToldIt) {
  const StatusConflict forgotten{.kind = StatusConflict::Kind::term_forgotten,
                                 .before = {.node = "n1", .time = 4s, .term = 9},
                                 .now = {.node = "n1", .time = 20s, .term = 8},
                                 .since = 11s};
  const auto of = [&](const Around& around) { return suspects(forgotten, around.surroundings()); };
  EXPECT_THAT(of({.faults = {fault("kill", 5s, 6s), fault("power-failure", 12s, 13s, true, lost_bytes)}}),
              ElementsAre(HasSubstr("n1 sent its vote or term to a peer before it was synced"), HasSubstr(lost_bytes)));
  EXPECT_THAT(of({.faults = {fault("kill", 12s, 13s)}}),
              ElementsAre(HasSubstr("n1 does not persist its term"), StartsWith("kill (n1)")));
}

TEST(Suspects, OfTwoLeadersInATermAreTheNodesThatMayHaveVotedTwice) {
  const StatusConflict two{.kind = StatusConflict::Kind::two_leaders,
                           .before = {.node = "n1", .time = 12s, .term = 9},
                           .now = {.node = "n2", .time = 14s, .term = 9},
                           .since = 11s};
  const auto first = [&](const Around& around) { return suspects(two, around.surroundings()).front(); };
  EXPECT_THAT(first({.exits = {end_of("n3", 13s)}}), HasSubstr("n3 restarted in between"));
  EXPECT_THAT(first({}), HasSubstr("a node voted twice in one term"));
  EXPECT_THAT(first({.faults = {fault("power-failure", 13s, 14s, true, lost_bytes)}}),
              AllOf(HasSubstr("the vote is not persisted"), HasSubstr("sent before it is synced")));
}

TEST(Suspects, OfStatesThatDifferAreWhoeverWasElectedOrGotASnapshotInBetween) {
  const StatusConflict differ{.kind = StatusConflict::Kind::states_differ,
                              .before = {.node = "n1", .time = 12s, .term = 9},
                              .now = {.node = "n2", .time = 14s, .term = 9},
                              .since = 11s};
  const auto of = [&](const Around& around) { return suspects(differ, around.surroundings()); };
  const Leadership n3{.since = 13s, .node = "n3", .term = 9};
  const SnapshotSeen of_n2{.time = 13s, .node = "n2", .upto = 210}, of_n4{.time = 13s, .node = "n4", .upto = 210};
  EXPECT_THAT(of({.faults = {fault("power-failure", 12s, 13s, true, lost_bytes)}, .leaders = {n3_led, n3}}).front(),
              AllOf(HasSubstr("an entry was acknowledged before it was synced"),
                    HasSubstr("If it still fails: n1 and n2 have")));
  EXPECT_THAT(
      of({.leaders = {n3_led, n3}}).front(),
      StartsWith("n1 and n2 have different states after applying the same entries, and n3 was elected in between. "));
  const Leadership said_so_later{.since = 15s, .node = "n3", .term = 9}, later{.since = 15s, .node = "n3", .term = 10};
  EXPECT_THAT(of({.leaders = {n3_led, said_so_later}}), ElementsAre(HasSubstr("n3 was elected in between")));
  EXPECT_THAT(of({.leaders = {n3_led, later}}), IsEmpty());
  EXPECT_THAT(of({.leaders = {n3_led}, .exits = {end_of("n2", 12s)}}), ElementsAre(HasSubstr("and n2 restarted in")));
  EXPECT_THAT(of({.leaders = {n3_led, n3}, .exits = {end_of("n2", 12s)}}).front(),
              HasSubstr("also possible that n2 restarted"));
  EXPECT_THAT(of({.leaders = {n3_led}, .exits = {end_of("n4", 12s)}}), IsEmpty());
  EXPECT_THAT(of({.leaders = {n3_led}, .snapshots = {of_n2}}).front(), HasSubstr("the snapshot is missing entries"));
  EXPECT_THAT(of({.leaders = {n3_led}, .snapshots = {of_n4}}), SizeIs(1)) << "n4 is neither of the two";
}

TEST(Suspects, OfANodeThatEndedByItselfAreWhatStruckItInThisLife) {
  EXPECT_THAT(
      suspects(end_of("n1", 20s, false), Around{.faults = {fault("kill", 11s, 12s), fault("disk-full", 18s, 21s)},
                                                .exits = {end_of("n1", 15s), end_of("n1", 20s, false)}}
                                             .surroundings()),
      ElementsAre(HasSubstr("disk-full")));
}

}  // namespace
}  // namespace ordeal::harness
