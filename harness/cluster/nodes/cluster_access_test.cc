// TLS, authentication, captured values and secrets, against testdata/sealed_node.py.

#include "harness/cluster/nodes/cluster_access.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "harness/cluster/nodes/bring_up.h"
#include "harness/cluster/testing/fake_cluster.h"
#include "harness/cluster/testing/scripted_server.h"
#include "harness/record/redaction/printable.h"
#include "harness/record/redaction/secrets.h"
#include "harness/transport/tls.h"

namespace ordeal::harness {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class SealedCluster : public ::testing::Test {
 protected:
  NodeProcesses& start(int nodes) {
    cluster_.emplace(loopback_nodes(nodes), target_);
    bring_up(*cluster_->processes, target_);
    return *cluster_->processes;
  }
  std::filesystem::path directory() const { return cluster_->folder.path(); }

  Target target_ = load_target(TESTDATA "/sealed.yaml", {});
  std::optional<FakeCluster> cluster_;
};

TEST_F(SealedCluster, IsInitializedOnceAndUnsealedAfterEveryStart) {
  NodeProcesses& nodes = start(2);
  const auto access = nodes.access();
  const std::string key = access->captured("n2", "key").value(), token = access->captured("n1", "token").value();
  EXPECT_NE(access->captured("n2", "token"), token);
  EXPECT_EQ(content_of(directory() / "nodes/n2/cluster"), "founded-by-n1 of 2");

  ASSERT_TRUE(cluster_->kill_as_announced("n1"));
  cluster_->start_again("n1");
  EXPECT_EQ(access->captured("n1", "key"), key);
  EXPECT_NE(access->captured("n1", "token"), token);
  EXPECT_THAT(content_of(fmt::format("/proc/{}/cmdline", nodes.processes("n1").at(0))), HasSubstr("key=" + key));
  EXPECT_THAT(nodes.observer().fetch_status(long_enough).at(0).body, HasSubstr("leader"));

  nodes.stop_all();
  EXPECT_THAT(content_of(directory() / "nodes/n1/stdout.log"),
              AllOf(HasSubstr("/init None founded-by-n1"), HasSubstr("Bearer ****"), Not(HasSubstr("s3cr3t"))));
}

TEST_F(SealedCluster, AcceptsAndIsAcceptedOnlyWithTheRightCertificates) {
  NodeProbe echo = start(1).question("n1", probe_at("https://${ip}:8200/echo"));
  echo.question.request.body = std::string(300'000, 'x');  // many records in both directions
  const auto [ca, cert, key] = tls_files_in(directory());
  const TlsFiles foreign = write_identity(CertificateAuthority().issue({"other"}), directory() / "other");
  const struct {
    TlsOptions options;
    ::testing::Matcher<std::string> error;
  } table[] = {
      {{ca, cert, key}, ""},
      {{ca, cert, key, true, "server.example"}, ""},
      {{ca, cert, key, true, "other.example"}, HasSubstr("tls: certificate verify failed: hostname mismatch")},
      {{foreign.ca, cert, key}, HasSubstr("tls: certificate verify failed")},
      {{"", cert, key}, HasSubstr("tls: certificate verify failed")},
      {{"", cert, key, false}, ""},
      {{ca}, Not("")},
      {{ca, foreign.cert, foreign.key}, Not("")},
  };
  for (const auto& row : table) {
    echo.tls = std::make_shared<TlsContext>(row.options);
    const ProbeResponse answer = ask_and_wait(echo, long_enough);
    EXPECT_THAT(answer.error, row.error) << &row - table;
    EXPECT_EQ(answer.body == echo.question.request.body, answer.error.empty());
  }
}

TEST_F(SealedCluster, ReceivesTheHeadersOfAProbeAndRawBytesOverTls) {
  const NodeProcesses& nodes = start(1);
  ProbeSpec echo = probe_at("https://${ip}:8200/echo");
  echo.request.headers = {{"Authorization", "Basic ", "Aladdin:open sesame"}, {"X-Node", "${node}\r\nX-More: 1"}};
  EXPECT_THAT(ask_and_wait(nodes.question("n1", echo), long_enough).body,
              AllOf(HasSubstr("Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ=="), HasSubstr("n1X-More"), Not(HasSubstr("Bearer"))));
  EXPECT_EQ(redacted("open sesame"), "***********");
  const ProbeSpec raw{.way = ProbeSpec::Way::tcp, .address = "tls://${ip}:8200", .send = "GET /x HTTP/1.0\r\n\r\n"};
  EXPECT_THAT(ask_and_wait(nodes.question("n1", raw), long_enough).body, HasSubstr("denied"));
}

TEST_F(SealedCluster, ExplainsAFailedStepWithoutShowingSecrets) {
  NodeProcesses& nodes = start(1);
  SetupStep step = target_.setup.at(1);
  step.captures.push_back({.name = "other", .field = "/missing"});
  EXPECT_THAT(
      nodes.try_step_and_wait("n1", step, long_enough),
      AllOf(HasSubstr("cannot capture other: found no /missing"), HasSubstr("fields keys"), Not(HasSubstr("s3cr3t"))));
  step.question = probe_at("https://${ip}:8200/${captured.key}");
  step.question.request.headers = {{"Authorization", "${captured.key}"}};
  EXPECT_THAT(nodes.try_step_and_wait("n1", step, long_enough),
              AllOf(HasSubstr("denied: ***"), Not(HasSubstr("s3cr3t"))));
  step.question.request.body = "${captured.other}";
  EXPECT_THAT([&] { nodes.try_step_and_wait("n1", step, long_enough); },
              ::testing::ThrowsMessage<ClusterError>(HasSubstr("uses ${other} before it is captured")));
}

TEST(EachStartStep, KeepsANodeFromBeingReadyButNotFromStarting) {
  Target target = fake_target();
  target.setup = {{.when = SetupStep::When::each_start,
                   .at_each = true,
                   .question = {.way = ProbeSpec::Way::command, .command = {"test", "-e", "../../go"}},
                   .skips_first = true}};
  FakeCluster cluster(loopback_nodes(2), target);
  start_all(*cluster.processes);
  cluster.processes->await_ready(long_enough, {"n1"});
  EXPECT_TRUE(await([&] {
    return cluster.processes->why_not_ready("n2", std::chrono::milliseconds(10)).value().ends_with("go: exit status 1");
  }));
  cluster.folder.write("go", "");
  cluster.processes->await_ready(long_enough);
}

TEST(TlsFiles, ThatCannotBeLoadedAreNamedBeforeANodeStarts) {
  Target target = fake_target();
  target.tls.files.ca = "/nowhere/ca.pem";
  EXPECT_THAT([&] { FakeCluster cluster(loopback_nodes(1), target); },
              ::testing::ThrowsMessage<ClusterError>(HasSubstr("cannot load the CA /nowhere/ca.pem: No such file")));
}

TEST(Transports, ReportHowTheServerEndedAnExchange) {
  const struct {
    std::string scheme;
    Script script;
    std::string result;
  } table[] = {
      {"http://", {ReceiveRequest{}, SendBytes{"HTTP/1.1 200 OK\r\n\r\nuntil the end"}, Close{}}, "until the end"},
      {"http://", {ReceiveRequest{}, SendBytes{"HTTP/1.1 200 OK\r\nContent-"}, Close{}}, "connection closed"},
      {"http://", {ReceiveRequest{}, SendBytes{"SSH-2.0\r\n\r\n"}}, "not valid HTTP"},
      {"https://", {ReceiveBytes{1}, SendBytes{http_answer(400, "")}}, "tls: "},
      {"https://", {ReceiveBytes{1}, Reset{}}, "connection reset"},
  };
  for (const auto& row : table) {
    const ScriptedServer server({row.script});
    NodeProbe probe;
    probe.question = probe_at(row.scheme + server.address());
    if (uses_tls(probe.question)) probe.tls = std::make_shared<TlsContext>(TlsOptions{.verify = false});
    const ProbeResponse answer = ask_and_wait(probe, long_enough);
    EXPECT_THAT(answer.body + answer.error, HasSubstr(row.result));
  }
}

TEST(Secrets, AreMaskedInEveryEncodingAndAcrossCuts) {
  add_secret("pa\"ss/w0rd");
  add_secret("short");
  for (const std::string form : {"pa\"ss/w0rd", "pa\\\"ss/w0rd", "pa%22ss%2Fw0rd", "cGEic3MvdzByZA=="}) {
    EXPECT_EQ(redacted("short " + form), "short " + std::string(form.size(), '*'));
  }
  EXPECT_EQ(printable("is pa\"ss/w0rd", 8), "is *****...");
  EXPECT_EQ(as_said({.way = ProbeSpec::Way::resp, .address = "n1:1", .command = {"JOIN", "pa\"ss/w0rd"}}),
            "sending JOIN ********** to n1:1");
  TemporaryDirectory directory;
  const std::string padding((1 << 20) - 3, 'x'), file = directory.write("log", padding + "pa\"ss/w0rd!");
  redact_file(file);
  EXPECT_EQ(content_of(file).substr(padding.size()), "**********!");
}

}  // namespace
}  // namespace ordeal::harness
