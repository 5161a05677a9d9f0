#include "harness/report/html/leader_spans.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

using std::chrono::seconds;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::Field;

LeaderSpan span(int from, int to, const std::string& node, std::int64_t term, std::size_t lane = 0) {
  return {.from = seconds(from), .to = seconds(to), .deposed = seconds(to), .node = node, .term = term, .lane = lane};
}

TEST(LeaderSpans, LastUntilTheNodeSaysOtherwiseOrTheNextOneLeads) {
  EXPECT_THAT(leader_spans({{.since = seconds(1), .node = "n1", .term = 1, .until = seconds(4)},
                            {.since = seconds(5), .node = "n2", .term = 2},
                            {.since = seconds(7), .node = "n3", .term = 3}},
                           {}, seconds(9)),
              ElementsAre(span(1, 4, "n1", 1), span(5, 7, "n2", 2), span(7, 9, "n3", 3)));
}

TEST(LeaderSpans, TwoThatBothTakeThemselvesForTheLeaderStandOneBelowTheOther) {
  EXPECT_THAT(leader_spans({{.since = seconds(1), .node = "n1", .term = 1, .until = seconds(6)},
                            {.since = seconds(5), .node = "n2", .term = 2}},
                           {}, seconds(9)),
              ElementsAre(AllOf(Field(&LeaderSpan::node, "n1"), Field(&LeaderSpan::deposed, seconds(5)),
                                Field(&LeaderSpan::to, seconds(6))),
                          span(5, 9, "n2", 2, 1)));
}

TEST(LeaderSpans, ASplitBrainBesideADeposedLeaderNeedsAThirdLane) {
  EXPECT_THAT(leader_spans({{.since = seconds(1), .node = "n1", .term = 1, .until = seconds(9)},
                            {.since = seconds(2), .node = "n2", .term = 2, .until = seconds(9)},
                            {.since = seconds(3), .node = "n3", .term = 2}},
                           {}, seconds(9)),
              ElementsAre(Field(&LeaderSpan::lane, 0), span(2, 9, "n2", 2, 1), span(3, 9, "n3", 2, 2)));
}

TEST(LeaderSpans, ALeaderThatWasKilledLeadsNoMore) {
  std::vector<NodeExit> exits(2);
  exits[0].node = "n1", exits[0].time = seconds(2);
  exits[1].node = "n2", exits[1].time = seconds(1);
  EXPECT_THAT(leader_spans({{.since = seconds(1), .node = "n1", .term = 1, .until = seconds(8)}}, exits, seconds(9)),
              ElementsAre(span(1, 2, "n1", 1)));
}

TEST(LeaderSpans, OfThousandsTheLongestAreKept) {
  std::vector<Leadership> leaders;
  for (int at = 0; at < 5'000; ++at) {
    leaders.push_back({.since = seconds(10 * at), .node = "n1", .term = at + 1, .until = seconds(10 * at + 1)});
  }
  leaders[4'000].until = seconds(40'009);
  const std::vector<LeaderSpan> spans = leader_spans(leaders, {}, seconds(60'000));
  EXPECT_EQ(spans.size(), 300U);
  EXPECT_EQ(spans.back(), span(40'000, 40'009, "n1", 4'001));
}

}  // namespace
}  // namespace ordeal::harness
