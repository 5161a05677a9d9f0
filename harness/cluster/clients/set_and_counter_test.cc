// The operations of the set and the counter, each of which may need several requests; against servers that misbehave as
// scripted.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "harness/cluster/clients/client.h"
#include "harness/cluster/clients/testing/asker.h"
#include "harness/cluster/testing/scripted_server.h"
#include "workloads/set.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::EventType;
using checker::Map;
using ::testing::HasSubstr;
using workloads::Operation;

// The outcomes of the operations for a client of the first address; it retries at the other addresses.
std::vector<Outcome> ask_all(const std::vector<Operation>& operations, std::vector<std::string> addresses,
                             const std::string& session = "", std::chrono::nanoseconds timeout = Asker::patient) {
  ClientOptions options{.address = addresses.front(), .session = session};
  options.retry_at.assign(addresses.begin() + 1, addresses.end());
  Asker asker(options);
  std::vector<Outcome> outcomes;
  for (const Operation& operation : operations) outcomes.push_back(asker.ask(operation, timeout));
  return outcomes;
}

Outcome ask(const Operation& operation, std::vector<std::string> addresses,
            std::chrono::nanoseconds timeout = Asker::patient) {
  return ask_all({operation}, std::move(addresses), "", timeout).at(0);
}

std::string text(const Outcome& outcome) {
  if (outcome.type != EventType::ok) return ended(outcome);
  return "ok " + to_string(outcome.value) + (outcome.error.empty() ? "" : " " + outcome.error);
}

const ReceiveRequest request;
const SendBytes counted{http_answer(200, R"({"index":9,"value":"17"})")};
const SendBytes counted_again{http_answer(200, R"({"index":12,"value":"18"})")};
const SendBytes no_leader{http_answer(503, R"({"code":"no_leader","message":"m","definite":true})")};
const SendBytes too_late{http_answer(504, R"({"code":"timeout","message":"m","definite":false})")};
const SendBytes unknown{http_answer(409, R"({"code":"unknown_session","message":"m","definite":false})")};
const SendBytes no_number{http_answer(409, R"({"code":"not_a_number","message":"m","definite":true})")};

const Operation increment{"increment", "4", Map{{"delta", 1}, {"session", "7-0"}, {"serial", 3}}};
const Operation twice{"increment", "4", Map{{"delta", 1}, {"session", "7-0"}, {"serial", 3}, {"again", 0}}};

TEST(CounterClient, SendsTheSessionAndTheSerial) {
  ScriptedServer server({{request, counted}});
  EXPECT_EQ(text(ask(increment, {server.address()})), R"(ok {"value": 17, "index": 9})");
  const std::string sent = server.received().at(0);
  for (const char* part : {"POST /kv/4/add HTTP/1.1", "Session: 7-0", "Serial: 3", R"({"delta":1})"}) {
    EXPECT_THAT(sent, HasSubstr(part));
  }
}

struct RetryCase {
  std::string about;
  Script first, second;  // for the client's own node, and for the one at which it retries
  std::string outcome;
};

TEST(CounterClient, SendsAgainUntilItKnows) {
  const std::string seventeen = R"(ok {"value": 17, "index": 9})";
  const std::vector<RetryCase> cases{
      {"closed without an answer", {request, Close{}}, {request, counted}, seventeen},
      {"reset without an answer", {request, Reset{}}, {request, counted}, seventeen},
      {"not known whether in time", {request, too_late}, {request, counted}, seventeen},
      {"an answer that makes no sense", {request, SendBytes{http_answer(200, "{}")}}, {request, counted}, seventeen},
      {"a definite refusal at once", {request, no_leader}, {}, "fail no_leader"},
      {"no number", {request, no_number}, {}, "fail not_a_number"},
      {"the session is forgotten: asking again does not help", {request, unknown}, {}, "info unknown_session"},
      {"a definite refusal of the retry says nothing of the first try",
       {request, too_late, request, counted},
       {request, no_leader},
       seventeen},
      {"a final refusal of the retry leaves it open", {request, Close{}}, {request, unknown}, "info unknown_session"},
  };
  for (const RetryCase& c : cases) {
    SCOPED_TRACE(c.about);
    ScriptedServer first({c.first}), second({c.second});
    EXPECT_EQ(text(ask(increment, {first.address(), second.address()})), c.outcome);
  }
}

TEST(CounterClient, TheSameSerialIsSentAgain) {
  ScriptedServer first({{request, Close{}}}), second({{request, counted}});
  ask(increment, {first.address(), second.address()});
  EXPECT_THAT(second.received().at(0), HasSubstr("Session: 7-0"));
  EXPECT_THAT(second.received().at(0), HasSubstr("Serial: 3"));
}

TEST(CounterClient, GivesUpWhenItsTimeIsOver) {
  ScriptedServer silent({{request}});
  RefusingPort dead;
  const Outcome outcome = ask(increment, {silent.address(), dead.address()}, 40ms);
  EXPECT_EQ(outcome.type, EventType::info) << "the first try may still count";
  EXPECT_EQ(ask(increment, {dead.address()}, 40ms).type, EventType::fail) << "no byte has left";
}

TEST(CounterClient, TellsWhatARetryAfterTheAnswerIsAnswered) {
  const std::string one = R"("value": 17, "index": 9)";
  const std::vector<RetryCase> cases{
      {"the first answer again", {request, counted}, {request, counted}, "ok {" + one + R"(, "again": {)" + one + "}}"},
      {"another answer",
       {request, counted},
       {request, counted_again},
       "ok {" + one + R"(, "again": {"value": 18, "index": 12}})"},
      {"a refusal", {request, counted}, {request, no_leader}, "ok {" + one + "}"},
      {"no answer", {request, counted}, {request, Close{}}, "ok {" + one + "}"},
  };
  for (const RetryCase& c : cases) {
    SCOPED_TRACE(c.about);
    ScriptedServer first({c.first}), second({c.second});
    EXPECT_EQ(text(ask(twice, {first.address(), second.address()})), c.outcome);
  }
}

TEST(CounterClient, SendsTheIncrementBeforeOnceMoreAsOneThatWasUnderWay) {
  const Operation next{"increment", "5", Map{{"delta", 1}, {"session", "7-0"}, {"serial", 4}, {"again", 0}}};
  ScriptedServer first({{request, counted, request, counted}}), second({{request, counted, request, unknown}});
  ask_all({increment, next}, {first.address(), second.address()});
  ASSERT_EQ(second.received().size(), 2U);
  EXPECT_THAT(second.received().at(0), HasSubstr("Serial: 4"));
  EXPECT_THAT(second.received().at(1), HasSubstr("Serial: 3"));
  EXPECT_THAT(second.received().at(1), HasSubstr("/kv/4/add"));
}

const Operation cas{"cas", "x", checker::List{41, 42}}, write{"write", "x", 43};
const SendBytes done{http_answer(200, R"({"index":9})")};
const SendBytes mismatch{http_answer(409, R"({"code":"mismatch","message":"m","definite":true,"actual":"7"})")};

TEST(ClientWithASession, NamesTheNodeThatAcknowledgedARetry) {
  ScriptedServer first({{request, Close{}}, {request, done}}), second({{request, done}});
  Asker asker({.address = first.address(), .retry_at = {second.address()}, .session = "session"});
  EXPECT_EQ(ended(asker.ask(write)), "ok");
  EXPECT_EQ(asker.asked_last(), second.address());
  EXPECT_EQ(ended(asker.ask(write)), "ok");
  EXPECT_EQ(asker.asked_last(), "");
}

TEST(ClientWithASession, RepeatsAChangeUntilItKnows) {
  const std::vector<RetryCase> cases{
      {"closed without an answer", {request, Close{}}, {request, done}, "ok [41, 42]"},
      {"whether it fits is decided once", {request, Close{}}, {request, mismatch}, "fail mismatch"},
      {"a definite refusal at once", {request, no_leader}, {}, "fail no_leader"},
      {"nobody knows", {request, Close{}}, {request, unknown}, "info unknown_session"},
  };
  for (const RetryCase& c : cases) {
    SCOPED_TRACE(c.about);
    ScriptedServer first({c.first}), second({c.second});
    EXPECT_EQ(text(ask_all({cas}, {first.address(), second.address()}, "a").at(0)), c.outcome);
  }
}

TEST(ClientWithASession, UsesASerialAgainOnlyWhereNobodyAppliedIt) {
  ScriptedServer server({{request, no_leader, request, mismatch, request, done, request, unknown, request, done}});
  ask_all({write, cas, write, write, write}, {server.address()}, "a");
  const char* sent[] = {"Session: a-1\r\nSerial: 1", "Session: a-2\r\nSerial: 1", "Session: a-2\r\nSerial: 2",
                        "Session: a-2\r\nSerial: 3", "Session: a-3\r\nSerial: 1"};
  ASSERT_EQ(server.received().size(), std::size(sent));
  for (std::size_t i = 0; i < std::size(sent); ++i) EXPECT_THAT(server.received().at(i), HasSubstr(sent[i])) << i;
}

TEST(ClientWithASession, NowAndThenTakesAnAnswerForLost) {
  ScriptedServer second({{request, mismatch}});
  ScriptedServer answering({answers_with(done.bytes, 16)});
  const std::vector<Outcome> outcomes =
      ask_all(std::vector<Operation>(16, cas), {answering.address(), second.address()}, "a");
  EXPECT_EQ(text(outcomes[14]), "ok [41, 42]");
  EXPECT_EQ(text(outcomes[15]), "fail mismatch") << "that of the retry, whatever the first answer was";
}

TEST(SetClient, AnAddIsAWriteOfTheElementsOwnKey) {
  ScriptedServer server({{request, SendBytes{http_answer(200, R"({"index":9})")}}});
  EXPECT_EQ(text(ask(workloads::add_to_set("3", 172), {server.address()})), "ok 172");
  EXPECT_THAT(server.received().at(0), HasSubstr("PUT /kv/3.172 HTTP/1.1"));
  EXPECT_THAT(server.received().at(0), HasSubstr(R"({"value":"172"})"));
  EXPECT_THAT(server.received().at(0), ::testing::Not(HasSubstr("Session")));
  ScriptedServer closing({{request, Close{}}});
  EXPECT_EQ(text(ask(workloads::add_to_set("3", 172), {closing.address()})), "info closed");
}

TEST(SetClient, AReadAsksForEachElementAndGivesThoseThatAreThere) {
  const Operation read = workloads::read_of_set("3", 7, 9);
  const SendBytes seven{http_answer(200, R"({"key":"3.7","value":"7","index":4})")};
  const SendBytes absent{http_answer(404, R"({"code":"not_found","message":"m","definite":true})")};
  const SendBytes nine{http_answer(200, R"({"key":"3.9","value":"9","index":5})")};
  struct Case {
    Script script;
    std::string outcome;
  };
  const std::vector<Case> cases{
      {{request, seven, request, absent, request, nine}, "ok [7, 9]"},
      {{request, absent, request, absent, request, absent}, "ok []"},
      {{request, seven, request, no_leader}, "fail no_leader"},
      {{request, seven, request, Close{}}, "fail closed"},
  };
  for (const Case& c : cases) {
    ScriptedServer server({c.script});
    EXPECT_EQ(text(ask(read, {server.address()})), c.outcome);
  }
}

}  // namespace
}  // namespace ordeal::harness
