#include "harness/record/events/recorded_losses.h"

#include <gtest/gtest.h>

#include "checker/testing/cluster_events.h"
#include "harness/report/testing/sample_runs.h"

namespace ordeal::harness {
namespace {

using nemesis::Loss;
using std::chrono::milliseconds;

const std::vector<Loss> every_kind{
    {.node = "n1", .file = "raft.db", .bytes = 12, .age = milliseconds(800)},
    {.node = "n1", .what = Loss::What::created, .file = "wal-2"},
    {.node = "n1", .what = Loss::What::removed, .file = "wal-1"},
    {.node = "n1", .what = Loss::What::renamed, .file = "vote", .former = "vote.new", .age = milliseconds(3)}};

TEST(RecordedLosses, SurviveTheHistory) {
  EXPECT_EQ(losses_of(value_of(every_kind)), every_kind);
  EXPECT_EQ(losses_of(checker::List{"another form", checker::Map{{"node", "n1"}}}), std::vector<Loss>{});
}

TEST(RecordedLosses, OfOlderHistoriesAreReadFromTheSentence) {
  std::vector<Loss> without_ages = every_kind;
  for (Loss& loss : without_ages) loss.age = {};
  EXPECT_EQ(
      nemesis::words_of(every_kind),
      "n1 lost 12 bytes of raft.db, the creation of wal-2, the deletion of wal-1, the rename of vote.new to vote");
  const std::string sentence =
      "n1 lost 12 bytes of raft.db, that wal-2 was created, that wal-1 was removed, that vote.new became vote";
  EXPECT_EQ(losses_in_note(sentence), without_ages);
  EXPECT_EQ(losses_in_note("n3 had synced everything; " + sentence + " and 3 more; n2 lost nothing"), without_ages);
  EXPECT_EQ(losses_in_note("was already down"), std::vector<Loss>{});
}

checker::Event power_failure(const char* phase, checker::Map fields) {
  fields.insert(fields.begin(), {{"id", 1}, {"phase", phase}});
  return checker::of_nemesis(0.07, "power-failure", std::move(fields));
}

TEST(FaultSpans, TellWhatAPowerFailureTookInHistoriesOfAnyAge) {
  const std::vector<Loss> lost{{.node = "n1", .file = "raft.db", .bytes = 12, .age = milliseconds(800)}};
  const std::vector<FaultSpan> now =
      digest_of({power_failure("injected",
                               {{"began_ns", 60'000'000}, {"lost", value_of(lost)}, {"note", "n1 lost 12 bytes"}})})
          .faults();
  EXPECT_EQ(now.at(0).losses, lost);
  EXPECT_EQ(now.at(0).began, milliseconds(60));
  const std::vector<FaultSpan> before =
      digest_of({power_failure("injected", {}), power_failure("healed", {{"note", "n1 lost 12 bytes of raft.db"}})})
          .faults();
  EXPECT_EQ(before.at(0).losses, (std::vector<Loss>{{.node = "n1", .file = "raft.db", .bytes = 12}}));
  EXPECT_EQ(before.at(0).began, milliseconds(70));
}

}  // namespace
}  // namespace ordeal::harness
