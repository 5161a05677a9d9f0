#include "harness/verdict/diagnosis/suspects.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/record/events/recorded_losses.h"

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

Event suspect_event(std::uint64_t index, nanoseconds time, checker::Process process, EventType type, const char* f,
                    checker::Value value, const char* node) {
  return {
      .index = index, .time = time, .process = process, .type = type, .f = f, .value = std::move(value), .node = node};
}

// 7 is acknowledged at 10 s, and a read that n3 answers at 20 s shows 5, which it had replaced.
checker::Witness lost_write() {
  checker::Witness witness;
  witness.operations = {suspect_event(0, 1s, 1, EventType::invoke, "write", 5, "n1"),
                        suspect_event(1, 2s, 1, EventType::ok, "write", 5, "n1"),
                        suspect_event(2, 9900ms, 1, EventType::invoke, "write", 7, "n1"),
                        suspect_event(3, 10s, 1, EventType::ok, "write", 7, "n1"),
                        suspect_event(4, 19s, 2, EventType::invoke, "read", checker::Nil{}, "n3"),
                        suspect_event(5, 20s, 2, EventType::ok, "read", 5, "n3")};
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

  Surroundings surroundings() const {
    return {.faults = faults, .leaders = leaders, .exits = exits, .snapshots = snapshots};
  }
};

std::vector<std::string> suspects_of(const Around& around, const checker::Witness& witness = lost_write()) {
  return suspects(inquiry_into(witness), around.surroundings());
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

TEST(Suspects, IncludeTheLastEarlierLossOfTheNodeThatResponded) {
  EXPECT_THAT(suspects_of({.faults = {fault("power-failure", 1s, 2s, true, "n3 lost 1 bytes of old"),
                                      fault("power-failure", 3s, 4s, true, "n3 lost 9 bytes of log"),
                                      fault("power-failure", 5s, 6s, true, lost_bytes)}}),
              ElementsAre(HasSubstr("injected at 3.000000 s: n3 lost 9 bytes of log")));
}

TEST(Suspects, OfAPartitionThatDroppedPacketsOnSomeLinksAreNotSaidToHaveDroppedNothing) {
  FaultSpan partition = fault("partition", 11s, 12s, true, "dropped nothing: n1 from n2");
  partition.evidence = "links_cut 2, links_that_dropped 1, dropped_packets 112";
  EXPECT_THAT(suspects_of({.faults = {partition}, .leaders = {n3_led}}),
              ElementsAre(AllOf(HasSubstr("dropped_packets 112"), Not(HasSubstr("nothing")))));
}

// The pause, which had no effect and came after the power failure, must not be blamed.
TEST(Suspects, APowerFailureStandsFirstWithWhatItTook) {
  const auto lines = suspects_of({.faults = {fault("kill", 18s, 19s), fault("pause", 13s, 14s, false),
                                             fault("power-failure", 12s, 13s, true, lost_bytes)}});
  EXPECT_THAT(lines, ElementsAre(HasSubstr(lost_bytes), StartsWith("kill")));
}

// 7 was acknowledged at 10 s, and the power failed at 12 s.
TEST(Suspects, APowerFailureTookNothingThatWasWrittenBeforeTheOldestBytesThatItTook) {
  FaultSpan power = fault("power-failure", 12s, 13s, true, lost_bytes);
  power.losses[0].age = 3s;
  EXPECT_THAT(suspects_of({.faults = {power, fault("kill", 18s, 19s)}}).front(), StartsWith("power-failure"));
  power.losses[0].age = 1s;
  EXPECT_THAT(suspects_of({.faults = {power, fault("kill", 18s, 19s)}}).front(), StartsWith("kill"));
}

TEST(Suspects, ElectionsAreThoseAfterTheFirst) {
  const Leadership n2{.since = 12s, .node = "n2", .term = 4};
  EXPECT_THAT(suspects_of({.leaders = {n3_led, n2}}), ElementsAre("n2 became leader at 12.000000 s, in term 4"));
}

TEST(Suspects, TheNodeThatAnsweredIsMeantAndNotTheOneThatSentTheClientThere) {
  checker::Witness witness = lost_write();
  witness.completion.node = "n2";
  EXPECT_THAT(inquiry_into(witness).nodes, ElementsAre("n2"));
}

TEST(Suspects, NeverHideARestartOfAllNodesOrAKindOfEventAmongMany) {
  FaultSpan kill = fault("kill", 11s, 12s), pause = fault("pause", 18s, 19s);
  kill.nodes = pause.nodes = {"n1", "n2", "n3"};
  Around around{.faults = std::vector(20, pause), .snapshots = {{.time = 11s, .node = "n1", .upto = 210}}};
  around.faults.push_back(kill);
  const auto lines = suspects_of(around);
  ASSERT_THAT(lines, SizeIs(6));
  EXPECT_THAT(lines[0], StartsWith("kill"));
  EXPECT_THAT(lines[4], StartsWith("n1 reported at 11.000000 s that its log starts after index 210"));
  EXPECT_EQ(lines[5], "17 more events of these kinds");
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
  const auto of = [&](const Around& around) { return suspects(inquiry_into(forgotten), around.surroundings()); };
  EXPECT_THAT(of({.faults = {fault("kill", 5s, 6s), fault("power-failure", 12s, 13s, true, lost_bytes)}}),
              ElementsAre(HasSubstr(lost_bytes)));
  EXPECT_THAT(of({.faults = {fault("kill", 12s, 13s)}}), ElementsAre(StartsWith("kill (n1)")));
}

TEST(Suspects, OfANodeThatEndedByItselfAreWhatStruckItInThisLife) {
  const Around around{.faults = {fault("kill", 11s, 12s), fault("disk-full", 18s, 21s)},
                      .exits = {end_of("n1", 15s), end_of("n1", 20s, false)}};
  EXPECT_THAT(suspects(inquiry_into(around.exits.back(), around.surroundings()), around.surroundings()),
              ElementsAre(HasSubstr("disk-full")));
}

TEST(Suspects, StateTheReportedLogBaseInsteadOfASnapshotThatNobodySaw) {
  const auto line = [](SnapshotSeen::How how) {
    return suspects_of({.snapshots = {{.time = 11s, .node = "n1", .upto = 62, .how = how}}}).at(0);
  };
  const std::string base = "n1 reported at 11.000000 s that its log starts after index 62, ";
  EXPECT_EQ(line(SnapshotSeen::How::installed),
            base + "beyond its previous last index; it saved or installed a snapshot");
  EXPECT_EQ(line(SnapshotSeen::How::started_from), base + "in its first status after a restart");
  EXPECT_EQ(line(SnapshotSeen::How::ahead), base + "beyond its commit index");
}

}  // namespace
}  // namespace ordeal::harness
