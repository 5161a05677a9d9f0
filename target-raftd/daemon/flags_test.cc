#include "target-raftd/daemon/flags.h"

#include <gmock/gmock.h>

#include <vector>

namespace raftd::daemon {
namespace {

using ::testing::HasSubstr;

std::variant<Flags, ExitNow> parse(std::vector<const char*> arguments) {
  arguments.insert(arguments.begin(), "raftd");
  return parse_flags(static_cast<int>(arguments.size()), arguments.data());
}

// Good flags, and then `more`. Of two equal flags, the last one counts.
std::vector<const char*> good(const std::vector<const char*>& more = {}) {
  std::vector<const char*> all = {"--id", "1", "--cluster", "1=a:1,2=b:2", "--client-address", "c:3", "--data", "/d"};
  all.insert(all.end(), more.begin(), more.end());
  return all;
}

void expect_refused(const std::vector<const char*>& arguments, const std::string& message) {
  SCOPED_TRACE(message);
  const auto parsed = parse(arguments);
  ASSERT_TRUE(std::holds_alternative<ExitNow>(parsed));
  EXPECT_EQ(std::get<ExitNow>(parsed).code, 2);
  EXPECT_EQ(std::get<ExitNow>(parsed).text, message + "Run raftd --help for a list of flags.\n");
}

TEST(Flags, BecomeTypedValuesWithDefaults) {
  const auto parsed = parse(good());
  ASSERT_TRUE(std::holds_alternative<Flags>(parsed));
  const Flags& flags = std::get<Flags>(parsed);
  EXPECT_EQ(flags.id, 1U);
  EXPECT_EQ(flags.cluster, (std::map<raft::NodeId, net::Address>{{1, {"a", 1}}, {2, {"b", 2}}}));
  EXPECT_EQ(flags.client_address, (net::Address{"c", 3}));
  EXPECT_EQ(flags.data, "/d");
  EXPECT_EQ(flags.heartbeat.count(), 50);
  EXPECT_EQ(flags.election_timeout.count(), 300);
  EXPECT_EQ(flags.deadline.count(), 5000);
  EXPECT_EQ(flags.cluster_name, "raftd");
  EXPECT_FALSE(flags.join);
  EXPECT_TRUE(flags.pre_vote && flags.check_quorum && flags.lease);
  EXPECT_EQ(flags.lease_drift, 20U);
  EXPECT_EQ(flags.snapshot_entries, 10'000U);
  EXPECT_EQ(flags.snapshot_bytes, std::uint64_t{64} << 20);
  EXPECT_EQ(flags.log_tail, 1000U);
}

TEST(Flags, SwitchTheProtocolAndSetTheSnapshots) {
  const auto parsed = parse(good({"--no-pre-vote", "--no-check-quorum", "--join", "--snapshot-entries", "50",
                                  "--log-tail", "0", "--snapshot-bytes", "512KiB", "--cluster-name", "other"}));
  ASSERT_TRUE(std::holds_alternative<Flags>(parsed)) << std::get<ExitNow>(parsed).text;
  const Flags& flags = std::get<Flags>(parsed);
  EXPECT_TRUE(flags.join);
  EXPECT_FALSE(flags.pre_vote);
  EXPECT_FALSE(flags.check_quorum);
  EXPECT_FALSE(flags.lease) << "a lease rests on CheckQuorum";
  EXPECT_EQ(flags.snapshot_entries, 50U);
  EXPECT_EQ(flags.snapshot_bytes, 512U << 10);
  EXPECT_EQ(flags.log_tail, 0U);
  EXPECT_EQ(flags.cluster_name, "other");
}

TEST(Flags, ASegmentOfTheLogIsAQuarterOfWhatMakesASnapshotDueUpTo16MiB) {
  const std::pair<const char*, std::uint64_t> sizes[] = {{"1KiB", 256}, {"8MiB", 2 << 20}, {"1GiB", 16 << 20}};
  for (const auto& [snapshot, segment] : sizes) {
    EXPECT_EQ(std::get<Flags>(parse(good({"--snapshot-bytes", snapshot}))).segment_bytes(), segment) << snapshot;
  }
}

TEST(Flags, BadOnesSayWhatWouldBeRight) {
  struct Case {
    std::vector<const char*> more;
    std::string message;
  };
  const std::vector<Case> cases = {
      {{"--heartbeat", "50"}, "raftd: --heartbeat: \"50\" is not a duration; use a value such as 50ms or 5s\n"},
      {{"--heartbeat", "-5ms"}, "raftd: --heartbeat: \"-5ms\" is not a duration; use a value such as 50ms or 5s\n"},
      {{"--deadline", "0s"}, "raftd: --deadline: \"0s\" is not a duration; use a value such as 50ms or 5s\n"},
      {{"--election-timeout", "60ms"},
       "raftd: --election-timeout: 60 ms is less than two heartbeats of 50 ms; increase it or lower --heartbeat\n"},
      {{"--snapshot-bytes", "64"},
       "raftd: --snapshot-bytes: \"64\" is not a size; use a value such as 512KiB, 64MiB or 1GiB\n"},
      {{"--cluster-name", ""}, "raftd: --cluster-name: the name must be 1 to 128 bytes long\n"},
      {{"--learners", "2,9"},
       "raftd: --learners: server 9 is not in --cluster; add it to --cluster or remove it from --learners\n"},
      {{"--learners", "1,2"},
       "raftd: --learners: the cluster would have no voter; remove at least one server from --learners\n"},
      {{"--nonsense"}, "raftd: The following argument was not expected: --nonsense\n"},
  };
  for (const Case& one : cases) expect_refused(good(one.more), one.message);
}

TEST(Flags, BadClustersSayWhatWouldBeRight) {
  struct Case {
    const char* id;
    const char* cluster;
    std::string message;
  };
  const std::vector<Case> cases = {
      {"1", "1=a", "raftd: --cluster: \"a\" is not an address; use HOST:PORT\n"},
      {"1", "a:1", "raftd: --cluster: invalid member \"a:1\"; use ID=HOST:PORT with a positive integer ID\n"},
      {"1", "0=a:1", "raftd: --cluster: invalid member \"0=a:1\"; use ID=HOST:PORT with a positive integer ID\n"},
      {"1", "1=a:1,", "raftd: --cluster: invalid member \"\"; use ID=HOST:PORT with a positive integer ID\n"},
      {"1", "1=a:1,1=b:2", "raftd: --cluster: server 1 is listed twice; give every server a unique ID\n"},
      {"1", "1=a:1,2=b:2,3=b:2",
       "raftd: --cluster: servers 2 and 3 have the same address, b:2; give every server a unique address\n"},
      {"3", "1=a:1,2=b:2", "raftd: --id: server 3 is not in --cluster; add it to --cluster or correct the ID\n"},
  };
  for (const Case& one : cases) {
    expect_refused({"--id", one.id, "--cluster", one.cluster, "--client-address", "c:3", "--data", "/d"}, one.message);
  }
}

TEST(Flags, HelpHasAnExampleAndVersionAVersion) {
  const auto help = std::get<ExitNow>(parse({"--help"}));
  EXPECT_EQ(help.code, 0);
  EXPECT_THAT(help.text, HasSubstr("raftd --id 1 --cluster 1=127.0.0.1:7101"));
  const auto version = std::get<ExitNow>(parse({"--version"}));
  EXPECT_EQ(version.code, 0);
  EXPECT_EQ(version.text, "raftd " RAFTD_VERSION "\n");
}

}  // namespace
}  // namespace raftd::daemon
