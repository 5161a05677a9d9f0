#include "harness/record/logs/log_time.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;

constexpr nanoseconds christmas_eve = std::chrono::seconds(1'798'103'118);  // 2026-12-24T09:05:18

TEST(LogTime, IsReadInTheFormsOfTheServersThatWeKnow) {
  const nanoseconds at = christmas_eve + std::chrono::milliseconds(79);
  const std::vector<std::string> lines = {
      "2026-12-24T09:05:18.079 info term 3: leader",                                          // raftd
      R"({"level":"info","ts":"2026-12-24T09:05:18.079Z","caller":"etcdmain/etcd.go:74"})",   // etcd
      "7:M 24 Dec 2026 09:05:18.079 * Ready to accept connections",                           // Redis
      "2026-12-24 09:05:18,079 [myid:1] - INFO  [main:QuorumPeer@797] - Starting",            // ZooKeeper
      "[7] 2026/12/24 09:05:18.079000 [INF] Server is ready",                                 // NATS
      "2026-12-24 09:05:18.079 UTC [7] LOG:  database system is ready to accept connections"  // PostgreSQL
  };
  for (const std::string& line : lines) {
    const auto dated = dated_line(line);
    ASSERT_TRUE(dated) << line;
    EXPECT_EQ(dated->time, at) << line;
  }
}

TEST(LogTime, HasNanosecondsOrNone) {
  EXPECT_EQ(dated_line("2026-12-24T09:05:18.123456789Z|3")->time, christmas_eve + nanoseconds(123'456'789));
  EXPECT_EQ(dated_line("2026-12-24T09:05:18Z started")->time, christmas_eve);
}

TEST(LogTime, IsLeftOutOfTheWordsWhereTheLineBeginsWithIt) {
  EXPECT_EQ(dated_line("2026-12-24T09:05:18.079 info term 3")->words, "info term 3");
  EXPECT_EQ(dated_line("2026-12-24T09:05:18.079Z [INFO] a")->words, "[INFO] a");
  EXPECT_EQ(dated_line("2026-12-24T09:05:18.079")->words, "");
  EXPECT_EQ(dated_line("7:M 24 Dec 2026 09:05:18.079 * a")->words, "7:M 24 Dec 2026 09:05:18.079 * a");
}

TEST(LogTime, IsNotMadeUp) {
  for (const std::string line :
       {"", ":", "    at main.go:74", "listening on 10.77.0.1:7100", "2026-13-24T09:05:18", "2026-12-24T25:05:18",
        "2026-12-24T09:05", "9999-12-24T09:05:18", "99 Foo 2026 09:05:18"}) {
    EXPECT_FALSE(dated_line(line).has_value()) << line;
  }
  EXPECT_FALSE(dated_line(std::string(200, ' ') + "2026-12-24T09:05:18").has_value());
}

}  // namespace
}  // namespace ordeal::harness
