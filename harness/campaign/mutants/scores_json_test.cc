#include "harness/campaign/mutants/scores_json.h"

#include <gtest/gtest.h>

#include "harness/campaign/mutants/scores_table.h"

namespace ordeal::harness {
namespace {

Scores sample() {
  MutantScore killed;
  killed.name = "read-follower";
  killed.plan = "partitions";
  killed.status = MutantStatus::killed;
  killed.by = "linearizable";
  killed.median_s = 3.25;
  killed.max_s = 8;
  killed.kills_s = {1, 3.25, 61};
  killed.runs = killed.seeds = killed.killed_seeds = 3;
  killed.load_s = 14.5;
  killed.detail = "not linearizable: key \"2\"";
  MutantScore survived;
  survived.name = "fig8";
  survived.tier = Tier::t4;
  survived.plan = "kills";
  survived.runs = 18;
  survived.seeds = 3;
  survived.load_s = 360;
  ControlScore clean{.name = "clean", .status = "valid", .runs = 18, .load_s = 360, .detail = ""};
  return {.mutants = {killed, survived}, .controls = {clean}};
}

TEST(ScoresJson, IsOneObjectWithALineForEach) {
  EXPECT_EQ(to_json(sample()),
            "{\"mutants\":[\n"
            "  {\"name\":\"read-follower\",\"tier\":\"T1\",\"status\":\"killed\",\"by\":\"linearizable\","
            "\"median_s\":3.2,\"max_s\":8.0,\"kills_s\":[1.0,3.2,61.0],\"runs\":3,\"seeds\":3,\"killed_seeds\":3,"
            "\"load_s\":14.5,"
            "\"plan\":\"partitions\",\"detail\":\"not linearizable: key \\\"2\\\"\"},\n"
            "  {\"name\":\"fig8\",\"tier\":\"T4\",\"status\":\"survived\",\"by\":null,\"median_s\":null,\"max_s\":null,"
            "\"kills_s\":[],\"runs\":18,\"seeds\":3,\"killed_seeds\":0,\"load_s\":360.0,\"plan\":\"kills\",\"detail\":"
            "\"\"}],\n"
            "\"controls\":[\n"
            "  {\"name\":\"clean\",\"status\":\"valid\",\"runs\":18,\"load_s\":360.0,\"detail\":\"\"}]}\n");
}

TEST(ScoresTable, CountsByTierAndListsControls) {
  Scores scores = sample();
  scores.mutants[1].killed_seeds = 1;
  EXPECT_EQ(scores_table(scores),
            "mutant         tier  status    seeds  median     max  runs  by\n"
            "read-follower  T1    killed      3/3   3.2 s   8.0 s     3  linearizable\n"
            "fig8           T4    survived    1/3       -       -    18  \n"
            "\n"
            "  T1  1 of 1 killed (100 %)\n"
            "  T4  0 of 1 killed (0 %), 1 more killed with only some seeds\n"
            "  share of seeds that killed their mutant within 1 min: 33 %, 2 min: 50 %, 5 min: 50 %, 10 min: 50 %\n"
            "\n"
            "control        status           runs     load\n"
            "clean          valid              18    360 s  \n");
}

}  // namespace
}  // namespace ordeal::harness
