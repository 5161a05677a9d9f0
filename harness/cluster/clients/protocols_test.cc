// The template client and the probes over RESP, lines, gRPC and commands, and the mapping of keys.

#include <gmock/gmock.h>

#include <set>

#include "harness/cluster/clients/key_mapping.h"
#include "harness/cluster/clients/testing/asker.h"
#include "harness/cluster/clients/wire_value.h"
#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/probes/node_probe.h"
#include "harness/cluster/protocols/resp.h"
#include "harness/cluster/testing/scripted_server.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/spec/target/templates_section.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

using checker::List;
using checker::Nil;
using ::testing::HasSubstr;
using ::testing::ThrowsMessage;
using workloads::Operation;

const Operation get_k{"read", "k", Nil{}}, put_k{"write", "k", 7}, swap_k{"cas", "k", List{7, 8}};
constexpr std::chrono::milliseconds brief_timeout{200};

ClientOptions client_with(Protocol protocol, const std::string& yaml, const std::string& address) {
  const YamlNode root = parse_document(yaml, "client.yaml");
  return {
      .client = {ClientKind::templated, client_templates_of({root, ""}, protocol)}, .node = "n1", .address = address};
}

ClientOptions resp_client(const std::string& address) {
  return client_with(Protocol::resp, R"(
responses: [{is: fail, text: NOLEADER, error: no-leader}]
read: {send: [GET, "${key}"]}
write: {send: [SET, "${key}", "${value}"]}
cas: {send: [CAS, "${key}", "${expected}", "${value}"], responses: [{is: mismatch, text: "0"}]}
)",
                     address);
}

ClientOptions line_client(const std::string& address, const std::string& settings = "") {
  return client_with(Protocol::lines, settings + R"yaml(
responses: [{is: not-leader, matches: ^ASK, leader: {matches: 'ASK (\d+)'}}]
read: {send: "GET ${key}", value: {matches: 'VALUE (\d+)'}, responses: [{is: absent, matches: ^NONE$}]}
write: {send: "SET ${key} ${value}\r\n", responses: [{is: ok, matches: ^OK$}]}
cas: {send: "CAS ${key} ${version} ${value}", version: {matches: '@(\d+)'}, responses: [{is: ok, text: OK}, {is: mismatch, text: NO}]}
)yaml",
                     address);
}

std::string result_of(const Outcome& outcome) {
  return outcome.type == checker::EventType::ok ? "ok " + to_string(outcome.value) : ended(outcome);
}

Script replies(const std::string& bytes) {
  return {ReceiveBytes{1}, SendBytes{bytes}};
}

TEST(Resp, EncodesACommandAsAnArrayOfBulkStrings) {
  EXPECT_EQ(encode_resp({"GET", "a\r\nb"}), "*2\r\n$3\r\nGET\r\n$4\r\na\r\nb\r\n");
}

TEST(Resp, TakesExactlyOneReplyOnceItIsComplete) {
  const std::pair<std::string, std::string> cases[] = {{"+OK\r\n", "OK"},
                                                       {":-7\r\n", "-7"},
                                                       {"$4\r\na\r\nb\r\n", "a\r\nb"},
                                                       {"$0\r\n\r\n", ""},
                                                       {"*3\r\n:1\r\n$-1\r\n*1\r\n+a\r\n", R"([1,null,["a"]])"}};
  for (const auto& [bytes, body] : cases) {
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      std::string part = bytes.substr(0, size);
      EXPECT_FALSE(take_resp_reply(part)) << part;
    }
    std::string input = bytes + "+next";
    EXPECT_EQ(take_resp_reply(input).value().body, body);
    EXPECT_EQ(input, "+next");
  }
}

TEST(Resp, RejectsMalformedReplies) {
  std::string deep;
  for (int i = 0; i < 100; ++i) deep += "*1\r\n";
  for (std::string input : {"HTTP", ":x\r\n", "$-2\r\n", "$1\r\nabc\r\n", "*99999999999999999999\r\n", deep.c_str()}) {
    EXPECT_EQ(take_resp_reply(input).value().transport_error, "bad-answer") << input;
  }
}

TEST(StreamClients, RecordAFailedWriteOnlyIfThatIsCertain) {
  using enum Protocol;
  const struct {
    Protocol protocol;
    Operation operation;
    std::string response, result;
  } cases[] = {
      {resp, get_k, "$2\r\n41\r\n", "ok 41"},
      {resp, get_k, "$-1\r\n", "ok nil"},
      {resp, get_k, "$0\r\n\r\n", "ok \"\""},
      {resp, get_k, "-LOADING\r\n", "fail resp-error"},
      {resp, put_k, "+OK\r\n", "ok 7"},
      {resp, put_k, "$-1\r\n", "info resp-nil"},
      {resp, put_k, "-TIMEOUT\r\n", "info resp-error"},
      {resp, put_k, "-NOLEADER\r\n", "fail no-leader"},
      {resp, put_k, "+O", "info closed"},
      {resp, put_k, "OK\r\n", "info bad-answer"},
      {resp, swap_k, ":0\r\n", "fail mismatch"},
      {resp, swap_k, "-MOVED 0 127.0.0.1:1\r\n", "fail not-leader"},
      {lines, get_k, "VALUE 41\n", "ok 41"},
      {lines, get_k, "NONE\r\n", "ok nil"},
      {lines, get_k, "VALUE 4", "fail closed"},
      {lines, get_k, "ERROR\n", "fail bad-answer"},
      {lines, put_k, "OK\r\n", "ok 7"},
      {lines, put_k, "NOT OK\n", "info bad-answer"},
  };
  for (const auto& one : cases) {
    ScriptedServer server({{ReceiveBytes{1}, SendBytes{one.response}, Close{}}});
    Asker client(one.protocol == resp ? resp_client(server.address()) : line_client(server.address()));
    EXPECT_EQ(result_of(client.ask(one.operation)), one.result) << one.response;
  }
  const RefusingPort nobody;
  EXPECT_EQ(result_of(Asker(resp_client(nobody.address())).ask(put_k)), "fail refused");
}

TEST(StreamClients, NeverTakeALateResponseForTheNextOne) {
  for (const std::string first : {"", "VAL", "WAIT\n", "VALUE 0\nVALUE 1\n"}) {
    // The late response comes as soon as a second request arrives on the first connection.
    ScriptedServer server({{ReceiveBytes{1}, SendBytes{first}, ReceiveBytes{sizeof "GET k\n"}, SendBytes{"VALUE 1\n"}},
                           replies("VALUE 2\n")});
    Asker client(line_client(server.address()));
    client.ask(get_k, brief_timeout);
    EXPECT_EQ(result_of(client.ask(get_k)), "ok 2") << first;
  }
}

TEST(StreamClients, FollowARedirectToAnAddressOrANodeNumber) {
  for (const bool resp : {true, false}) {
    ScriptedServer n2({replies(resp ? "+OK\r\n" : "OK\n")});
    ScriptedServer n1({replies(resp ? "-MOVED 7 " + n2.address() + "\r\n" : "ASK 2 in term 1\n")});
    ClientOptions options = resp ? resp_client(n1.address()) : line_client(n1.address());
    options.client.guide =
        std::make_shared<ClusterGuide>(ClusterGuide{.nodes = {{"n1", n1.address()}, {"n2", n2.address()}}});
    EXPECT_EQ(result_of(Asker(options).ask(put_k)), "ok 7");
  }
}

TEST(RespClient, SendsAskingBeforeItFollowsAnAskRedirect) {
  const std::size_t asking = encode_resp({"ASKING"}).size();
  ScriptedServer n2({{ReceiveBytes{asking}, SendBytes{"+OK\r\n"}, ReceiveBytes{asking + 1}, SendBytes{":41\r\n"}}});
  ScriptedServer n1({replies("-ASK 7 " + n2.address() + "\r\n")});
  ClientOptions options = resp_client(n1.address());
  options.client.guide =
      std::make_shared<ClusterGuide>(ClusterGuide{.nodes = {{"n1", n1.address()}, {"n2", n2.address()}}});
  EXPECT_EQ(result_of(Asker(options).ask(get_k)), "ok 41");
}

TEST(LineClient, ComparesByVersionWithMappedKeysAndResponsesOfSeveralLines) {
  ScriptedServer server({replies("hello\nVALUE 7 @5\nEND\n"), replies("hello\nOK\nEND\n")});
  ClientOptions options = line_client(server.address(), "until: 'END\\n'\nreconnect: true\nkeys: alphanumeric");
  std::vector<std::string> requests;
  options.trace = [&](const Exchange& exchange) { requests.push_back(exchange.request); };
  EXPECT_EQ(ended(Asker(options).ask({"cas", "3.1", List{7, 8}})), "ok");
  EXPECT_THAT(requests, ::testing::ElementsAre(server.address() + " GET 3z2e1", server.address() + " CAS 3z2e1 5 8"));
}

TEST(RespProbe, FailsAtAnErrorReply) {
  ScriptedServer server({replies("+PONG\r\n"), replies("-LOADING\r\n")});
  NodeProbe probe;
  probe.question = {.way = ProbeSpec::Way::resp, .address = server.address(), .command = {"PING"}};
  EXPECT_EQ(why_not(ask_and_wait(probe, Asker::patient), 0, "^PONG$"), "");
  EXPECT_THAT(why_not(ask_and_wait(probe, Asker::patient), 0, ""), HasSubstr("RESP error LOADING"));
}

// The key is the script to run.
ClientOptions shell_client() {
  return client_with(Protocol::cli, R"(
responses: [{is: fail, status: 3, text: refused}]
read: {command: [sh, -c, "${key}", "${node} ${ip} ${port} ${endpoints}"], value: text}
write: {command: [sh, -c, "${key}"], stdin: "${value}"}
)",
                     "127.0.0.1:1");
}

TEST(CommandClient, ClassifiesByExitStatusAndOutput) {
  const std::pair<Operation, std::string> cases[] = {
      {{"read", "echo 41; echo warning >&2", Nil{}}, "ok 41"},
      {{"read", "echo $0", Nil{}}, "ok \"n1 127.0.0.1 1 127.0.0.1:1\""},
      {{"read", "echo 41; exit 1", Nil{}}, "fail exit-1"},
      {{"write", "grep -x 7", 7}, "ok 7"},
      {{"write", "exit 3", 7}, "info exit-3"},
      {{"write", "echo refused >&2; exit 3", 7}, "fail exit-3"},
      {{"write", "echo refused; kill $$", 7}, "info client-crashed"},
  };
  Asker client(shell_client());
  EXPECT_EQ(result_of(client.ask({"write", "sleep 1000", 7}, brief_timeout)), "info timeout");
  for (const auto& [operation, result] : cases) EXPECT_EQ(result_of(client.ask(operation)), result) << operation.key;
}

TEST(CommandClient, PassesEmptyArgumentsAndLiteralDollarSigns) {
  Asker client(client_with(Protocol::cli, R"(
read: {command: [sh, -c, 'echo ${$}{#}', "${key}", "", ""], value: text}
write: {command: [echo, "${key}", "${value}"]}
)",
                           "127.0.0.1:1"));
  EXPECT_EQ(result_of(client.ask(get_k)), "ok 2");
}

TEST(CommandClient, DoesNotBlameTheTargetForAMissingProgram) {
  ClientOptions options = shell_client();
  options.client.templates.write.arguments.front() = "no-such-client";
  EXPECT_THAT([&] { Asker(options).ask(put_k); }, ThrowsMessage<ClusterError>(HasSubstr("no-such-client")));
}

class GrpcClient : public ::testing::Test {
 protected:
  void SetUp() override {
    output_.write_end.close();
    address_ = output_.read_end.read_rest();
    ASSERT_NE(address_, "") << "install python3-grpcio";
  }

  ClientOptions options(const std::string& proto = TESTDATA "/store.proto") const {
    ClientOptions result = client_with(Protocol::grpc, R"(
headers: {Tenant: a}
responses: [{is: fail, text: "100% busy\ntenant: a", error: busy}, {is: fail, status: UNAVAILABLE}]
read:
  call: test.Store/Get
  body: '{"key":"${key}"}'
  value: /stored_value
  responses: [{is: absent, field: /stored_value, equals: ""}]
write: {call: test.Store/Put, body: '{"key":"${key}","stored_value":"${value}"}'}
)",
                                       address_);
    result.client.templates.proto = proto;
    return result;
  }

 private:
  os::Pipe output_;
  os::Process server_{os::Command{.arguments = {"/usr/bin/python3", TESTDATA "/grpc_server.py"},
                                  .output = output_.write_end.get(),
                                  .errors = STDERR_FILENO}};
  std::string address_;
};

TEST_F(GrpcClient, ReadsWritesAndProbesWithAProtoFileOrReflection) {
  ClientOptions large = options();
  large.value_bytes = 200'000;  // more than a flow-control window
  Asker with_file(large), with_reflection(options(""));
  EXPECT_EQ(result_of(with_reflection.ask(get_k)), "ok nil");
  EXPECT_EQ(result_of(with_file.ask(put_k)), "ok 7");
  EXPECT_EQ(result_of(with_reflection.ask(get_k)), "ok 7");
  NodeProbe probe;
  probe.question = {.way = ProbeSpec::Way::grpc, .request = {.url = "/test.Store/Get"}, .address = large.address};
  EXPECT_EQ(ask_and_wait(probe, Asker::patient).body, R"({"key":"","stored_value":""})");
}

TEST_F(GrpcClient, AppliesRulesOnlyToWhatTheServerSent) {
  Asker client(options());
  EXPECT_EQ(result_of(client.ask({"write", "reject", 7})), "fail busy");
  EXPECT_EQ(result_of(client.ask({"write", "late", 7}, brief_timeout)), "info timeout");
  EXPECT_EQ(result_of(client.ask(get_k)), "ok nil");
  EXPECT_THAT(result_of(client.ask({"write", "crash", 7})), ::testing::AnyOf("info closed", "info reset"));
  const RefusingPort nobody;
  ClientOptions refused = options();
  refused.address = nobody.address();
  EXPECT_EQ(result_of(Asker(refused).ask(put_k)), "fail refused");
}

TEST_F(GrpcClient, ExplainsMistakesInTheTargetFile) {
  ClientOptions method = options(), field = options();
  method.client.templates.write.url = "/Store/Put";
  field.client.templates.write.body = R"({"kee":"1"})";
  const std::pair<ClientOptions, std::string> cases[] = {{method, "choose from test.Store/Get, test.Store/Put"},
                                                         {field, "no field named \"kee\""},
                                                         {options("/no/such.proto"), "cannot load /no/such.proto"}};
  for (const auto& one : cases) {
    EXPECT_THAT([&] { Asker(one.first).ask(put_k); }, ThrowsMessage<ClusterError>(HasSubstr(one.second)));
  }
}

TEST(KeyMapping, GivesEachKeyItsOwnStableKeyInTheFormat) {
  for (const KeyFormat format : {KeyFormat::alphanumeric, KeyFormat::integer}) {
    std::set<std::string> seen;
    for (const char* key :
         {"7", "07", "-7", "1.11", "11.1", "111", "1z2e11", "a", "A", "é", "1000000000", "1000000001"}) {
      const std::string mapped = mapped_key(key, format);
      EXPECT_THAT(mapped, ::testing::MatchesRegex(format == KeyFormat::integer ? "[1-9][0-9]{0,9}" : "[0-9a-z]+"));
      EXPECT_EQ(mapped_key(key, format), mapped);
      EXPECT_TRUE(seen.insert(mapped).second) << key;
    }
    EXPECT_EQ(mapped_key("7", format), "7");
  }
}

TEST(CasWithoutCasAbsent, RunsTheRegisterWorkloadButNotThoseThatMustCreateKeysConditionally) {
  Target target;
  target.client = resp_client("").client;
  EXPECT_EQ(why_unsupported(workloads::RegisterSpec{}, target, 0), "");
  EXPECT_THAT(why_unsupported(workloads::LockSpec{}, target, 0), HasSubstr("does not define resp.cas-absent"));
  const Operation create{"cas", "k", List{Nil{}, 7}};
  EXPECT_EQ(fitted_to(target.client, create).f, "write");
  EXPECT_EQ(fitted_to(target.client, create).value, put_k.value);
  EXPECT_EQ(fitted_to(target.client, swap_k).f, "cas");
  EXPECT_EQ(fitted_to({ClientKind::raftd}, create).f, "cas");
}

TEST(PaddedValues, KeepTheirNumberAtEverySizeAndShowCorruption) {
  for (const std::uint64_t bytes : {3U, 255U, 256U, 257U, 511U, 1U << 20}) {
    for (const int number : {0, 410, -41}) {
      std::string text = wire_text(number, bytes);
      EXPECT_EQ(text.size(), bytes);
      EXPECT_EQ(history_value(text), checker::Value(number));
      text[bytes / 2] = '-';
      EXPECT_THAT(history_value(text).get_if<std::string>(),
                  ::testing::Pointee(::testing::SizeIs(::testing::Lt(600U))));
    }
  }
}

Target http_target(const std::string& requests, const std::string& settings = "") {
  return parse_target(settings + R"(
name: t
binary: t
command: [t]
endpoint: ${ip}:80
client: http
http:
  read: {url: "/${key}", value: text}
  )" + requests,
                      "t.yaml");
}

TEST(PaddedValues, AreLimitedByTheTargetFileAndByTheirPlaceInTheRequest) {
  const std::string quoted = R"(write: {url: "/${key}", body: '{"v":"${value}"}'})";
  const std::string number = R"(write: {url: "/${key}", body: '{"v":${value}}'})";
  const std::string url = R"(write: {url: "/${key}/${value}"})";
  const std::string cas = R"(
  cas: {url: "/${key}/${expected}", body: "${value}", responses: [{is: mismatch, status: 409}]})";
  const std::string large = "limits: {value-bytes: 1MiB, state-bytes: 1GiB}";
  const struct {
    std::string requests, limits;
    std::uint64_t of_write, of_load;
  } cases[] = {{quoted, "", 0, 0},
               {quoted, "limits: {value-bytes: 16KiB}", 16 << 10, 512},
               {quoted, large, 1 << 20, 32 << 10},
               {quoted, "limits: {value-bytes: 0}", 0, 0},
               {quoted, "limits: {value-bytes: 512MiB}", 8 << 20, 2048},
               {quoted + cas, large, 1 << 20, 1024},
               {number, large, 0, 0},
               {url, "", 0, 0},
               {url, large, 1024, 1024}};
  for (const auto& one : cases) {
    const Target target = http_target(one.requests, one.limits);
    EXPECT_EQ(max_value_bytes(target), one.of_write) << one.requests << one.limits;
    EXPECT_EQ(max_load_value_bytes(target), one.of_load) << one.requests << one.limits;
  }
  EXPECT_THAT(why_cannot_pad(http_target(number).client), HasSubstr("cannot write large values"));
}

TEST(AdapterAbilities, IncludePaddingAndDeletesOnlyIfDeclared) {
  Target target;
  target.client.kind = ClientKind::adapter;
  EXPECT_FALSE(can_delete(target));
  target.client.operations = {"read", "write", "cas", "delete"};
  EXPECT_TRUE(can_delete(target));
  EXPECT_EQ(max_value_bytes(target), 0U);
  EXPECT_THAT(why_unsupported(workloads::RegisterSpec{}, target, 9), HasSubstr("padding"));
  target.client.declares_padding = true;
  EXPECT_EQ(max_value_bytes(target), target.limits.value_bytes);
  EXPECT_EQ(why_unsupported(workloads::RegisterSpec{}, target, 9), "");
}

TEST(Deletes, AreWritesOfNil) {
  const std::string write = R"(write: {url: "/${key}/${value}"})";
  EXPECT_FALSE(can_delete(http_target(write)));
  const ClientSpec templated = http_target(write + R"(
  delete: {method: DELETE, url: "/${key}", responses: [{is: absent, status: 404}]})")
                                   .client;
  const struct {
    ClientSpec client;
    int status;
    std::string request, result;
  } cases[] = {{{ClientKind::raftd}, 200, "DELETE /kv/k ", "ok nil"},
               {{ClientKind::etcd_v3}, 200, "POST /v3/kv/deleterange ", "ok nil"},
               {templated, 200, "DELETE /k ", "ok nil"},
               {templated, 404, "DELETE /k ", "ok nil"},
               {templated, 500, "DELETE /k ", "info http-500"}};
  for (const auto& one : cases) {
    ScriptedServer server({answers_with(http_answer(one.status, R"({"index":3,"header":{"revision":"3"}})"))});
    Asker client({.client = one.client, .address = server.address()});
    EXPECT_EQ(result_of(client.ask({"write", "k", Nil{}})), one.result);
    EXPECT_THAT(server.received().at(0), ::testing::StartsWith(one.request));
  }
}

}  // namespace
}  // namespace ordeal::harness
