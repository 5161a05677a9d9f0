// Tests the stream of changes: first its pieces alone, then streams of real servers that are killed and get snapshots.

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "target-raftd/daemon/testing/raftd_process.h"
#include "target-raftd/daemon/watchers.h"

namespace raftd::daemon {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

const Watchers::Clock::time_point noon{};

kv::Change change(std::uint64_t revision, std::string key, const char* before, const char* now) {
  const auto value = [](const char* text) {
    return text == nullptr ? nullptr : std::make_shared<const kv::Value>(kv::Value{.value = text});
  };
  return {.revision = revision, .key = std::move(key), .before = value(before), .now = value(now)};
}

// A client that asks for a piece whenever the test says so.
struct Reader {
  Reader(Watchers& watchers, std::uint64_t from) : response(watchers.follow(from, noon)) {}
  void ask() {
    (*response.pieces)([this](const std::string& piece) { pieces.push_back(piece); });
  }
  HttpResponse response;
  std::vector<std::string> pieces;
};

TEST(Watchers, TellWholeRevisionsAfterTheOneThatWasAskedFor) {
  Watchers watchers([] {});
  kv::Changes changes;
  changes.add(change(3, "a", nullptr, "1"));
  changes.add(change(5, "a", "1", "2"));
  changes.add(change(5, "b\"", "7", nullptr));
  Reader reader(watchers, 3);
  reader.ask();
  watchers.tell(changes, noon);
  EXPECT_EQ(reader.pieces, std::vector<std::string>{R"({"revision":5,"key":"a","value":"2","previous":"1","more":true})"
                                                    "\n"
                                                    R"({"revision":5,"key":"b\"","value":null,"previous":"7"})"
                                                    "\n"});
}

TEST(Watchers, SayAfterASecondOfSilenceThatTheyAreThere) {
  Watchers watchers([] {});
  Reader reader(watchers, 9);
  reader.ask();
  watchers.tell({}, noon + 999ms);
  EXPECT_TRUE(reader.pieces.empty());
  watchers.tell({}, noon + 1s);
  EXPECT_EQ(reader.pieces, std::vector<std::string>{"{\"revision\":9}\n"});
}

TEST(Watchers, OneThatReadsSlowlyGetsNothingTwiceAndLearnsWhatItHasMissed) {
  Watchers watchers([] {});
  kv::Changes changes(kv::Changes::Limits{.changes = 2});
  Reader reader(watchers, 0);
  reader.ask();
  for (std::uint64_t revision = 1; revision <= 4; ++revision) {
    changes.add(change(revision, "a", nullptr, "1"));
    watchers.tell(changes, noon);
  }
  ASSERT_EQ(reader.pieces.size(), 1U) << "it did not ask for more";
  reader.ask();
  watchers.tell(changes, noon);
  EXPECT_THAT(reader.pieces.back(), HasSubstr(R"("code":"compacted")"));
  EXPECT_THAT(reader.pieces.back(), HasSubstr(R"("compacted":2)"));
  reader.ask();
  watchers.tell(changes, noon);
  EXPECT_EQ(reader.pieces.back(), "") << "the end";
}

// Leaves out the lines that only say that the server is alive.
std::string next_change(LineReader& stream) {
  std::string line;
  do line = stream.line();
  while (!line.empty() && line.find("\"key\"") == std::string::npos && line.find("\"code\"") == std::string::npos);
  return line;
}

// Returns the revision of the write.
int write_a(TestCluster& cluster, int id, const std::string& value) {
  return std::stoi(put_until_done(cluster.port(id), "a", value)["index"]);
}

TEST(RaftdWatch, GoesOnAtAnotherServerAndAfterARestart) {
  TestCluster cluster(3);
  const int leader = cluster.start_all(), other = leader % 3 + 1;
  const int first = write_a(cluster, leader, "1");
  LineReader stream(cluster.port(leader), "/watch?from=0");
  EXPECT_EQ(next_change(stream), fmt::format(R"({{"revision":{},"key":"a","value":"1","previous":null}})", first));
  const int second = write_a(cluster, other, "2");
  const std::string line = fmt::format(R"({{"revision":{},"key":"a","value":"2","previous":"1"}})", second);
  EXPECT_EQ(next_change(stream), line);
  cluster.kill(leader);
  EXPECT_EQ(next_change(stream), "");
  LineReader at_another(cluster.port(other), fmt::format("/watch?from={}", first));
  EXPECT_EQ(next_change(at_another), line);
  cluster.start(leader);
  ASSERT_TRUE(eventually([&] { return !cluster.status(leader, "role").empty(); }));
  LineReader after_restart(cluster.port(leader), fmt::format("/watch?from={}", first));
  EXPECT_EQ(next_change(after_restart), line);
}

TEST(RaftdWatch, SaysWhatASnapshotTookAway) {
  TestCluster cluster(3, {"--snapshot-entries", "20", "--log-tail", "5"});
  const int leader = cluster.start_all(), down = leader % 3 + 1;
  const int first = write_a(cluster, leader, "first");
  ASSERT_TRUE(eventually([&] { return std::stoi(cluster.status(down, "applied_index")) >= first; }));
  LineReader open_meanwhile(cluster.port(down), fmt::format("/watch?from={}", first));
  cluster.process(down).signal(SIGSTOP);
  int last = 0;
  for (int i = 0; i < 60; ++i) last = write_a(cluster, leader, std::to_string(i));
  ASSERT_TRUE(eventually([&] { return std::stoi(cluster.status(leader, "log_base")) > first; }));
  cluster.process(down).signal(SIGCONT);
  std::string line;
  do line = next_change(open_meanwhile);
  while (line.find("\"code\"") == std::string::npos &&
         line.find(fmt::format("\"revision\":{},", last)) == std::string::npos);
  EXPECT_THAT(line, HasSubstr(R"("code":"compacted")"));

  const auto applied = [&](int id) { return cluster.status(id, "applied_index"); };
  ASSERT_TRUE(eventually([&] { return applied(down) == applied(leader); })) << "no other snapshot follows";
  const Reply gone = http(cluster.port(down), "GET", "/watch?from=0");
  EXPECT_EQ(gone.status, 410U);
  LineReader from_there(cluster.port(down), "/watch?from=" + gone["compacted"]);
  const int next = write_a(cluster, leader, "next");
  do line = next_change(from_there);
  while (line.find(fmt::format("\"revision\":{},", next)) == std::string::npos && !line.empty());
  EXPECT_THAT(line, HasSubstr(R"("value":"next","previous":"59")"));
}

}  // namespace
}  // namespace raftd::daemon
