#include "harness/record/logs/log_excerpt.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "harness/record/testing/temporary_directory.h"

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

  std::vector<LogLine> lines_at(seconds moment) const {
    const FailureWindow window{.moments = {{moment}}, .from = moment - seconds(1), .to = moment + milliseconds(200)};
    return log_excerpt(folder_.path(), window, timing_, {"flush failed"});
  }

  std::vector<std::string> excerpt(seconds moment) const {
    std::vector<std::string> lines;
    for (const LogLine& line : lines_at(moment)) {
      lines.push_back((line.earliest == line.time ? "" : std::to_string(line.earliest / milliseconds(1)) + "-") +
                      std::to_string(line.time / milliseconds(1)) + " " + line.node + ":" +
                      std::to_string(line.number) + " " + line.text);
    }
    return lines;
  }

  TemporaryDirectory folder_;
  LogTiming timing_{.zero = nine, .end = seconds(60)};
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
  EXPECT_THAT(excerpt(seconds(5)), ElementsAre("4900 n1:5 info term 2: follower", "4950 n2:2 info term 2: leader",
                                               "4950-5100 n2:3     and a line without a time",
                                               "5100 n2:4 n2 (pid 7) ended at 5.100 s: signal 9"));
  EXPECT_THAT(excerpt(seconds(4)), ElementsAre("2000 n1:3 info term 1: leader", "4900 n1:5 info term 2: follower",
                                               "4950 n2:2 info term 2: leader"));
}

TEST_F(LogExcerpt, ReadsLogsOfAnyTimeZone) {
  write("n1",
        "--- ordeal: starting n1 at 1.000 s: redis-server\n"
        "7:M 24 Dec 2026 14:30:01.300 * Ready\n");  // in India
  EXPECT_THAT(excerpt(seconds(2)),
              ElementsAre("1000 n1:1 starting n1", "1300 n1:2 7:M 24 Dec 2026 14:30:01.300 * Ready"));
}

TEST_F(LogExcerpt, OfARunThatDidNotNoteItsClockTimesCountFromTheNodesFirstLine) {
  write("n1",
        "--- ordeal: starting n1 at 1.000 s: raftd\n"
        "2026-12-24T09:00:01.030 info hello\n"
        "2026-12-24T09:00:02.030 info term 1: leader\n");
  timing_.zero = {};
  EXPECT_THAT(excerpt(seconds(2)),
              ElementsAre("1000 n1:1 starting n1", "1000 n1:2 info hello", "2000 n1:3 info term 1: leader"));
}

TEST_F(LogExcerpt, ALineWithoutAUsableTimestampHasTheTimeOfItsArrival) {
  const std::string start =
      "--- ordeal: starting n1 at 0.000 s: kv\nbuilt 2023-01-01T00:00:00Z\n2026-12-24T09:00:00.990 up\n";
  for (const std::string line : {"shutdown", "2026-12-24T09:00:50.100 shutdown", "2026-12-24T09:00:34Z shutdown"}) {
    write("n1", start + "--- ordeal: dropped 5000 bytes of output\n" + line + "\n");
    timing_.samples = RunSamples({log_column("n1", "stderr.log")});
    timing_.samples.add(seconds(1), {start.size()});
    timing_.samples.add(milliseconds(34'100), {start.size() + 5001});
    timing_.samples.add(milliseconds(34'125), {start.size() + 5001 + line.size() + 1});
    EXPECT_THAT(excerpt(seconds(34)), ElementsAre("34100-34125 n1:5 shutdown")) << line;
  }
}

TEST_F(LogExcerpt, FoldsRepeatsAndKeepsWhatMattersAmongChatter) {
  using Topic = LogLine::Topic;
  std::string text =
      "--- ordeal: starting n1 at 0.000 s: kv\n2026-12-24T09:00:00.010 warning: election timeout unset\n"
      "2026-12-24T09:00:00.400 stepping down\n2026-12-24T09:00:00.401 flush failed\n";
  for (std::size_t at = 500; at < 800; ++at) {
    const std::string time = "2026-12-24T09:00:00." + std::to_string(at);
    text += time + " ERROR lost request " + std::to_string(at) + "\n" + time + " " + std::string(at - 499, 'x') + "\n";
  }
  write("n1", text);
  std::vector<std::pair<Topic, std::uint64_t>> seen,
      expected{{Topic::harness, 0}, {Topic::startup, 0}, {Topic::role, 0}, {Topic::failure, 0}, {Topic::error, 299}};
  expected.insert(expected.end(), 15, {Topic::other, 0});
  const std::vector<LogLine> lines = lines_at(seconds(1));
  for (const LogLine& line : lines) seen.emplace_back(line.topic, line.repeats);
  ASSERT_EQ(seen, expected);
  EXPECT_EQ(lines[5].time, milliseconds(785)) << "the chatter that is nearest to the moment";
}

TEST_F(LogExcerpt, BearsLinesWithoutEndBinaryJunkAndNoLogsAtAll) {
  EXPECT_THAT(excerpt(seconds(1)), IsEmpty());
  write("n1", "2026-12-24T09:00:01.000 \x01\xff" + std::string(300'000, 'x'));
  write("n1", "", "stdout.log");
  const std::vector<std::string> lines = excerpt(seconds(1));
  ASSERT_EQ(lines.size(), 1U);
  EXPECT_TRUE(lines[0].starts_with("1000 n1:1 \\x01\\xffxxx")) << lines[0].substr(0, 40);
  EXPECT_LT(lines[0].size(), 1000U);
  EXPECT_THAT(log_excerpt(folder_.path(), {}, timing_), IsEmpty());
}

TEST_F(LogExcerpt, NeverFoldsLinesThatNameDifferentLeaders) {
  write("n1",
        "--- ordeal: starting n1 at 0.010 s: raftd\n"
        "2026-12-24T09:00:04.100 term 2: follower, led by server 3; last entry 7\n"
        "2026-12-24T09:00:04.200 term 2: follower, led by server 3; last entry 8\n"
        "2026-12-24T09:00:04.300 term 2: follower, led by server 1; last entry 8\n"
        "2026-12-24T09:00:04.400 new leader is n2\n"
        "2026-12-24T09:00:04.500 new leader is n3\n"
        "2026-12-24T09:00:04.600 elected leader 4 at term 2\n"
        "2026-12-24T09:00:04.700 elected leader 5 at term 2\n");
  std::vector<std::uint64_t> numbers;
  for (const LogLine& line : lines_at(seconds(5))) numbers.push_back(line.number);
  EXPECT_THAT(numbers, testing::IsSupersetOf({2U, 4U, 6U, 7U, 8U}));
  EXPECT_THAT(numbers, testing::Not(testing::Contains(3U)));
}

}  // namespace
}  // namespace ordeal::harness
