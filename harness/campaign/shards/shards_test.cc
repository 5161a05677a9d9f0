#include "harness/campaign/shards/shards.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

TEST(Shards, AreSubmittedAgainUntilTheyAreThroughOrNothingComesOfThem) {
  const struct {
    ElementState state;
    bool done;
    int fruitless;
    Fate fate;
  } table[] = {
      {ElementState::over, true, 0, Fate::done},      {ElementState::cancelled, true, 3, Fate::done},
      {ElementState::over, false, 0, Fate::again},    {ElementState::over, false, 2, Fate::again},
      {ElementState::over, false, 3, Fate::given_up}, {ElementState::cancelled, false, 0, Fate::given_up},
  };
  for (const auto& [state, done, fruitless, fate] : table) {
    EXPECT_EQ(fate_of({.state = state}, done, fruitless), fate) << done << " " << fruitless;
  }
}

TEST(Shards, AreFoundInWhatSqueuePrints) {
  const auto queue = parse_queue(
      "squeue: warning: something\n"
      "17|1|RUNNING|None\n"
      "17|2|PENDING|Nodes required for job are DOWN, DRAINED\n"
      "17|3|NODE_FAIL|None\n"
      "18|3|COMPLETING|None\n"
      "18|4|CANCELLED|None\n"
      "19|N/A|RUNNING|None\n");
  const std::map<std::pair<std::string, int>, Element> expected{
      {{"17", 1}, {ElementState::runs, ""}},
      {{"17", 2}, {ElementState::waits, "Nodes required for job are DOWN, DRAINED"}},
      {{"17", 3}, {ElementState::over, ""}},
      {{"18", 3}, {ElementState::runs, ""}},
      {{"18", 4}, {ElementState::cancelled, ""}}};
  EXPECT_EQ(queue, expected);
}

TEST(Shards, AreNamedAsRanges) {
  EXPECT_EQ(ranges_text({1, 2, 3, 7, 9, 10}), "1-3,7,9-10");
  EXPECT_EQ(ranges_text({4}), "4");
}

TEST(Shards, AreSubmittedWithTheOptionsOfTheUserAfterOurs) {
  const std::vector<std::string> words = array_words({.name = "ordeal-night",
                                                      .numbers = {2, 3},
                                                      .of = 16,
                                                      .time = std::chrono::seconds(61),
                                                      .script = "e.sh",
                                                      .folder = "/50%/shards",
                                                      .sbatch = {"--time=8:00:00"},
                                                      .command = {"ordeal", "campaign", "it's $(mine).yaml"}});
  EXPECT_THAT(words, testing::ElementsAre("--job-name=ordeal-night", "--array=2-3", "--nodes=1", "--time=2",
                                          "--signal=B:TERM@60", "--no-requeue", "--output=/dev/null",
                                          "--error=/50%%/shards/%a.log", "--open-mode=append", "--exclusive", "--mem=0",
                                          "--time=8:00:00", "e.sh", "16", "/50%/shards", "ordeal", "campaign",
                                          "it's $(mine).yaml"));
}

TEST(Shards, RequestAWholeNodeUnlessTheUserSpecifiesASize) {
  const struct {
    const char* sbatch;
    bool all_cpus, all_memory;
  } table[] = {{"--partition=night --comment=-c", true, true},
               {"--mem=8G", true, false},
               {"--mem-per-cpu 1G", true, false},
               {"-c4", false, false},
               {"--cpus-per-task 4", false, false},
               {"--oversubscribe", false, false}};
  for (const auto& [sbatch, all_cpus, all_memory] : table) {
    const std::vector<std::string> words = array_words({.name = "n",
                                                        .numbers = {1},
                                                        .time = std::chrono::hours(1),
                                                        .script = "e.sh",
                                                        .folder = "f",
                                                        .sbatch = split_words(sbatch),
                                                        .command = {}});
    EXPECT_EQ(std::ranges::count(words, "--exclusive") > 0, all_cpus) << sbatch;
    EXPECT_EQ(std::ranges::count(words, "--mem=0") > 0, all_memory) << sbatch;
  }
}

TEST(SbatchOptions, NameTheClusterInAnyOfTheirForms) {
  for (const char* options : {"-M b", "-Mb", "--clusters=b", "-M a --clusters b -p night"}) {
    EXPECT_EQ(clusters_in(split_words(options)), "b") << options;
  }
  EXPECT_EQ(clusters_in(split_words("--cluster-constraint=b --mem=1G")), "");
}

TEST(SbatchOptions, AreSplitAtBlanksOutsideOfQuotes) {
  const std::vector<std::string> words{"-p", "night", "--comment=not $(now)", "--time=8:00:00", ""};
  EXPECT_EQ(split_words("  -p night --comment='not $(now)'\t\"--time=8:00:00\" ''"), words);
  EXPECT_THROW(split_words("--comment='not now"), ConfigError);
}

}  // namespace
}  // namespace ordeal::harness
