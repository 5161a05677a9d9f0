#include "harness/record/logs/log_limit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <fstream>

#include "harness/record/logs/log_tail.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

class TrimmedLog : public ::testing::Test {
 protected:
  static constexpr std::uint64_t end_bytes = 10'000;

  TrimmedLog() { folder_.write("nodes/n1/stderr.log", ""); }

  void write(const std::string& text) {
    std::ofstream(file_, std::ios::app | std::ios::binary) << text;
    while (trimmer_.trim_some()) continue;
  }
  void flood(const std::string& line = "reading /data/panic/wal, as usual\n") {
    std::string text;
    while (text.size() < 3'000'000) text += line;
    write(text);
  }
  std::uint64_t disk_bytes() const {
    struct stat about{};
    return ::stat(file_.c_str(), &about) == 0 ? static_cast<std::uint64_t>(about.st_blocks) * 512 : 0;
  }
  std::vector<LogAlarm> alarms() const { return scan_logs(folder_.path(), {"panic"}, 20, {"^FATAL"}); }
  std::string compacted() const {
    EXPECT_TRUE(copy_trimmed_log(file_, file_, end_bytes));
    return content_of(file_);
  }

  const TemporaryDirectory folder_;
  const std::filesystem::path file_ = folder_.path() / "nodes/n1/stderr.log";
  const AlarmMatcher matcher_{{"panic"}, {"^FATAL"}};
  LogTrimmer trimmer_{file_, matcher_, end_bytes};
};

TEST_F(TrimmedLog, KeepsItsEndsItsAlarmsAndTheLinesBeforeACrash) {
  write("--- ordeal: starting n1\nfirst line\n");
  flood();
  write("FATAL in the middle\n");
  flood();
  write("why it crashed\n" + std::string(50'000, 's') +
        "\n--- ordeal: n1 ended, unexpectedly\n--- ordeal: starting n1\n");
  const std::uint64_t second_life = std::filesystem::file_size(file_);
  flood();
  flood();
  write("last line\n");
  EXPECT_LT(disk_bytes(), 1'500'000U);
  EXPECT_EQ(present_life(file_), second_life);
  EXPECT_TRUE(LogTail(file_).wrote({"last line"}));
  const auto only_the_alarm = ::testing::ElementsAre(::testing::Field(&LogAlarm::text, "FATAL in the middle"));
  EXPECT_THAT(alarms(), only_the_alarm) << "the run directory of a killed harness";
  const std::string text = compacted();
  EXPECT_THAT(alarms(), only_the_alarm);
  EXPECT_LT(text.size(), 1'500'000U);
  EXPECT_EQ(text.find('\0'), std::string::npos);
  for (const char* part :
       {"n1\nfirst line\n", "usual\n--- ordeal: dropped ", "this file\nFATAL in the middle\n--- ordeal: dropped ",
        "usual\nwhy it crashed\n", "usual\nlast line\n"}) {
    EXPECT_NE(text.find(part), std::string::npos) << part;
  }
}

TEST_F(TrimmedLog, KeepsAnAlarmThatFollowsAFloodOfPermittedOnes) {
  write("--- ordeal: starting n1\n--- ordeal: n1 may end: its disk failed\n");
  flood("panic: disk\n");
  write("--- ordeal: starting n1\npanic: real\n");
  flood();
  EXPECT_LT(compacted().size(), 1'500'000U);
  EXPECT_EQ(alarms().back().text, "panic: real");
  EXPECT_EQ(alarms().back().permitted_because, "");
}

TEST_F(TrimmedLog, KeepsAnAlarmWithinAnEndlessLine) {
  flood("x ");
  write("panic ");
  flood("x ");
  EXPECT_LT(compacted().size(), 1'500'000U);
  EXPECT_EQ(alarms().size(), 1U);
}

TEST_F(TrimmedLog, IsUnchangedBelowTheLimit) {
  const std::string text(2 * end_bytes, 'x');
  write(text);
  EXPECT_FALSE(copy_trimmed_log(file_, file_, end_bytes));
  EXPECT_EQ(content_of(file_), text);
}

}  // namespace
}  // namespace ordeal::harness
