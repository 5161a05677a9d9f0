#include "harness/cluster/log_excerpt.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "harness/cluster/testing/temporary_folder.h"

namespace ordeal::harness {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr std::chrono::nanoseconds nine = seconds(1'798'102'800);  // 2026-12-24T09:00:00Z

class LogExcerpt : public ::testing::Test {
 protected:
  void write(const std::string& node, const std::string& text, const std::string& file = "stderr.log") const {
    folder_.write("nodes/" + node + "/" + file, text);
  }

  std::vector<std::string> excerpt(const LogExcerptOptions& options) const {
    std::vector<std::string> lines;
    for (const LogLine& line : log_excerpt(folder_.path(), options)) {
      lines.push_back(std::to_string(line.time / milliseconds(1)) + " " + line.node + ":" +
                      std::to_string(line.number) + " " + line.text);
    }
    return lines;
  }

  TemporaryFolder folder_;
};

TEST_F(LogExcerpt, HoldsWhatEachNodeWroteThenInTheOrderOfTime) {
  write("n1",
        "--- ordeal: starting n1 at 0.010 s: /bin/raftd --id=1\n"
        "2026-12-24T09:00:00.040 info hello\n"
        "2026-12-24T09:00:02.000 info term 1: leader\n"
        "2026-12-24T09:00:02.500 info term 1: bored\n"
        "2026-12-24T09:00:04.900 info term 2: follower\n"
        "2026-12-24T09:00:05.900 info too late\n");
  write("n2",
        "--- ordeal: starting n2 at 0.010 s: /bin/raftd --id=2\n"
        "2026-12-24T09:00:04.950 info term 2: leader\n"
        "    and a line without a time\n"
        "--- ordeal: n2 (pid 7) ended at 5.100 s: signal 9\n");
  EXPECT_THAT(excerpt({.moments = {seconds(5)}, .zero = nine}),
              ElementsAre("10 n2:1 starting n2", "2500 n1:4 info term 1: bored", "4900 n1:5 info term 2: follower",
                          "4950 n2:2 info term 2: leader", "4950 n2:3     and a line without a time",
                          "5100 n2:4 n2 (pid 7) ended at 5.100 s: signal 9"));
}

TEST_F(LogExcerpt, ReadsLogsOfAnyTimeZone) {
  write("n1",
        "--- ordeal: starting n1 at 1.000 s: redis-server\n"
        "7:M 24 Dec 2026 14:30:01.300 * Ready\n");  // in India
  EXPECT_THAT(excerpt({.moments = {seconds(2)}, .zero = nine}),
              ElementsAre("1000 n1:1 starting n1", "1300 n1:2 7:M 24 Dec 2026 14:30:01.300 * Ready"));
}

TEST_F(LogExcerpt, OfARunThatDidNotNoteItsClockTimesCountFromTheNodesFirstLine) {
  write("n1",
        "--- ordeal: starting n1 at 1.000 s: raftd\n"
        "2026-12-24T09:00:01.030 info hello\n"
        "2026-12-24T09:00:02.030 info term 1: leader\n");
  EXPECT_THAT(excerpt({.moments = {seconds(2)}}),
              ElementsAre("1000 n1:1 starting n1", "1000 n1:2 info hello", "2000 n1:3 info term 1: leader"));
}

TEST_F(LogExcerpt, KeepsTheLinesNearestToAMoment) {
  std::string text = "--- ordeal: starting n1 at 0.000 s: raftd\n";
  for (int second = 10; second < 60; ++second) text += "2026-12-24T09:00:" + std::to_string(second) + ".000 chatter\n";
  write("n1", text);
  EXPECT_THAT(excerpt({.moments = {seconds(20), seconds(50)}, .zero = nine, .per_node = 4}),
              ElementsAre("18000 n1:10 chatter", "19000 n1:11 chatter", "20000 n1:12 chatter", "21000 n1:13 chatter",
                          "50000 n1:42 chatter"));
}

TEST_F(LogExcerpt, BearsLinesWithoutEndBinaryJunkAndNoLogsAtAll) {
  EXPECT_THAT(excerpt({.moments = {seconds(1)}}), IsEmpty());
  write("n1", "2026-12-24T09:00:01.000 \x01\xff" + std::string(300'000, 'x'));
  write("n1", "", "stdout.log");
  const std::vector<std::string> lines = excerpt({.moments = {seconds(1)}, .zero = nine});
  ASSERT_EQ(lines.size(), 1U);
  EXPECT_TRUE(lines[0].starts_with("1000 n1:1 \\x01\\xffxxx")) << lines[0].substr(0, 40);
  EXPECT_LT(lines[0].size(), 1000U);
  EXPECT_THAT(excerpt({.moments = {}, .zero = nine}), IsEmpty());
}

}  // namespace
}  // namespace ordeal::harness
