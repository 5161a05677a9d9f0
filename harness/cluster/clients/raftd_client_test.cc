// The client of raftd against a server that misbehaves as scripted, and what it records in the history.

#include "harness/cluster/clients/raftd_client.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <limits>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/cluster/clients/testing/asker.h"
#include "harness/cluster/testing/scripted_server.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::EventType;
using checker::List;
using checker::Nil;
using checker::Value;
using ::testing::HasSubstr;
using workloads::Operation;

constexpr auto hasty = 50ms;  // reached in the tests of time-outs

const Operation read_x{"read", "x", Nil{}};
const Operation write_x{"write", "x", 41};
const Operation cas_x{"cas", "x", List{41, 42}};

std::string put_answer(const std::string& fields) {
  return http_answer(200, "{" + fields + "}");
}

struct Endings {
  std::string read, write, cas;
};

struct FailureCase {
  std::string what;
  Script script;
  Endings endings;
  std::chrono::nanoseconds timeout = Asker::patient;
};

std::vector<FailureCase> failure_cases() {
  const auto undecided = [](const std::string& error) {
    return Endings{"fail " + error, "info " + error, "info " + error};
  };
  const auto answers = [](int status, const std::string& body) { return answers_with(http_answer(status, body)); };
  const ReceiveRequest request;
  const std::string whole = http_answer(200, R"({"key":"x","value":"41","index":9})");
  return {
      {"closes without an answer", {request, Close{}}, undecided("closed")},
      {"resets without an answer", {request, Reset{}}, undecided("reset")},
      {"closes amid the head", {request, SendBytes{whole.substr(0, 20)}, Close{}}, undecided("closed")},
      {"closes amid the body", {request, SendBytes{whole.substr(0, whole.size() - 1)}, Close{}}, undecided("closed")},
      {"never answers", {request}, undecided("timeout"), hasty},
      {"stops amid the body", {request, SendBytes{whole.substr(0, whole.size() - 1)}}, undecided("timeout"), hasty},
      {"answers no HTTP", {request, SendBytes{"\x16\x03\x01 hello\r\n\r\n"}}, undecided("bad-answer")},
      {"answers another protocol", {request, SendBytes{"SSH-2.0-OpenSSH_9.2\r\n"}}, undecided("bad-answer")},
      {"promises a body without bounds",
       {request, SendBytes{"HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n"}},
       undecided("bad-answer")},
      {"200 without a body", answers(200, ""), undecided("bad-answer")},
      {"200 with cut JSON", answers(200, R"({"key":"x","value":"41","index":)"), undecided("bad-answer")},
      {"200 with JSON that is no object", answers(200, R"(["value","41","index",9])"), undecided("bad-answer")},
      {"200 with the wrong types", answers(200, R"({"value":41,"index":"9"})"), undecided("bad-answer")},
      {"200 with JSON nested without end", answers(200, std::string(5000, '[')), undecided("bad-answer")},
      {"200 with bytes that are no text", answers(200, "\xff\xfe\x01"), undecided("bad-answer")},
      {"404 that says not_found",
       answers(404, R"({"code":"not_found","message":"m","definite":true})"),
       {"ok", "fail not_found", "fail not_found"}},
      {"409 mismatch",
       answers(409, R"({"code":"mismatch","message":"m","definite":true,"actual":"7"})"),
       {"fail http-409", "fail http-409", "fail mismatch"}},
      {"definite 503",
       answers(503, R"({"code":"no_leader","message":"m","definite":true})"),
       {"fail no_leader", "fail no_leader", "fail no_leader"}},
      {"indefinite 504", answers(504, R"({"code":"timeout","message":"m","definite":false})"), undecided("timeout")},
      {"500 that is not JSON", answers(500, "<html>oops</html>"), undecided("http-500")},
      {"500 whose definite is no bool", answers(500, R"({"code":"c","definite":"true"})"), undecided("c")},
      {"an interim answer only", {request, SendBytes{"HTTP/1.1 100 Continue\r\n\r\n"}, Close{}}, undecided("closed")},
  };
}

TEST(RaftdClient, SaysHonestlyHowAnOperationEndedWhateverTheServerDoes) {
  for (const FailureCase& c : failure_cases()) {
    SCOPED_TRACE(c.what);
    ScriptedServer reads({c.script}), writes({c.script}), compares({c.script});
    EXPECT_EQ(ended(Asker({.address = reads.address()}).ask(read_x, c.timeout)), c.endings.read);
    EXPECT_EQ(ended(Asker({.address = writes.address()}).ask(write_x, c.timeout)), c.endings.write);
    EXPECT_EQ(ended(Asker({.address = compares.address()}).ask(cas_x, c.timeout)), c.endings.cas);
  }
}

TEST(RaftdClient, SendsWhatTheContractSays) {
  Script three = answers_with(http_answer(200, R"({"value":"1","index":9})"), 3);
  three.push_back(ReceiveRequest{});
  ScriptedServer server({three});
  Asker asker({.address = server.address(), .read_mode = "local"});
  asker.ask({"read", "a b/ü", Nil{}});
  asker.ask({"write", "x", -7});
  asker.ask({"cas", "x", List{Nil{}, std::numeric_limits<std::int64_t>::max()}});
  asker.ask(read_x, hasty);
  std::string host = "Host: " + server.address() + "\r\nAccept-Encoding: identity\r\n";
  std::vector<std::string> expected{
      "GET /kv/a%20b%2F%C3%BC?read=local HTTP/1.1\r\n" + host + "\r\n",
      "PUT /kv/x HTTP/1.1\r\n" + host +
          "Content-Type: application/json\r\nContent-Length: 14\r\n\r\n"
          R"({"value":"-7"})",
      "POST /kv/x/cas HTTP/1.1\r\n" + host +
          "Content-Type: application/json\r\nContent-Length: 47\r\n\r\n"
          R"({"expected":null,"value":"9223372036854775807"})",
      "GET /kv/x?read=local HTTP/1.1\r\n" + host + "\r\n",
  };
  server.wait_until_played(0);
  EXPECT_EQ(server.received(), expected);
}

TEST(RaftdClient, MakesANumberLongByZerosAndReadsItAsTheSame) {
  ScriptedServer server({{ReceiveRequest{}, SendBytes{put_answer(R"("index":9)")}, ReceiveRequest{},
                          SendBytes{http_answer(200, R"({"value":"000041","index":9})")}}});
  Asker asker({.address = server.address(), .value_bytes = 6});
  EXPECT_EQ(asker.ask(write_x).type, EventType::ok);
  EXPECT_EQ(asker.ask(read_x).value, Value(41));
  server.wait_until_played(0);
  EXPECT_THAT(server.received().front(), HasSubstr(R"({"value":"000041"})"));
}

TEST(RaftdClient, GivesTheValueThatAReadSawAndTheArgumentOtherwise) {
  struct Case {
    Operation operation;
    std::string answer;
    Outcome outcome;
  };
  const std::string not_found = http_answer(404, R"({"code":"not_found","definite":true})");
  const std::string mismatch = http_answer(409, R"({"code":"mismatch","definite":true,"actual":null})");
  const std::vector<Case> cases{
      {read_x, put_answer(R"("key":"x","value":"41","index":9)"), {EventType::ok, 41, ""}},
      {read_x,
       put_answer(R"("value":"-9223372036854775808")"),
       {EventType::ok, std::numeric_limits<std::int64_t>::min(), ""}},
      {read_x, not_found, {EventType::ok, Nil{}, ""}},
      // Nobody wrote these values. But they were read, and it is the checker that has to judge that, not the client.
      {read_x, put_answer(R"("value":"041x")"), {EventType::ok, "041x", ""}},
      {read_x, put_answer(R"("value":"")"), {EventType::ok, "", ""}},
      {read_x, put_answer(R"("value":"9223372036854775808")"), {EventType::ok, "9223372036854775808", ""}},
      // An answer about another key is not an answer to this read.
      {read_x, put_answer(R"("key":"y","value":"41","index":9)"), {EventType::fail, Nil{}, "bad-answer"}},
      {write_x, put_answer(R"("index":9)"), {EventType::ok, 41, ""}},
      {cas_x, put_answer(R"("index":9)"), {EventType::ok, List{41, 42}, ""}},
      {cas_x, mismatch, {EventType::fail, List{41, 42}, "mismatch"}},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.answer);
    ScriptedServer server({{ReceiveRequest{}, SendBytes{c.answer}}});
    EXPECT_EQ(Asker({.address = server.address()}).ask(c.operation), c.outcome);
  }
}

TEST(RaftdClient, AsksForAllOfATransactionAtOnce) {
  const List asked{List{"r", "3", Nil{}}, List{"w", "4", 17}, List{"r", "5", Nil{}}};
  const std::string results = R"("succeeded":true,"index":9,"results":)";
  const std::vector<std::pair<std::string, Outcome>> cases{
      {put_answer(results + R"([{"value":"2"},null,null])"),
       {EventType::ok, List{List{"r", "3", 2}, List{"w", "4", 17}, List{"r", "5", Nil{}}}, ""}},
      {put_answer(results + R"([{"value":"2"}])"), {EventType::info, asked, "bad-answer"}},
      {put_answer(R"("index":9)"), {EventType::info, asked, "bad-answer"}},
      {http_answer(503, R"({"code":"no_leader","definite":true})"), {EventType::fail, asked, "no_leader"}},
      {http_answer(504, R"({"code":"timeout","definite":false})"), {EventType::info, asked, "timeout"}},
  };
  for (const auto& [answer, outcome] : cases) {
    SCOPED_TRACE(answer);
    ScriptedServer server({{ReceiveRequest{}, SendBytes{answer}}});
    EXPECT_EQ(Asker({.address = server.address()}).ask({"txn", "", asked}), outcome);
    EXPECT_THAT(server.received().front(),
                HasSubstr(R"({"then":[{"get":{"key":"3"}},{"put":{"key":"4","value":"17"}},{"get":{"key":"5"}}]})"));
  }
}

TEST(RaftdClient, SetsSeveralKeysOrNone) {
  const List both{List{"x", 41, 42}, List{"y", Nil{}, 1}};
  const std::vector<std::pair<std::string, Outcome>> cases{
      {put_answer(R"("succeeded":true,"index":9)"), {EventType::ok, both, ""}},
      {put_answer(R"("succeeded":false,"index":9)"), {EventType::fail, both, "mismatch"}},
      {put_answer(R"("index":9)"), {EventType::info, both, "bad-answer"}},
  };
  for (const auto& [answer, outcome] : cases) {
    SCOPED_TRACE(answer);
    ScriptedServer server({{ReceiveRequest{}, SendBytes{answer}}});
    EXPECT_EQ(Asker({.address = server.address()}).ask({"cas-all", "", both}), outcome);
    EXPECT_THAT(server.received().front(),
                HasSubstr(R"({"compare":[{"key":"x","value":"41"},{"key":"y","absent":true}],)"
                          R"("then":[{"put":{"key":"x","value":"42"}},{"put":{"key":"y","value":"1"}}]})"));
  }
}

TEST(RaftdClient, UnderstandsAnAnswerInPiecesInChunksOrEndedByTheClose) {
  const std::string chunked =
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n6\r\n{\"inde\r\n5\r\nx\":9}\r\n0\r\n\r\n";
  const std::string open_ended = "HTTP/1.1 200 OK\r\n\r\n{\"index\":9}";
  const std::vector<Script> scripts{
      {ReceiveRequest{}, SendBytes{chunked.substr(0, 60)}, SendBytes{chunked.substr(60)}},
      {ReceiveRequest{}, SendBytes{open_ended.substr(0, 4)}, SendBytes{open_ended.substr(4)}, Close{}},
  };
  for (const Script& script : scripts) {
    ScriptedServer server({script});
    EXPECT_EQ(ended(Asker({.address = server.address()}).ask(write_x)), "ok");
  }
}

TEST(RaftdClient, FailsWhenTheConnectionIsRefused) {
  RefusingPort port;
  Asker asker({.address = port.address()});
  EXPECT_EQ(ended(asker.ask(read_x)), "fail refused");
  EXPECT_EQ(ended(asker.ask(write_x)), "fail refused");
  EXPECT_EQ(ended(asker.ask(cas_x)), "fail refused");
}

TEST(RaftdClient, FailsWhenNoConnectionComesAboutInTime) {
  SilentPort port;
  Asker asker({.address = port.address()});
  EXPECT_EQ(ended(asker.ask(read_x, hasty)), "fail connect-timeout");
  EXPECT_EQ(ended(asker.ask(write_x, hasty)), "fail connect-timeout");
  EXPECT_EQ(ended(asker.ask(cas_x, hasty)), "fail connect-timeout");
}

TEST(RaftdClient, KeepsItsConnection) {
  ScriptedServer server({answers_with(put_answer(R"("index":9)"), 3)});
  Asker asker({.address = server.address()});
  EXPECT_EQ(ended(asker.ask(write_x)), "ok");
  EXPECT_EQ(ended(asker.ask(write_x)), "ok");
  EXPECT_EQ(ended(asker.ask(write_x)), "ok");
  EXPECT_EQ(server.scripts_begun(), 1U);
}

TEST(RaftdClient, ReplacesAConnectionThatWasClosedWhileItWasIdle) {
  const SendBytes yes{put_answer(R"("index":9)")};
  ScriptedServer server({{ReceiveRequest{}, yes, Close{}}, {ReceiveRequest{}, yes}});
  Asker asker({.address = server.address()});
  EXPECT_EQ(ended(asker.ask(write_x)), "ok");
  server.wait_until_played(0);
  EXPECT_EQ(ended(asker.ask(write_x)), "ok");
  EXPECT_EQ(server.scripts_begun(), 2U);
}

TEST(RaftdClient, ReplacesAConnectionWhoseAnswerSaidThatItEnds) {
  const SendBytes last{"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 11\r\n\r\n{\"index\":9}"};
  ScriptedServer server({{ReceiveRequest{}, last}, {ReceiveRequest{}, last}});
  Asker asker({.address = server.address()});
  EXPECT_EQ(ended(asker.ask(write_x)), "ok");
  EXPECT_EQ(ended(asker.ask(write_x)), "ok");
  EXPECT_EQ(server.scripts_begun(), 2U);
}

TEST(RaftdClient, DoesNotKnowWhatBecameOfAWriteOnAKeptConnectionThatClosedAfterItLeft) {
  const SendBytes yes{put_answer(R"("index":9)")};
  ScriptedServer server({{ReceiveRequest{}, yes, ReceiveRequest{}, Close{}}, {ReceiveRequest{}, yes}});
  Asker asker({.address = server.address()});
  EXPECT_EQ(ended(asker.ask(write_x)), "ok");
  EXPECT_EQ(ended(asker.ask(write_x)), "info closed");
  EXPECT_EQ(server.scripts_begun(), 1U) << "it must never send a change twice";
  EXPECT_EQ(ended(asker.ask(write_x)), "ok");
  EXPECT_EQ(server.received().size(), 3U);
}

TEST(RaftdClient, DoesNotKnowWhatBecameOfAWriteThatTheServerClosedUpon) {
  ScriptedServer server({{Close{}}});
  EXPECT_EQ(Asker({.address = server.address()}).ask(write_x).type, EventType::info);
}

TEST(RaftdClient, DoesNotKnowWhatBecameOfAWriteOfWhichOnlyAPartLeft) {
  ScriptedServer resetting({{ReceiveBytes{1000}, Reset{}}}), silent({{ReceiveBytes{1000}}});
  Operation huge{"write", std::string(24 << 20, 'k'), 41};  // more than the buffers between the two hold
  EXPECT_EQ(ended(Asker({.address = resetting.address()}).ask(huge)), "info reset");
  EXPECT_EQ(ended(Asker({.address = silent.address()}).ask(huge, 300ms)), "info timeout");
}

TEST(RaftdClient, NeverTakesALateOrStrayAnswerForTheAnswerOfALaterOperation) {
  const std::string stale = http_answer(200, R"({"value":"1"})"), fresh = http_answer(200, R"({"value":"2"})");
  const std::vector<std::vector<Script>> cases{
      {{ReceiveRequest{}, SendBytes{stale + stale}, ReceiveRequest{}}, {ReceiveRequest{}, SendBytes{fresh}}},
      {{ReceiveRequest{}, SendBytes{stale + stale.substr(0, 9)}, ReceiveRequest{}},
       {ReceiveRequest{}, SendBytes{fresh}}},
  };
  for (const std::vector<Script>& scripts : cases) {
    ScriptedServer server(scripts);
    Asker asker({.address = server.address()});
    EXPECT_EQ(asker.ask(read_x).value, Value(1));
    EXPECT_EQ(asker.ask(read_x).value, Value(2));
  }
  ScriptedServer late({{ReceiveRequest{}}, {ReceiveRequest{}, SendBytes{fresh}}});
  Asker asker({.address = late.address()});
  EXPECT_EQ(ended(asker.ask(read_x, hasty)), "fail timeout");
  EXPECT_EQ(asker.ask(read_x).value, Value(2)) << "after a time-out the old connection is not used again";
}

TEST(RaftdClient, RefusesAnEndpointThatIsNoAddressAndPort) {
  const std::string cure = "': expected an IP address and a port, such as 10.77.0.1:8100 or [::1]:8100";
  for (const char* bad : {"", ":", "10.0.0.1", "10.0.0.1:", "10.0.0.1:0", "10.0.0.1:65536", "10.0.0.1:80x", "n1:80",
                          "10.0.0.1:-1", "[::1]", "256.0.0.1:80", "http://10.0.0.1:80"}) {
    EXPECT_THAT([&] { Asker asker({.address = bad}); },
                ::testing::ThrowsMessage<std::invalid_argument>("endpoint '" + std::string(bad) + cure));
  }
  EXPECT_NO_THROW(Asker({.address = "[::1]:8100"}));
}

}  // namespace
}  // namespace ordeal::harness
