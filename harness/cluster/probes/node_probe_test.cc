#include "harness/cluster/probes/node_probe.h"

#include <gmock/gmock.h>

#include <boost/json/parse.hpp>

#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/testing/fake_cluster.h"
#include "harness/text/json_field.h"

namespace ordeal::harness {
namespace {

using std::chrono::milliseconds;
using ::testing::AllOf;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::StartsWith;

class AskedNode : public ::testing::Test {
 protected:
  AskedNode() : cluster_(loopback_nodes(1)) { cluster_.start(); }

  ProbeResponse by_command(const std::string& script, milliseconds within = long_enough) {
    const ProbeSpec question{.way = ProbeSpec::Way::command, .command = {"sh", "-c", script}};
    return ask_and_wait(cluster_.processes->question("n1", question), within);
  }
  ProbeResponse by_tcp(const std::string& address, const std::string& send, milliseconds within = long_enough) {
    const ProbeSpec question{.way = ProbeSpec::Way::tcp, .address = address, .send = send};
    return ask_and_wait(cluster_.processes->question("n1", question), within);
  }

  FakeCluster cluster_;
};

TEST_F(AskedNode, AnswersByWhatACommandWritesWhenItEndsWell) {
  const ProbeResponse answer = by_command("echo ${ip}; echo two >&2");
  EXPECT_EQ(answer.status, 200);
  EXPECT_EQ(answer.body, loopback_nodes(1)[0].address + "\ntwo\n");
}

TEST_F(AskedNode, OfACommandIsAskedInTheNodesFolder) {
  EXPECT_EQ(by_command("pwd").body, (cluster_.folder.path() / "nodes/n1\n").string());
}

TEST_F(AskedNode, SaysHowACommandFailed) {
  EXPECT_EQ(by_command("echo no such table; exit 3").error, "exit status 3: no such table");
  EXPECT_EQ(by_command("kill -9 $$").error, "signal 9");
  EXPECT_EQ(by_command("exit 3").status, 0);
  EXPECT_THAT(by_command("seq 1000; echo ValueError: 7; exit 1").error,
              AllOf(StartsWith("exit status 1: ..."), EndsWith("\\x0aValueError: 7")));
}

TEST_F(AskedNode, EndsACommandThatHangsAndAllThatItStarted) {
  const ProbeResponse answer = by_command("echo begun; sleep 1000 & sleep 1000", milliseconds(300));
  EXPECT_EQ(answer.status, 0);
  EXPECT_THAT(answer.error, StartsWith("timed out after 300 ms"));
}

TEST_F(AskedNode, ThatACommandIsNotThereIsSaid) {
  const ProbeSpec question{.way = ProbeSpec::Way::command, .command = {"no-such-program-anywhere"}};
  EXPECT_THAT([&] { cluster_.processes->question("n1", question); },
              ::testing::ThrowsMessage<ClusterError>(
                  AllOf(HasSubstr("no-such-program-anywhere was not found"), HasSubstr("install it"))));
}

TEST_F(AskedNode, AnswersOverTcp) {
  EXPECT_EQ(by_tcp("${ip}:8100", "").status, 200);
  const ProbeResponse answer = by_tcp("${ip}:8100", "GET /status HTTP/1.0\r\n\r\n");
  EXPECT_EQ(answer.status, 200);
  EXPECT_THAT(answer.body, HasSubstr(R"("role":"follower")"));
}

TEST_F(AskedNode, WhereNobodyListensRefusesOverTcp) {
  const ProbeResponse answer = by_tcp("${ip}:8101", "");
  EXPECT_EQ(answer.status, 0);
  EXPECT_EQ(answer.error, "connection refused");
  EXPECT_TRUE(answer.refused);
}

TEST_F(AskedNode, ThatIsSilentIsNotWaitedForLongerThanAsked) {
  cluster_.tell("n1", "/hang", milliseconds(200));  // gets no answer either
  EXPECT_EQ(by_tcp("${ip}:8100", "GET /status HTTP/1.0\r\n\r\n", milliseconds(200)).error, "no response within 200 ms");
}

ProbeResponse probe_response(int status, const std::string& body) {
  ProbeResponse answer;
  answer.status = status;
  answer.body = body;
  return answer;
}

TEST(WhyNot, SaysWhatTheAnswerLacks) {
  const ProbeResponse answer = probe_response(204, "mode: leader");
  ProbeResponse refused;
  refused.error = "connection refused";
  EXPECT_EQ(why_not(answer, 204, ""), "");
  EXPECT_EQ(why_not(answer, 0, ""), "");
  EXPECT_EQ(why_not(answer, 0, "mode: (leader|follower)"), "");
  EXPECT_EQ(why_not(answer, 200, ""), "returned status 204 instead of 200: mode: leader");
  EXPECT_EQ(why_not(answer, 204, "^leader"), "the response does not match ^leader: mode: leader");
  EXPECT_EQ(why_not(probe_response(500, "x"), 0, ""), "returned status 500 instead of 2xx: x");
  EXPECT_EQ(why_not(refused, 0, ""), "connection refused");
}

TEST(FieldOf, FindsByNameOrByPointer) {
  const boost::json::value answer = boost::json::parse(R"({"role":"leader","a":{"b":[{"c":7}]},"x/y":true})");
  const std::pair<const char*, const char*> cases[] = {{"role", "leader"}, {"/role", "leader"}, {"/a/b/0/c", "7"},
                                                       {"x/y", "true"},    {"/a/b/1/c", ""},    {"none", ""},
                                                       {"/none/c", ""},    {"/x~1y", "true"}};
  for (const auto& [name, text] : cases) EXPECT_EQ(as_text(field_of(answer, name)), text) << name;
  EXPECT_EQ(field_of(boost::json::value("text"), "role"), nullptr);
}

TEST(ProbeUrl, SaysAddressPortAndTarget) {
  struct Case {
    const char* url;
    const char* address;
    int port;
    const char* target;
  };
  for (const Case& c : {Case{"http://10.77.0.1:8100/status", "10.77.0.1", 8100, "/status"},
                        {"http://10.77.0.1/v1/health?full=1", "10.77.0.1", 80, "/v1/health?full=1"},
                        {"http://[::1]:8100/a", "[::1]", 8100, "/a"},
                        {"http://10.77.0.1:65535", "10.77.0.1", 65535, "/"}}) {
    SCOPED_TRACE(c.url);
    const ProbeUrl url = parse_probe_url(c.url);
    EXPECT_EQ(url.address, std::string(c.address) + ":" + std::to_string(c.port));
    EXPECT_EQ(url.target, c.target);
  }
}

TEST(ProbeUrl, AnythingElseIsRefusedWithWhatWouldBeRight) {
  const std::string right = "; expected http://ADDRESS:PORT/PATH with a numeric address";
  const struct Case {
    const char *url, *message;
  } cases[] = {
      {"", ": unsupported URL scheme"},
      {"ftp://10.77.0.1/", "ftp://10.77.0.1/: unsupported URL scheme"},
      {"http://n1:80/", "http://n1:80/: invalid IPv4 address"},
      {"http://", "http://: invalid IPv4 address"},
      {"http://10.77.0.1:/", "http://10.77.0.1:/: invalid port"},
      {"http://10.77.0.1:0/", "http://10.77.0.1:0/: invalid port"},
      {"http://10.77.0.1:65536/", "http://10.77.0.1:65536/: invalid port"},
      {"http://10.77.0.1:80x/", "http://10.77.0.1:80x/: invalid port"},
  };
  for (const Case& c : cases) {
    EXPECT_THAT([&] { parse_probe_url(c.url); }, ::testing::ThrowsMessage<ClusterError>(c.message + right)) << c.url;
  }
}

}  // namespace
}  // namespace ordeal::harness
