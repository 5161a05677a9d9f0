// Templates for the key-value APIs of three systems, on a server that speaks all of them; and how patterns treat odd
// answers.

#include "harness/cluster/clients/templated_client.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "harness/cluster/clients/template_response.h"
#include "harness/cluster/clients/testing/asker.h"
#include "harness/cluster/clients/testing/key_value_server.h"
#include "harness/cluster/testing/scripted_server.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/spec/target/templates_section.h"
#include "harness/transport/base64.h"
#include "workloads/queue.h"
#include "workloads/set.h"

namespace ordeal::harness {
namespace {

using checker::EventType;
using checker::List;
using checker::Nil;
using ::testing::HasSubstr;
using workloads::Operation;

ClientTemplates templates_in(const std::string& yaml) {
  const YamlNode root = parse_document(yaml, "http.yaml");
  return client_templates_of({root, ""});
}

ClientTemplates templates_of(const std::string& system) {
  return templates_in(content_of(std::filesystem::path(TESTDATA) / (system + ".yaml")));
}

// Says also what a read saw: "ok 3", "fail mismatch".
struct TemplatedAsker : Asker {
  TemplatedAsker(const ClientTemplates& templates, const std::string& address,
                 const std::string& read_mode = "linearizable")
      : Asker({.client = {ClientKind::templated, templates}, .address = address, .read_mode = read_mode}) {}

  std::string ask(const Operation& operation) {
    const Outcome outcome = Asker::ask(operation);
    return ended(outcome) +
           (outcome.type == EventType::ok && operation.f == "read" ? " " + to_string(outcome.value) : "");
  }
};

const std::vector<std::string> systems{"etcd-v2", "consul", "rqlite"};

const Operation read_x{"read", "x", Nil{}};
Operation write_x(int value) {
  return {"write", "x", value};
}
Operation cas_x(const checker::Value& expected, int value) {
  return {"cas", "x", List{expected, value}};
}

TEST(TemplatedClient, ReadsWritesAndComparesInEachOfThreeSystems) {
  for (const std::string& system : systems) {
    SCOPED_TRACE(system);
    KeyValueServer server;
    TemplatedAsker asker(templates_of(system), server.address());
    EXPECT_EQ(asker.ask(read_x), "ok nil");
    EXPECT_EQ(asker.ask(cas_x(1, 2)), "fail mismatch");
    EXPECT_EQ(asker.ask(read_x), "ok nil");
    EXPECT_EQ(asker.ask(cas_x(Nil{}, 3)), "ok");
    EXPECT_EQ(asker.ask(cas_x(Nil{}, 4)), "fail mismatch");
    EXPECT_EQ(asker.ask(read_x), "ok 3");
    EXPECT_EQ(asker.ask(write_x(-5)), "ok");
    EXPECT_EQ(asker.ask(cas_x(3, 6)), "fail mismatch");
    EXPECT_EQ(asker.ask(cas_x(-5, 7)), "ok");
    EXPECT_EQ(asker.ask(read_x), "ok 7");
    EXPECT_EQ(asker.ask(workloads::add_to_set("3", 5)), "ok");
    EXPECT_EQ(asker.ask(workloads::read_of_set("3", 4, 6)), "ok [5]");
  }
}

TEST(TemplatedClient, WhatChangedBetweenItsReadAndItsChangeIsNoMismatch) {
  KeyValueServer server;
  TemplatedAsker asker(templates_of("consul"), server.address());
  EXPECT_EQ(asker.ask(write_x(1)), "ok");
  server.change_after_next_read("x", "2");
  EXPECT_EQ(asker.ask(cas_x(1, 3)), "fail changed-meanwhile");
  EXPECT_EQ(asker.ask(read_x), "ok 2");
}

TEST(TemplatedClient, NeverTakesARefusalForMoreThanTheFileSays) {
  for (const std::string& system : systems) {
    for (const auto& [status, body] : std::vector<std::pair<int, std::string>>{
             {500, "internal error"},
             {503, R"({"errorCode":300})"},
             {409, R"({"code":"mismatch","definite":true})"},
             {404, R"({"code":"not_found"})"},
             {301, ""},
             {400, R"({"results":[{"rows_affected":1}]})"},
         }) {
      SCOPED_TRACE(system + " " + std::to_string(status));
      if (system == "consul" && status == 404) continue;  // in Consul every 404 means that the key is absent
      KeyValueServer server;
      server.answer_always(status, body);
      TemplatedAsker asker(templates_of(system), server.address());
      EXPECT_THAT(asker.ask(read_x), HasSubstr("fail http-" + std::to_string(status)));
      EXPECT_EQ(asker.ask(write_x(1)), "info http-" + std::to_string(status));
      EXPECT_EQ(asker.ask(cas_x(Nil{}, 1)), "info http-" + std::to_string(status));
    }
  }
}

TEST(TemplatedClient, AnErrorOfSqlWithStatus200IsNoSuccessAndNoMismatch) {
  KeyValueServer server;
  TemplatedAsker asker(templates_of("rqlite"), server.address());
  for (const std::string body :
       {R"({"results":[{"error":"no such table: kv"}]})", R"({"results":[]})", "{}", "", "[]"}) {
    SCOPED_TRACE(body);
    server.answer_always(200, body);
    EXPECT_THAT(asker.ask(read_x), HasSubstr("fail "));
    EXPECT_THAT(asker.ask(write_x(1)), HasSubstr("info "));
    EXPECT_THAT(asker.ask(cas_x(Nil{}, 1)), HasSubstr("info "));
    EXPECT_THAT(asker.ask(cas_x(1, 2)), HasSubstr("info "));
  }
}

TEST(TemplatedClient, ADefiniteRefusalIsOneBecauseTheFileSaysSo) {
  KeyValueServer server;
  server.answer_always(500, "No cluster leader");
  TemplatedAsker asker(templates_of("consul"), server.address());
  EXPECT_EQ(asker.ask(read_x), "fail no-leader");
  EXPECT_EQ(asker.ask(write_x(1)), "fail no-leader");
  EXPECT_EQ(asker.ask(cas_x(1, 2)), "fail no-leader");
  EXPECT_EQ(asker.ask(cas_x(Nil{}, 2)), "fail no-leader");
}

TEST(TemplatedClient, AChangeWithoutAnAnswerMayHaveHappened) {
  ScriptedServer writes({{ReceiveRequest{}, Close{}}}), reads({{ReceiveRequest{}, Reset{}}});
  EXPECT_EQ(TemplatedAsker(templates_of("consul"), writes.address()).ask(write_x(1)), "info closed");
  // The client was still reading when the connection ended.
  EXPECT_EQ(TemplatedAsker(templates_of("consul"), reads.address()).ask(cas_x(1, 2)), "fail reset");
  RefusingPort nobody;
  EXPECT_EQ(TemplatedAsker(templates_of("consul"), nobody.address()).ask(write_x(1)), "fail refused");
}

TEST(TemplatedClient, ReportsAResponseThatTheFileCallsImpossibleOrThatBelongsToAnotherRequest) {
  const ClientTemplates templates = templates_in(R"(
responses: [{is: impossible, status: 200, text: deleted, error: wrong-type}]
read: {url: "/${key}", value: /v, echoes: {/key: "${key}"}}
write: {method: PUT, url: "/${key}", body: "${value}", echoes: {/v: "${value}"}}
cas: {version: /n, url: "/${key}?n=${version}", body: "${value}", responses: [{is: mismatch, status: 409}]}
cas-absent: {url: "/${key}?n=0", body: "${value}", responses: [{is: mismatch, status: 409}]}
)");
  const struct {
    Operation operation;
    std::string body, ended, impossible;
  } cases[] = {
      {read_x, R"({"key":"x","v":1})", "ok", ""},
      {read_x, R"({"v":1})", "ok", ""},
      {read_x, R"({"key":"y","v":1})", "fail foreign-reply", R"(/key should be "x" in HTTP 200 {"key":"y","v":1})"},
      {write_x(1), R"({"v":1})", "ok", ""},
      {write_x(1), R"({"v":2})", "info foreign-reply", R"(/v should be "1" in HTTP 200 {"v":2})"},
      {write_x(1), "deleted", "info wrong-type", "HTTP 200 deleted"},
      {cas_x(1, 2), "deleted", "info wrong-type", "HTTP 200 deleted"},
      {workloads::read_of_set("3", 4, 6), "deleted", "fail wrong-type", "HTTP 200 deleted"},
  };
  for (const auto& one : cases) {
    ScriptedServer server({answers_with(http_answer(200, one.body))});
    const Outcome outcome =
        Asker({.client = {ClientKind::templated, templates}, .address = server.address()}).ask(one.operation);
    EXPECT_EQ(ended(outcome), one.ended) << one.operation.f << " " << one.body;
    EXPECT_EQ(outcome.impossible, one.impossible);
  }
}

TEST(TemplatedClient, AComparisonThatMayUseOldDataNeedNotBeCalledAMismatch) {
  const ClientTemplates templates = templates_in(R"(
read: {url: "/${key}", value: /v}
write: {url: "/${key}", body: "${value}"}
cas: {url: "/${key}?was=${expected}", body: "${value}", responses: [{is: fail, status: 412, error: not-matched}]}
cas-absent: {url: "/${key}?new", body: "${value}", responses: [{is: fail, status: 412, error: not-matched}]}
)");
  ScriptedServer server({answers_with(http_answer(412, "{}"))});
  EXPECT_EQ(TemplatedAsker(templates, server.address()).ask(cas_x(1, 2)), "fail not-matched");
}

TEST(TemplatedClient, ALongNumberIsWrittenWithLeadingZeros) {
  ScriptedServer server({{ReceiveRequest{}, SendBytes{http_answer(200, "true")}}});
  Asker asker(
      {.client = {ClientKind::templated, templates_of("consul")}, .address = server.address(), .value_bytes = 8});
  EXPECT_EQ(ended(asker.ask(write_x(-5))), "ok");
  EXPECT_THAT(server.received(), ::testing::ElementsAre(::testing::EndsWith("\r\n\r\n-0000005")));
}

const char* const minimal =
    "read: {url: \"/get/${key}\", value: /v}\n"
    "read-local: {url: \"/old/${key}\", value: /v, headers: {Level: none}}\n"
    "write: {method: POST, url: /set, body: \"${key:base64}=${value:base64}\", headers: {X-Key: \"${key}\"}}\n";

TEST(TemplatedClient, SendsWhatTheTemplatesSay) {
  ScriptedServer server({{ReceiveRequest{}, SendBytes{http_answer(200, "{\"v\":1}")}, ReceiveRequest{},
                          SendBytes{http_answer(200, "{}")}}});
  TemplatedAsker asker(templates_in(minimal), server.address(), "local");
  EXPECT_EQ(asker.ask({"read", "a b/", Nil{}}), "ok 1");
  EXPECT_EQ(asker.ask(write_x(42)), "ok");
  EXPECT_THAT(server.received().at(0), HasSubstr("GET /old/a%20b%2F HTTP/1.1"));
  EXPECT_THAT(server.received().at(0), HasSubstr("Level: none"));
  EXPECT_THAT(server.received().at(1), HasSubstr("POST /set HTTP/1.1"));
  EXPECT_THAT(server.received().at(1), HasSubstr("X-Key: x\r\n"));
  EXPECT_THAT(server.received().at(1), HasSubstr("eA===NDI="));
}

TEST(HttpResult, AReadIsOkOnlyIfTheValueIsAStringOrANumber) {
  const ClientTemplates templates = templates_in(minimal);
  const auto outcome = [&](const std::string& body) {
    return template_outcome(Protocol::http, read_x, templates.reads.at("linearizable"),
                            {.reach = Reach::answered, .transport_error = {}, .status = 200, .body = body});
  };
  EXPECT_EQ(to_string(outcome(R"({"v":"41"})").value), "41");
  EXPECT_EQ(to_string(outcome(R"({"v":41})").value), "41");
  EXPECT_EQ(to_string(outcome(R"({"v":"x"})").value), "\"x\"");
  EXPECT_EQ(to_string(outcome(R"({"v":41.0})").value), "41");
  for (const char* corrupt : {R"({"v":4.5})", R"({"v":99999999999999999999})"}) {
    EXPECT_NE(outcome(corrupt).value.get_if<std::string>(), nullptr) << corrupt;
  }
  for (const std::string body : {R"({"v":null})", R"({"v":true})", R"({"v":[41]})", R"({"w":41})", "41", "", "{"}) {
    EXPECT_EQ(outcome(body).type, EventType::fail) << body;
    EXPECT_EQ(outcome(body).error, "bad-answer") << body;
  }
}

TEST(HttpResult, AValueMayBeAPlainText) {
  const std::string write = "\nwrite: {method: POST, url: \"/${key}\", body: \"${value}\"}\n";
  const auto seen = [&](const std::string& value, const std::string& body) {
    const ClientTemplates templates = templates_in("read: {url: \"/${key}\", value: " + value + "}" + write);
    const HttpResult answer{.reach = Reach::answered, .transport_error = {}, .status = 200, .body = body};
    const Outcome outcome = template_outcome(Protocol::http, read_x, templates.reads.at("linearizable"), answer);
    return outcome.type == EventType::ok ? to_string(outcome.value) : outcome.error;
  };
  EXPECT_EQ(seen("text", "41\r\n"), "41");
  EXPECT_EQ(seen("text", "41 or so"), "\"41 or so\"");
  EXPECT_EQ(seen("text", " \n"), "nil");
  EXPECT_EQ(seen("text, responses: [{is: absent, status: 404}]", ""), "\"\"");
  EXPECT_EQ(seen("text, encoding: base64", "4?"), "\"4? (not base64)\"");
  EXPECT_EQ(seen("{matches: 'x = (\\d+)'}", "x = 41 (revision 7)"), "41");
  EXPECT_EQ(seen("{matches: 'x = (\\d+)'}", "x has no value"), "bad-answer");
}

const char* const text_requests = R"(
read: {url: "/kv/${key}", value: text}
write: {method: PUT, url: "/kv/${key}", body: "${value}"}
)";

std::string response_with(int status, const std::string& header, const std::string& body = "") {
  return fmt::format("HTTP/1.1 {} X\r\n{}\r\nContent-Length: {}\r\n\r\n{}", status, header, body.size(), body);
}

TEST(TemplatedClient, UnderstandsInterimResponsesLongHeadersAndCompression) {
  const std::string gzip = from_base64("H4sIAAAAAAACAzMxBAAy4S2rAgAAAA==").value();
  const std::pair<std::string, std::string> cases[] = {
      {"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\n\r\n" + http_answer(200, "41"), "ok 41"},
      {response_with(200, "Trace: " + std::string(20'000, 'a'), "41"), "ok 41"},
      {response_with(200, "Content-Encoding: GZIP", gzip), "ok 41"},
      {response_with(200, "Content-Encoding: gzip", gzip + gzip), "ok 4141"},
      {response_with(200, "Content-Encoding: deflate", from_base64("eJwzMQQAAJsAZg==").value()), "ok 41"},
      {response_with(200, "Content-Encoding: utf-8", "41"), "ok 41"},
      {response_with(200, "Content-Encoding: gzip", gzip.substr(0, 12)), "fail bad-content-encoding"},
      {response_with(200, "Content-Encoding: br", "41"), "fail bad-content-encoding"}};
  for (const auto& [response, result] : cases) {
    ScriptedServer server({answers_with(response)});
    EXPECT_EQ(TemplatedAsker(templates_in(text_requests), server.address()).ask(read_x), result) << response;
    EXPECT_THAT(server.received().at(0), HasSubstr("Accept-Encoding: identity"));
  }
}

TEST(TemplatedClient, TrustsABodyThatEndsWithTheConnectionOnlyIfTheServerIsStillAlive) {
  const Script response{ReceiveRequest{}, SendBytes{"HTTP/1.0 200 OK\r\n\r\n41"}, Close{}};
  ScriptedServer alive({response, {Close{}}}), dead({response, {Reset{}}});
  EXPECT_EQ(TemplatedAsker(templates_in(text_requests), alive.address()).ask(read_x), "ok 41");
  EXPECT_EQ(TemplatedAsker(templates_in(text_requests), dead.address()).ask(write_x(1)), "info closed");
}

TEST(TemplatedClient, FollowsARedirectWithinTheNodeUnlessThatCouldRepeatAChange) {
  const std::tuple<Operation, int, std::string> cases[] = {{read_x, 302, "ok 41"},
                                                           {read_x, 303, "ok 41"},
                                                           {write_x(1), 301, "ok"},
                                                           {write_x(1), 307, "ok"},
                                                           {write_x(1), 302, "info http-302"},
                                                           {write_x(1), 303, "info http-303"}};
  for (const auto& [operation, status, result] : cases) {
    ScriptedServer server({{ReceiveRequest{}, SendBytes{response_with(status, "Location: /kv/x/")}, ReceiveRequest{},
                            SendBytes{http_answer(200, "41")}}});
    EXPECT_EQ(TemplatedAsker(templates_in(text_requests), server.address()).ask(operation), result);
    EXPECT_THAT(server.received(), ::testing::Contains(HasSubstr(" /kv/x/ ")).Times(result.starts_with("ok") ? 1 : 0));
  }
  ScriptedServer endless({answers_with(response_with(307, "Location: x/"), 6)});
  EXPECT_EQ(TemplatedAsker(templates_in(text_requests), endless.address()).ask(read_x), "fail redirect-loop");
}

TEST(LocalRedirect, ResolvesOnlyLocationsOnTheSameNode) {
  const std::pair<std::string, std::string> cases[] = {{"/y?a#b", "/y?a"},
                                                       {"../y/", "/y/"},
                                                       {"?b", "/kv/x?b"},
                                                       {"http://10.77.0.1:80/y", "/y"},
                                                       {"//n1/y", "/y"},
                                                       {"http://10.77.0.2:80/y", ""},
                                                       {"http://10.77.0.1:81/y", ""},
                                                       {"/kv/x?a", ""}};
  for (const auto& [location, target] : cases) {
    const HttpResult answer{.reach = Reach::answered, .status = 307, .location = location};
    EXPECT_EQ(local_redirect({}, answer, {.node = "n1", .address = "10.77.0.1:80"}, "/kv/x?a").value_or(""), target);
  }
}

TEST(TemplatedClient, ReportsACorruptValueThatTheOperationDoesNotReturn) {
  ScriptedServer server({answers_with(http_answer(200, "4?"), 2)});
  TemplatedAsker asker(templates_in(text_requests), server.address());
  EXPECT_EQ(asker.ask(workloads::dequeue("1")), "info corrupt-value");
  EXPECT_EQ(asker.ask(workloads::read_of_set("1", 4, 4)), "ok [\"4?\"]");
}

}  // namespace
}  // namespace ordeal::harness
