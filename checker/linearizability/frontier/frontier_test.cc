// Each stage of the portfolio alone against the brute force: what a walk says must be right, however narrow it is.

#include "checker/linearizability/frontier/frontier.h"

#include <gtest/gtest.h>

#include <array>
#include <optional>

#include "checker/linearizability/frontier/outline.h"
#include "checker/linearizability/search/depth_first.h"
#include "checker/testing/histories.h"
#include "checker/testing/prepared_key.h"
#include "checker/testing/sample_size.h"

namespace ordeal::checker {
namespace {

using End = FrontierResult::End;

struct FrontierStage {
  const char* name;
  FrontierOptions options;
  int said_yes = 0, said_no = 0, dropped = 0, merged = 0, refuted_merged = 0, located = 0;
};

struct StageCase {
  ModelName model;
  bool unique_values;
};

class Stages : public testing::TestWithParam<StageCase> {};

TEST_P(Stages, NeverContradictTheBruteForce) {
  const int histories = sample_size(150'000);
  std::array<FrontierStage, 11> stages = {
      {{"exact", {.width = 4096, .may_drop = false}},
       {"beam of one", {.width = 1}},
       {"beam of two", {.width = 2}},
       {"without foresight", {.width = 4096, .may_drop = false, .look_ahead = false}},
       {"merged into one", {.width = 1, .may_drop = false, .merge = true}},
       {"merged into two", {.width = 2, .may_drop = false, .merge = true}},
       {"going back", {.width = 1, .go_back = true}},
       {"going back blindly", {.width = 2, .go_back = true, .look_ahead = false}},
       {"behind one return", {.width = 4096, .may_drop = false, .begin_behind = 1}},
       {"behind two returns", {.width = 64, .begin_behind = 2, .look_ahead = false}},
       {"up to the second return", {.width = 4096, .end_behind = 2}}}};
  std::mt19937_64 random(11);
  Outline outline;
  FrontierMemory shelves;
  for (int i = 0; i < histories; ++i) {
    LinearizableOptions options{.model = GetParam().model};
    if (options.model != ModelName::mutex) options.initial = 0;
    options.failed_cas = static_cast<FailedCas>(draw(random, 3));
    PreparedKey p(
        random_history(random,
                       {.model = options.model, .most_operations = 8, .unique_values = GetParam().unique_values}),
        options);
    const bool twin = p.by_brute_force();
    ASSERT_TRUE(outline.lay_out(p.problem()));
    for (FrontierStage& stage : stages) {
      Budget budget = ample_budget();
      const FrontierResult result = walk_frontier(outline, shelves, budget, stage.options);
      stage.dropped += result.dropped ? 1 : 0;
      stage.merged += result.merged ? 1 : 0;
      const bool exact = !result.merged;
      if (result.end == End::reached_the_end && exact) {
        ASSERT_TRUE(twin) << stage.name << "\n" << json_lines_of(p.history);
        ++stage.said_yes;
      } else if (result.end == End::empty && !result.dropped) {
        ASSERT_FALSE(twin) << stage.name << "\n" << json_lines_of(p.history);
        ++stage.said_no;
        stage.refuted_merged += result.merged ? 1 : 0;
        if (result.foresaw) continue;
        const std::uint64_t event = p.key.event_indices[result.reached];
        ASSERT_FALSE(p.by_brute_force(event + 1)) << stage.name << "\n" << json_lines_of(p.history);
        if (!exact) continue;
        ++stage.located;
        ASSERT_TRUE(p.by_brute_force(event)) << json_lines_of(p.history);
      } else {
        ASSERT_NE(stage.name, stages[0].name) << "the exact one must know\n" << json_lines_of(p.history);
      }
    }
    Budget budget = ample_budget();
    ASSERT_EQ(search_depth_first(p.problem(), budget).answer == SearchResult::Answer::linearizable, twin)
        << json_lines_of(p.history);
  }
  EXPECT_EQ(stages[0].said_yes + stages[0].said_no, histories);
  EXPECT_EQ(stages[3].said_yes + stages[3].said_no, histories);
  EXPECT_EQ(stages[3].located, stages[3].said_no);
  EXPECT_EQ(stages[6].said_yes + stages[6].said_no, histories);
  EXPECT_EQ(stages[7].said_yes + stages[7].said_no, histories);
  EXPECT_EQ(stages[7].located, stages[7].said_no);
  EXPECT_GT(stages[1].said_yes, histories / 20);
  EXPECT_GT(stages[2].said_yes, stages[1].said_yes - histories / 100);
  EXPECT_EQ(stages[8].said_yes + stages[9].said_yes, 0);
  if (GetParam().model == ModelName::cas_register) {
    EXPECT_GT(stages[1].dropped, histories / 1000);
    EXPECT_GT(stages[4].merged, histories / 1000);
    EXPECT_GT(stages[5].merged, 0);
    EXPECT_GT(stages[4].refuted_merged, 0);
    EXPECT_GT(stages[8].refuted_merged, histories / 100);
    EXPECT_GT(stages[9].refuted_merged, histories / 100);
  }
}

INSTANTIATE_TEST_SUITE_P(Models, Stages,
                         testing::Values(StageCase{ModelName::register_, false},
                                         StageCase{ModelName::cas_register, false},
                                         StageCase{ModelName::cas_register, true}, StageCase{ModelName::mutex, false}));

TEST(Frontier, LeavesMoreOpenOperationsThanAWordHasBitsToOthers) {
  std::string text;
  for (int i = 1; i <= 65; ++i) text += std::to_string(i) + " invoke write " + std::to_string(i) + ";";
  for (int i = 1; i <= 65; ++i) text += std::to_string(i) + " ok write;";
  PreparedKey p(history_of(text));
  Outline outline;
  FrontierMemory shelves;
  Budget budget = ample_budget();
  ASSERT_TRUE(outline.lay_out(p.problem()));
  EXPECT_EQ(walk_frontier(outline, shelves, budget, {}).end, End::too_many_open);
}

TEST(Frontier, EndsWithItsBudget) {
  PreparedKey p(
      history_of("0 invoke write 1; 0 ok write 1; 0 invoke read; 0 ok read 1; 0 invoke write 2; 0 ok write 2;"
                 "0 invoke read; 0 ok read 2"));
  Outline outline;
  FrontierMemory shelves;
  ASSERT_TRUE(outline.lay_out(p.problem()));
  Budget steps = ample_budget(1);
  const FrontierResult result = walk_frontier(outline, shelves, steps, {});
  EXPECT_EQ(result.end, End::exceeded);
  EXPECT_EQ(result.exceeded, Budget::Exceeded::steps);
  EXPECT_EQ(result.reached, 5U);
  Budget bytes({}, {}, 16);
  EXPECT_EQ(walk_frontier(outline, shelves, bytes, {}).exceeded, Budget::Exceeded::memory);
}

}  // namespace
}  // namespace ordeal::checker
