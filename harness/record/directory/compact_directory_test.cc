#include "harness/record/directory/compact_directory.h"

#include <gmock/gmock.h>

#include "harness/record/history/history_source.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

using testing::UnorderedElementsAre;

class SmallFolderTest : public testing::Test {
 protected:
  SmallFolderTest() {
    std::filesystem::create_directories(folder_.path() / "nodes/n1/data");
    for (const char* file :
         {"plan.yaml", "target.yaml", "schedule.jsonl", "results.json", "ordeal.log", "nodes/n1/data/log"}) {
      write_file(folder_.path() / file, "x");
    }
    std::string lines;
    for (int i = 0; i < 5000; ++i) {
      lines += "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}\n{\"process\":0,\"type\":\"fail\",\"f\":\"read\"}\n";
    }
    write_file(folder_.history(), lines);
  }

  std::vector<std::string> files() const {
    std::vector<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(folder_.path())) {
      names.push_back(entry.path().filename().string());
    }
    return names;
  }
  std::size_t events() const {
    std::size_t count = 0;
    for_each_event(folder_.history(), [&](const checker::Event& event) { EXPECT_EQ(event.index, count++); });
    return count;
  }

  const TemporaryDirectory temporary_;
  const RunDirectory folder_{temporary_.path()};
};

TEST_F(SmallFolderTest, APackedHistoryIsReadAsBefore) {
  const std::uint64_t before = bytes_of(folder_);
  ASSERT_EQ(events(), 10'000U);
  pack_history(folder_);
  EXPECT_EQ(folder_.history().filename(), "history.jsonl.zst");
  EXPECT_EQ(events(), 10'000U);
  EXPECT_LT(bytes_of(folder_), before / 10);
  pack_history(folder_);
  EXPECT_EQ(events(), 10'000U) << "once more changes nothing";

  RunHistory run(folder_.history());
  checker::HistoryStream& source = run.events;
  const std::size_t first = source.next().size();
  source.rewind();
  EXPECT_EQ(source.next().size(), first);
}

TEST_F(SmallFolderTest, OfAGreenRunIsLeftWhatTellsAndRepeatsIt) {
  compact_run(folder_, checker::Verdict::valid);
  EXPECT_THAT(files(), UnorderedElementsAre("plan.yaml", "target.yaml", "schedule.jsonl", "results.json"));
}

TEST_F(SmallFolderTest, ALogThatIsMostlyZerosTakesLittleRoomAndIsReadAsBefore) {
  std::string log(3 << 20, '\0');
  log.replace(0, 5, "begin").replace(1'500'000, 6, "middle").replace(log.size() - 3, 3, "end");
  write_file(folder_.path() / "nodes/n1/data/log", log);
  EXPECT_GT(bytes_of(folder_), log.size());
  compact_run(folder_, checker::Verdict::invalid);
  EXPECT_LT(bytes_of(folder_), log.size() / 10);
  EXPECT_EQ(read_file(folder_.path() / "nodes/n1/data/log"), log);
}

TEST_F(SmallFolderTest, AnInconclusiveRunKeepsItsLogs) {
  compact_run(folder_, checker::Verdict::not_exercised);
  EXPECT_THAT(files(), testing::IsSupersetOf({"ordeal.log", "nodes", "history.jsonl.zst"}));
}

TEST_F(SmallFolderTest, OfAFailureNothingIsMissing) {
  compact_run(folder_, checker::Verdict::invalid);
  EXPECT_THAT(files(), UnorderedElementsAre("plan.yaml", "target.yaml", "schedule.jsonl", "results.json", "ordeal.log",
                                            "nodes", "history.jsonl.zst"));
}

}  // namespace
}  // namespace ordeal::harness
