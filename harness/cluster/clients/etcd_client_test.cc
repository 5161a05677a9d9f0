// The client of etcd against a server that misbehaves as scripted, and what it records in the history.

#include "harness/cluster/clients/etcd_client.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/cluster/clients/etcd_response.h"
#include "harness/cluster/clients/testing/asker.h"
#include "harness/cluster/testing/scripted_server.h"
#include "workloads/set.h"

namespace ordeal::harness {
namespace {

using checker::List;
using checker::Nil;
using ::testing::HasSubstr;
using workloads::Operation;

const Operation read_x{"read", "x", Nil{}};
const Operation write_x{"write", "x", 41};
const Operation cas_x{"cas", "x", List{41, 42}};

HttpResult answered(int status, const std::string& body) {
  return {.reach = Reach::answered, .transport_error = {}, .status = status, .body = body};
}

std::string outcome_of(const Operation& operation, int status, const std::string& body) {
  return ended(etcd_outcome(operation, answered(status, body)));
}

TEST(EtcdAnswer, AnAuditReliesOnlyOnADeletionThatEtcdConfirms) {
  const auto deletion = [](const char* key, const char* count) {
    const std::string body = std::string(R"({"header":{"revision":"9"})") + count + "}";
    return etcd_outcome({"write", key, Nil()}, answered(200, body)).type;
  };
  EXPECT_EQ(deletion("audit-1", R"(,"deleted":"1")"), checker::EventType::ok);
  EXPECT_EQ(deletion("audit-1", ""), checker::EventType::info);
  EXPECT_EQ(deletion("x", ""), checker::EventType::ok);
}

TEST(EtcdAnswer, AGrantHasTheTtlThatEtcdStates) {
  const Operation grant{"grant", "x", checker::Map{{"ttl", 2}}};
  const HttpResult response = answered(200, R"({"header":{"revision":"9"},"ID":"7","TTL":"15"})");
  EXPECT_EQ(to_string(etcd_outcome(grant, response).value), R"(["7", 15])");
}

struct ErrorCase {
  int status;
  std::string message, name;
  std::string change;  // the outcome of a write and of a cas
};

TEST(EtcdAnswer, ARefusalIsDefiniteOnlyWhereEtcdNeverProposedTheChange) {
  const std::vector<ErrorCase> cases{
      {503, "etcdserver: no leader", "no-leader", "fail"},
      {429, "etcdserver: too many requests", "too-many-requests", "fail"},
      {503, "etcdserver: not capable", "not-capable", "fail"},
      {503, "etcdserver: rpc not supported for learner", "learner", "fail"},
      {400, "etcdserver: key is not provided", "bad-request", "fail"},
      {400, "etcdserver: too many operations in txn request", "bad-request", "fail"},
      {400, "etcdserver: duplicate key given in txn request", "bad-request", "fail"},
      {400, "etcdserver: request is too large", "bad-request", "fail"},
      {400, "etcdserver: mvcc: required revision has been compacted", "compacted", "fail"},
      {500, "raft proposal dropped", "dropped", "fail"},
      {503, "etcdserver: request timed out", "etcd-timeout", "info"},
      {503, "etcdserver: request timed out, possibly due to previous leader failure", "etcd-timeout-leader-failure",
       "info"},
      {503, "etcdserver: request timed out, possibly due to connection lost", "etcd-timeout-connection-lost", "info"},
      {503, "etcdserver: request timed out, waiting for the applied index took too long", "etcd-timeout-applied-index",
       "info"},
      {503, "etcdserver: leader changed", "leader-changed", "info"},
      {503, "etcdserver: server stopped", "stopped", "info"},
      {429, "etcdserver: mvcc: database space exceeded", "no-space", "info"},
      // These messages are not among the known ones, so they prove nothing.
      {500, "etcdserver: corrupt cluster", "etcdserver: corrupt cluster", "info"},
      {503, "transport is closing", "transport is closing", "info"},
      {500, "raft: stopped", "raft: stopped", "info"},
      {504, "context deadline exceeded", "context deadline exceeded", "info"},
      {503, "etcdserver: no leader yet", "etcdserver: no leader yet", "info"},
  };
  for (const ErrorCase& c : cases) {
    SCOPED_TRACE(c.message);
    const std::string body = fmt::format(R"({{"error":"{0}","message":"{0}","code":14}})", c.message);
    EXPECT_EQ(outcome_of(read_x, c.status, body), "fail " + c.name);
    EXPECT_EQ(outcome_of(write_x, c.status, body), c.change + " " + c.name);
    EXPECT_EQ(outcome_of(cas_x, c.status, body), c.change + " " + c.name);
  }
}

TEST(EtcdAnswer, AnErrorWithoutAMessageProvesNothing) {
  for (const char* body : {"", "Not Found\n", "[]", R"({"message":14})", R"({"error":"etcdserver: no leader"})", "{"}) {
    SCOPED_TRACE(body);
    EXPECT_EQ(outcome_of(read_x, 404, body), "fail http-404");
    EXPECT_EQ(outcome_of(write_x, 404, body), "info http-404");
    EXPECT_EQ(outcome_of(cas_x, 404, body), "info http-404");
  }
}

TEST(EtcdAnswer, NoMessageMayPassForAMismatch) {
  EXPECT_EQ(outcome_of(cas_x, 409, R"({"message":"mismatch"})"), "info http-409");
}

struct SuccessCase {
  std::string body;
  std::string read, write, cas;
};

TEST(EtcdAnswer, A200MeansWhatItsBodySays) {
  const std::string header = R"({"header":{"revision":"9","raft_term":"2"})";
  const std::vector<SuccessCase> cases{
      {header + "}", "ok", "ok", "fail mismatch"},
      {header + R"(,"succeeded":true,"responses":[{}]})", "ok", "ok", "ok"},
      {header + R"(,"succeeded":false})", "ok", "ok", "fail mismatch"},
      {header + R"(,"kvs":[{"key":"eA==","value":"NDE="}],"count":"1"})", "ok", "ok", "fail mismatch"},
      // An answer with another key, with several keys, or without valid base64.
      {header + R"(,"kvs":[{"key":"eQ==","value":"NDE="}]})", "fail bad-answer", "ok", "fail mismatch"},
      {header + R"(,"kvs":[{"value":"NDE="}]})", "fail bad-answer", "ok", "fail mismatch"},
      {header + R"(,"kvs":[{"key":"eA=="},{"key":"eQ=="}]})", "fail bad-answer", "ok", "fail mismatch"},
      {header + R"(,"kvs":[{"key":"eA==","value":"41"}]})", "fail bad-answer", "ok", "fail mismatch"},
      {header + R"(,"kvs":[{"key":"eA==","value":41}]})", "fail bad-answer", "ok", "fail mismatch"},
      {header + R"(,"kvs":["eA=="]})", "fail bad-answer", "ok", "fail mismatch"},
      {header + R"(,"kvs":{}})", "fail bad-answer", "ok", "fail mismatch"},
      // An answer without a revision does not come from etcd.
      {"{}", "fail bad-answer", "info bad-answer", "info bad-answer"},
      {R"({"succeeded":true})", "fail bad-answer", "info bad-answer", "info bad-answer"},
      {R"({"header":{"revision":9}})", "fail bad-answer", "info bad-answer", "info bad-answer"},
      {R"({"header":[]})", "fail bad-answer", "info bad-answer", "info bad-answer"},
      {header, "fail bad-answer", "info bad-answer", "info bad-answer"},
      {"", "fail bad-answer", "info bad-answer", "info bad-answer"},
      {"[1]", "fail bad-answer", "info bad-answer", "info bad-answer"},
  };
  for (const SuccessCase& c : cases) {
    SCOPED_TRACE(c.body);
    EXPECT_EQ(outcome_of(read_x, 200, c.body), c.read);
    EXPECT_EQ(outcome_of(write_x, 200, c.body), c.write);
    EXPECT_EQ(outcome_of(cas_x, 200, c.body), c.cas);
  }
}

TEST(EtcdAnswer, AReadSeesTheValueOrNil) {
  const auto seen = [](const std::string& fields) {
    return to_string(etcd_outcome(read_x, answered(200, R"({"header":{"revision":"9"})" + fields + "}")).value);
  };
  EXPECT_EQ(seen(""), "nil");
  EXPECT_EQ(seen(R"(,"kvs":[{"key":"eA==","value":"NDE="}])"), "41");
  EXPECT_EQ(seen(R"(,"kvs":[{"key":"eA==","value":"LTc="}])"), "-7");
  EXPECT_EQ(seen(R"(,"kvs":[{"key":"eA==","value":"YWI="}])"), "\"ab\"");
  EXPECT_EQ(seen(R"(,"kvs":[{"key":"eA=="}])"), "\"\"");
}

ClientOptions etcd_at(const std::string& address, const std::string& read_mode = "linearizable") {
  return {.client = {ClientKind::etcd_v3}, .address = address, .read_mode = read_mode};
}

TEST(EtcdClient, SendsWhatTheGatewayUnderstands) {
  ScriptedServer server({answers_with(http_answer(200, R"({"header":{"revision":"9"}})"), 4)});
  Asker asker(etcd_at(server.address()));
  asker.ask(read_x);
  asker.ask({"write", "x", -7});
  asker.ask(cas_x);
  asker.ask({"cas", "x", List{Nil{}, 42}});
  const std::vector<std::string> sent = server.received();
  EXPECT_THAT(sent.at(0), HasSubstr("POST /v3/kv/range HTTP/1.1"));
  EXPECT_THAT(sent[0], HasSubstr(R"({"key":"eA=="})"));
  EXPECT_THAT(sent.at(1), HasSubstr("POST /v3/kv/put HTTP/1.1"));
  EXPECT_THAT(sent[1], HasSubstr(R"({"key":"eA==","value":"LTc="})"));
  EXPECT_THAT(sent.at(2), HasSubstr("POST /v3/kv/txn HTTP/1.1"));
  EXPECT_THAT(sent[2], HasSubstr(R"({"compare":[{"key":"eA==","target":"VALUE","result":"EQUAL","value":"NDE="}],)"
                                 R"("success":[{"request_put":{"key":"eA==","value":"NDI="}}]})"));
  EXPECT_THAT(sent.at(3), HasSubstr(R"({"key":"eA==","target":"VERSION","result":"EQUAL","version":"0"})"));
}

TEST(EtcdClient, AsksForSerializableReadsOnlyWhereAnOldAnswerWillDo) {
  for (const std::string mode : {"linearizable", "follower", "local"}) {
    SCOPED_TRACE(mode);
    ScriptedServer server({answers_with(http_answer(200, R"({"header":{"revision":"9"}})"))});
    Asker(etcd_at(server.address(), mode)).ask(read_x);
    const bool asks = server.received().at(0).find(R"({"key":"eA==","serializable":true})") != std::string::npos;
    EXPECT_EQ(asks, mode == "local");
  }
}

TEST(EtcdClient, KeepsEachElementOfASetUnderAKeyOfItsOwn) {
  const std::string there = R"({"header":{"revision":"9"},"kvs":[{"key":"My41","value":"NQ=="}]})";
  const std::string absent = R"({"header":{"revision":"9"}})";
  ScriptedServer server({{ReceiveRequest{}, SendBytes{http_answer(200, absent)}, ReceiveRequest{},
                          SendBytes{http_answer(200, there)}, ReceiveRequest{}, SendBytes{http_answer(200, absent)}}});
  Asker asker(etcd_at(server.address()));
  EXPECT_EQ(ended(asker.ask(workloads::add_to_set("3", 5))), "ok");
  const Outcome read = asker.ask(workloads::read_of_set("3", 5, 6));
  EXPECT_EQ(to_string(read.value), "[5]");
  EXPECT_THAT(server.received().at(0), HasSubstr(R"({"key":"My41","value":"NQ=="})"));
  EXPECT_THAT(server.received().at(2), HasSubstr(R"({"key":"My42"})"));
}

TEST(EtcdClient, RunsATransactionInOneRequestAndShowsWhatItRead) {
  const checker::Value asked = List{List{"r", "x", Nil{}}, List{"w", "x", 5}, List{"r", "y", Nil{}}};
  const struct {
    std::string responses, outcome, read;
  } table[] = {
      {R"([{"response_range":{"kvs":[{"key":"eA==","value":"NQ=="}]}},{"response_put":{}},{"response_range":{}}])",
       "ok", R"([["r", "x", 5], ["w", "x", 5], ["r", "y", nil]])"},
      {R"([{"response_range":{}},{"response_put":{}}])", "info bad-answer", to_string(asked)},
      {R"([{"response_put":{}},{"response_put":{}},{"response_range":{}}])", "info bad-answer", to_string(asked)},
      {R"([{"response_range":{"kvs":[{"key":"eQ==","value":"NQ=="}]}},{"response_put":{}},{"response_range":{}}])",
       "info bad-answer", to_string(asked)},
  };
  for (const auto& [responses, outcome, read] : table) {
    SCOPED_TRACE(responses);
    ScriptedServer server({answers_with(
        http_answer(200, R"({"header":{"revision":"9"},"succeeded":true,"responses":)" + responses + "}"))});
    const Outcome got = Asker(etcd_at(server.address())).ask({"txn", "", asked});
    EXPECT_EQ(ended(got), outcome);
    EXPECT_EQ(to_string(got.value), read);
    EXPECT_THAT(server.received().at(0),
                HasSubstr(R"({"compare":[],"success":[{"request_range":{"key":"eA=="}},)"
                          R"({"request_put":{"key":"eA==","value":"NQ=="}},{"request_range":{"key":"eQ=="}}]})"));
  }
}

TEST(EtcdClient, SetsSeveralKeysOrNone) {
  const Operation both{"cas-all", "", List{List{"x", 41, 42}, List{"y", Nil{}, 1}}};
  ScriptedServer sets({answers_with(http_answer(200, R"({"header":{"revision":"9"},"succeeded":true})"))});
  ScriptedServer refuses({answers_with(http_answer(200, R"({"header":{"revision":"9"}})"))});
  EXPECT_EQ(ended(Asker(etcd_at(sets.address())).ask(both)), "ok");
  EXPECT_EQ(ended(Asker(etcd_at(refuses.address())).ask(both)), "fail mismatch");
  EXPECT_THAT(sets.received().at(0),
              HasSubstr(R"({"compare":[{"key":"eA==","target":"VALUE","result":"EQUAL","value":"NDE="},)"
                        R"({"key":"eQ==","target":"VERSION","result":"EQUAL","version":"0"}],)"
                        R"("success":[{"request_put":{"key":"eA==","value":"NDI="}},)"
                        R"({"request_put":{"key":"eQ==","value":"MQ=="}}]})"));
}

TEST(EtcdClient, AChangeWithoutAnAnswerMayHaveHappened) {
  ScriptedServer reads({{ReceiveRequest{}, Close{}}}), writes({{ReceiveRequest{}, Reset{}}});
  EXPECT_EQ(ended(Asker(etcd_at(reads.address())).ask(read_x)), "fail closed");
  EXPECT_EQ(ended(Asker(etcd_at(writes.address())).ask(cas_x)), "info reset");
  RefusingPort nobody;
  EXPECT_EQ(ended(Asker(etcd_at(nobody.address())).ask(write_x)), "fail refused");
}

TEST(RevisionsOfARead, AreReportedByTheClientsOfEtcdAndRaftd) {
  const struct {
    ClientKind kind;
    const char* body;
    int store;
  } table[] = {{ClientKind::etcd_v3,
                R"({"header":{"revision":"9"},"kvs":[{"key":"eA==","value":"MQ==",)"
                R"("create_revision":"3","mod_revision":"7","version":"2"}]})",
                9},
               {ClientKind::raftd, R"({"key":"x","value":"1","created":3,"modified":7,"version":2})", 0}};
  for (const auto& row : table) {
    ScriptedServer server({{ReceiveRequest{}, SendBytes{http_answer(200, row.body)}}});
    ClientOptions options{.address = server.address()};
    options.client.kind = row.kind;
    Asker asker(options);
    EXPECT_EQ(ended(asker.ask({"read", "x", {}})), "ok");
    EXPECT_THAT(asker.revisions(), ::testing::FieldsAre(3, 7, 2, row.store));
  }
}

}  // namespace
}  // namespace ordeal::harness
