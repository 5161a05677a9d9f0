#include "harness/cluster/clients/watch_response.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/cluster/clients/testing/asker.h"
#include "harness/cluster/testing/scripted_server.h"
#include "harness/transport/base64.h"
#include "workloads/watch.h"

namespace ordeal::harness {
namespace {

using checker::EventType;
using checker::Map;
using checker::Nil;

const workloads::Operation listens = workloads::watch_for(812, 100), waits = workloads::watch_until(812, 814);

std::string text(const Outcome& outcome) {
  return outcome.type == EventType::ok ? to_string(outcome.value) : "fail " + outcome.error;
}

HttpResult answered(const std::string& body, int status = 200) {
  return {.reach = Reach::answered, .transport_error = {}, .status = status, .body = body};
}

const std::string three = R"({"revision":813,"key":"3","value":"5","previous":null})"
                          "\n"
                          R"({"revision":814,"key":"3","value":"6","previous":"5","more":true})"
                          "\n"
                          R"({"revision":814,"key":"4","value":null,"previous":"2"})"
                          "\n";

TEST(WatchAnswer, IsTheListOfChangesOfRevisionsThatAreWhole) {
  const std::string all = R"([[813, "3", 5, nil], [814, "3", 6, 5], [814, "4", nil, 2]])",
                    first = R"([[813, "3", 5, nil]])";
  const std::string compacted = R"({"code":"compacted","message":"gone","definite":true,"compacted":900})";
  const std::vector<std::pair<HttpResult, std::string>> cases{
      {answered(three), all},
      {answered(three + R"({"revision":814})" + "\n"), all},
      {answered(three.substr(0, three.size() - 1)), first},
      {answered(three.substr(0, three.find(R"({"revision":814,"key":"4")"))), first},
      {answered(""), "[]"},
      {answered(three + compacted + "\n"), all},
      {answered(compacted + "\n"), "fail compacted"},
      {answered(compacted, 410), "fail compacted"},
      {answered("<html>", 502), "fail http-502"},
      {{.reach = Reach::sent, .transport_error = "reset", .body = {}}, "fail reset"},
  };
  for (const auto& [answer, expected] : cases) {
    EXPECT_EQ(text(watch_outcome(listens, answer, WatchDialect::raftd)), expected) << answer.body;
  }
}

TEST(WatchAnswer, ThatTheServerEndsWithAnErrorIsNoStall) {
  const std::string change = R"({"result":{"events":[{"kv":{"key":"Mw==","mod_revision":"813","value":"NQ=="}}]}})"
                             "\n",
                    error = R"({"error":{"grpc_code":8,"message":"grpc: received message larger than max"}})";
  for (const std::string& body : {error, error + "\n", change + error, change + error + "\n"})
    EXPECT_EQ(text(watch_outcome(waits, answered(body), WatchDialect::etcd)), "fail closed") << body;
  EXPECT_EQ(text(watch_outcome(waits, answered(change), WatchDialect::etcd)), "fail not-told");
}

TEST(WatchAnswer, OfEtcdKeepsProgressAndTellsWhatWasCompacted) {
  const auto heard = [](const char* result) {
    return watch_outcome(listens, answered(fmt::format("{{\"result\":{}}}\n", result)), WatchDialect::etcd);
  };
  EXPECT_EQ(text(heard(R"({"header":{"revision":"815"}})")), "[[815]]");
  EXPECT_EQ(text(heard("{\"header\":{\"revision\":\"815\"}}}\n{\"result\":{\"created\":true}")), "[]");
  EXPECT_EQ(text(heard(R"({"events":[{"kv":{"key":"Mw==","mod_revision":"813","version":"2","value":"NQ=="}}]})")),
            R"([[813, "3", 5]])");
  EXPECT_EQ(heard(R"({"canceled":true,"compact_revision":"900"})").value, workloads::watch_for(899, 100).value);
}

TEST(WatchAnswer, ReadsTheStreamOfEtcd) {
  const std::string created = R"({"result":{"header":{"revision":"812"},"created":true}})";
  const std::string events = fmt::format(
      R"({{"result":{{"header":{{}},"events":[{{"kv":{{"key":"{0}","value":"{1}","mod_revision":"813"}}}},)"
      R"({{"type":"DELETE","kv":{{"key":"{0}","mod_revision":"814"}},"prev_kv":{{"key":"{0}","value":"{1}"}}}}]}}}})",
      to_base64("3"), to_base64("5"));
  const std::string stream = created + "\n" + events + "\n";
  EXPECT_EQ(text(watch_outcome(listens, answered(stream), WatchDialect::etcd)),
            R"([[813, "3", 5, nil], [814, "3", nil, 5]])");
  EXPECT_TRUE(is_enough(waits, stream, WatchDialect::etcd));
  EXPECT_FALSE(is_enough(listens, stream, WatchDialect::etcd));
  EXPECT_TRUE(is_enough(listens, stream + R"({"result":{"compact_revision":"900"}})" + "\n", WatchDialect::etcd));
  EXPECT_EQ(text(watch_outcome(listens,
                               answered(R"({"result":{"canceled":true,"compact_revision":"900"}})"
                                        "\n"),
                               WatchDialect::etcd)),
            "fail compacted");
}

TEST(WatchAnswer, OneThatWaitsForARevisionHasHeardEnoughWhenThatIsWhole) {
  EXPECT_FALSE(is_enough(waits, "", WatchDialect::raftd));
  EXPECT_FALSE(is_enough(waits, three.substr(0, three.find(R"({"revision":814,"key":"4")")), WatchDialect::raftd));
  EXPECT_TRUE(is_enough(waits, three, WatchDialect::raftd));
  EXPECT_FALSE(is_enough(listens, three, WatchDialect::raftd));
  EXPECT_EQ(text(watch_outcome(waits, answered(three), WatchDialect::raftd)).substr(0, 2), "[[");
  EXPECT_EQ(text(watch_outcome(waits, answered(""), WatchDialect::raftd)), "fail not-told");
}

TEST(RaftdClient, ListensToAStreamThatNeverEndsAndTellsTheRevisionOfAChange) {
  const std::string header = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
  const std::string chunk = fmt::format("{:x}\r\n{}\r\n", three.size(), three);
  ScriptedServer server(
      {{ReceiveRequest{}, SendBytes{header + chunk.substr(0, 30)}, SendBytes{chunk.substr(30)}},
       {ReceiveRequest{}, SendBytes{header + chunk}},
       {ReceiveRequest{}, SendBytes{http_answer(200, R"({"succeeded":true,"index":815,"results":[]})")}}});
  EXPECT_EQ(text(Asker({.address = server.address()}).ask(waits)).substr(0, 2), "[[") << "it need not wait any longer";
  EXPECT_EQ(text(Asker({.address = server.address()}).ask(listens)).substr(0, 2), "[[") << "its time is over";
  EXPECT_EQ(Asker({.address = server.address()}).ask(workloads::change(Map{{"3", 7}, {"4", Nil{}}})),
            (Outcome{EventType::ok, 815, ""}));
  EXPECT_EQ(server.received()[0].substr(0, 19), "GET /watch?from=812");
  EXPECT_NE(server.received()[2].find(R"({"then":[{"put":{"key":"3","value":"7"}},{"delete":{"key":"4"}}]})"),
            std::string::npos);
}

TEST(WatchAnswer, OfEtcdLeavesOutTheCopiesOfTheWatch) {
  const std::string stream = R"({"result":{"watch_id":"7","canceled":true,"compact_revision":"900"}})"
                             "\n"
                             R"({"result":{"events":[{"kv":{"key":"Mw==","value":"NQ==","mod_revision":"813"}}]}})"
                             "\n"
                             R"({"result":{"watch_id":"1","events":[{"kv":{"key":"Mw==","mod_revision":"813"}}]}})"
                             "\n";
  EXPECT_EQ(text(watch_outcome(listens, answered(stream), WatchDialect::etcd)), R"([[813, "3", 5, nil]])");
}

TEST(RaftdClient, WatchesPastLargeValuesAndDeletesOfAScript) {
  const std::string large =
      fmt::format(R"({{"revision":811,"key":"scenario-x","value":null,"previous":"{:0>600000}"}})", 7) + "\n";
  EXPECT_FALSE(is_enough(listens, large.substr(0, large.size() - 1), WatchDialect::raftd));
  EXPECT_TRUE(is_enough(listens, large, WatchDialect::raftd));
  EXPECT_EQ(text(watch_outcome(waits, answered(large), WatchDialect::raftd)), "fail backlog");
  ScriptedServer server(
      {{ReceiveRequest{}, SendBytes{http_answer(200, large)}}, {ReceiveRequest{}, SendBytes{http_answer(200, three)}}});
  EXPECT_EQ(text(Asker({.address = server.address()}).ask(workloads::watch_for(810, 60'000))).substr(0, 5), "[[813");
  EXPECT_EQ(server.received().at(1).substr(0, 19), "GET /watch?from=811");
}

}  // namespace
}  // namespace ordeal::harness
