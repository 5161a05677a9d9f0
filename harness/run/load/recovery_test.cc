#include "harness/run/load/recovery.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "harness/cluster/testing/scripted_server.h"
#include "harness/record/testing/recorded_history.h"
#include "harness/run/load/read_back.h"
#include "harness/run/testing/register_stub.h"
#include "harness/spec/target/templates_section.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::Event;
using checker::EventType;
using checker::History;
using checker::Process;

constexpr auto patient = 60s;  // never reached; only ends a test that hangs

using RecoveryTest = RecordingTest;

AskOptions options_of(std::vector<Endpoint> endpoints) {
  AskOptions options;
  options.endpoints = std::move(endpoints);
  options.first_process = 17;
  return options;
}

workloads::Operation read_of(const std::string& key) {
  return {"read", key, checker::Nil{}};
}

std::map<std::string, std::set<Process>> processes_by_node(const History& history) {
  std::map<std::string, std::set<Process>> processes;
  for (const Event& event : history) processes[event.node].insert(event.process);
  return processes;
}

bool all_recovered(const RecoveryReport& report) {
  return std::ranges::all_of(report.nodes, [](const NodeRecovery& node) { return node.after.has_value(); });
}

TEST_F(RecoveryTest, EveryNodeThatAnswersAReadHasRecoveredAndItsReadIsInTheHistory) {
  RegisterStub first, second;
  AskOptions options = options_of({{"n1", first.address()}, {"n2", second.address()}});
  RecoveryReport report = await_recovery(options, read_of("x"), patient, recorder_);
  EXPECT_TRUE(all_recovered(report));
  EXPECT_EQ(report.next_process, 19);
  ASSERT_EQ(report.nodes.size(), 2U);
  EXPECT_EQ(report.nodes[0].node, "n1");
  EXPECT_EQ(report.nodes[1].node, "n2");
  EXPECT_EQ(report.nodes[1].attempts, 1U);
  EXPECT_EQ(report.nodes[1].last_error, "");
  History history = recorded(recorder_);
  EXPECT_EQ(history.size(), 4U);
  std::map<std::string, std::set<Process>> expected{{"n1", {17}}, {"n2", {18}}};
  EXPECT_EQ(processes_by_node(history), expected);
  EXPECT_EQ(history[0].f, "read");
  EXPECT_EQ(history[0].key, "x");
}

TEST_F(RecoveryTest, ANodeThatDoesNotAnswerWithinTheBoundIsNamedWithItsLastAnswer) {
  RegisterStub healthy, stuck;
  RefusingPort dead;
  SilentPort silent;
  stuck.set_serving(false);
  AskOptions options = options_of(
      {{"n1", healthy.address()}, {"n2", dead.address()}, {"n3", silent.address()}, {"n4", stuck.address()}});
  RecoveryReport report = await_recovery(options, read_of("x"), 500ms, recorder_);
  EXPECT_FALSE(all_recovered(report));
  EXPECT_TRUE(report.nodes[0].after.has_value());
  EXPECT_FALSE(report.nodes[1].after.has_value());
  EXPECT_EQ(report.nodes[1].last_error, "refused");
  EXPECT_GT(report.nodes[1].attempts, 1U);
  EXPECT_FALSE(report.nodes[2].after.has_value());
  EXPECT_EQ(report.nodes[2].last_error, "connect-timeout")
      << "the bound holds though the time-out of a request is longer";
  EXPECT_FALSE(report.nodes[3].after.has_value());
  EXPECT_EQ(report.nodes[3].last_error, "no_leader");
}

// The probe of a native queue is a dequeue, which changes something, as this write does.
TEST_F(RecoveryTest, AProbeWithAnIndeterminateOutcomeIsRepeatedByANewProcess) {
  ScriptedServer server({{ReceiveRequest{}, Reset{}}, answers_with(http_answer(200, R"({"key":"x","index":9})"))});
  const RecoveryReport report =
      await_recovery(options_of({{"n1", server.address()}}), {"write", "x", 1}, patient, recorder_);
  EXPECT_TRUE(all_recovered(report));
  EXPECT_EQ(report.next_process, 19);
  const History history = recorded(recorder_);
  ASSERT_EQ(history.size(), 4U);
  EXPECT_EQ(history[1].type, EventType::info);
  EXPECT_EQ(history[1].process, 17);
  EXPECT_EQ(history[3].process, 18);
}

TEST_F(RecoveryTest, ANodeThatHasEndedIsNotWaitedFor) {
  RefusingPort dead;
  AskOptions options = options_of({{"n1", dead.address()}});
  int asked = 0;
  options.has_ended = [&](const std::string& node) { return node == "n1" && ++asked == 3; };
  const RecoveryReport report = await_recovery(options, read_of("x"), patient, recorder_);
  EXPECT_FALSE(report.nodes[0].after.has_value());
  EXPECT_EQ(report.nodes[0].attempts, 3U);
  EXPECT_TRUE(report.nodes[0].ended);
  EXPECT_EQ(report.nodes[0].last_error, "refused");
}

TEST_F(RecoveryTest, AReadThatTheBoundCutShortDoesNotHideWhatTheNodeAnsweredBefore) {
  const std::string no_leader = http_answer(503, R"({"code":"no_leader","message":"m","definite":true})");
  ScriptedServer server({{ReceiveRequest{}, SendBytes{no_leader}, ReceiveRequest{}}});
  RecoveryReport report = await_recovery(options_of({{"n1", server.address()}}), read_of("x"), 500ms, recorder_);
  EXPECT_EQ(report.nodes[0].attempts, 2U);
  EXPECT_EQ(recorded(recorder_).back().error, "timeout");
  EXPECT_EQ(report.nodes[0].last_error, "no_leader");
}

TEST_F(RecoveryTest, ANodeThatServesAgainLaterHasRecovered) {
  RegisterStub late;
  late.set_serving(false);
  std::thread repairer([&] {
    while (late.requests() < 3) std::this_thread::sleep_for(1ms);
    late.set_serving(true);
  });
  RecoveryReport report = await_recovery(options_of({{"n1", late.address()}}), read_of("x"), patient, recorder_);
  repairer.join();
  EXPECT_TRUE(all_recovered(report));
  EXPECT_GT(report.nodes[0].attempts, 3U);
  EXPECT_EQ(report.nodes[0].last_error, "no_leader");
  EXPECT_EQ(report.next_process, 18) << "a failed read is known not to have happened: its process goes on";
}

TEST_F(RecoveryTest, WaitsNoLongerOnceEnoughNodesServe) {
  RegisterStub first, second, stuck;
  stuck.set_serving(false);
  const AskOptions options = options_of({{"n1", first.address()}, {"n2", stuck.address()}, {"n3", second.address()}});
  const RecoveryReport report = await_recovery(options, read_of("x"), patient, recorder_, 2);
  EXPECT_TRUE(report.nodes[0].after && report.nodes[2].after);
  EXPECT_FALSE(report.nodes[1].after);
}

TEST_F(RecoveryTest, AFollowerThatLeavesReadsToItsLeaderNeedNotServeWhileThatOneDoes) {
  const YamlNode http = parse_document(
      "responses: [{is: not-leader, status: 503}]\n"
      "read: {url: \"/${key}\", value: text}\n"
      "write: {method: PUT, url: \"/${key}\", body: \"${value}\"}\n",
      "http.yaml");
  const Script refuses = answers_with(http_answer(503, "ask somebody else"), 1000);
  ScriptedServer leader({{ReceiveRequest{}, SendBytes{http_answer(200, "7")}}}), follower({refuses}), alone({refuses});
  AskOptions options = options_of({{"n1", follower.address()}, {"n2", leader.address()}});
  options.client.kind = ClientKind::templated;
  options.client.templates = client_templates_of({http, ""});
  const RecoveryReport report = await_recovery(options, read_of("x"), patient, recorder_);
  EXPECT_FALSE(report.nodes[0].after.has_value());
  EXPECT_FALSE(report.nodes[0].excused.empty());
  EXPECT_TRUE(report.nodes[1].after.has_value());
  options.endpoints = {{"n1", alone.address()}};
  const RecoveryReport leaderless = await_recovery(options, read_of("x"), 200ms, recorder_);
  EXPECT_TRUE(leaderless.nodes[0].excused.empty()) << "nobody serves";
  EXPECT_EQ(leaderless.nodes[0].last_error, "not-leader");
}

TEST_F(RecoveryTest, AFinalReadIsMadeOfEachKeyOnceSpreadOverTheNodes) {
  RegisterStub first, second;
  AskOptions options = options_of({{"n1", first.address()}, {"n2", second.address()}});
  std::vector<std::string> keys;
  for (int i = 0; i < 20; ++i) keys.push_back(std::to_string(i));
  std::vector<workloads::Operation> wanted;
  for (const std::string& key : keys) wanted.push_back(read_of(key));
  EXPECT_EQ(read_back(options, wanted, {}, recorder_).read, 20U);
  std::multiset<std::string> read;
  for (const Event& event : recorded(recorder_)) {
    if (event.type == EventType::ok) read.insert(*event.key);
  }
  EXPECT_EQ(read, std::multiset<std::string>(keys.begin(), keys.end()));
  EXPECT_GT(first.requests(), 0U);
  EXPECT_GT(second.requests(), 0U);
}

TEST_F(RecoveryTest, AFinalReadThatFailsIsTriedAgainAtTheNextNode) {
  RefusingPort dead;
  RegisterStub healthy;
  AskOptions options = options_of({{"n1", dead.address()}, {"n2", healthy.address()}});
  EXPECT_EQ(read_back(options, {read_of("a"), read_of("b"), read_of("c")}, {}, recorder_).read, 3U);
  EXPECT_EQ(healthy.requests(), 3U);
}

TEST_F(RecoveryTest, WhoNeverHeardWhatBecameOfAChangeGoesOnAsAnotherProcess) {
  const YamlNode http = parse_document(
      "read: {url: \"/${key}\", value: text}\n"
      "write: {method: PUT, url: \"/${key}\", body: \"${value}\"}\n",
      "http.yaml");
  ScriptedServer server({{ReceiveRequest{}, Reset{}}, {ReceiveRequest{}, SendBytes{http_answer(200, "")}}});
  AskOptions options = options_of({{"n1", server.address()}});
  options.client.kind = ClientKind::templated;
  options.client.templates = client_templates_of({http, ""});
  EXPECT_EQ(read_back(options, {{"write", "a", 1}}, {}, recorder_).read, 1U);
  std::vector<std::pair<Process, EventType>> seen;
  for (const Event& event : recorded(recorder_)) seen.emplace_back(event.process, event.type);
  const std::vector<std::pair<Process, EventType>> expected{
      {17, EventType::invoke}, {17, EventType::info}, {18, EventType::invoke}, {18, EventType::ok}};
  EXPECT_EQ(seen, expected);
}

TEST_F(RecoveryTest, AKeyThatNoNodeReadsIsReported) {
  RefusingPort dead;
  AskOptions options = options_of({{"n1", dead.address()}});
  const ReadBack reads = read_back(options, {read_of("a")}, {.within = 100ms}, recorder_);
  EXPECT_EQ(reads.failed, 1U);
  EXPECT_TRUE(reads.failure.starts_with("reading key a fails with refused")) << reads.failure;
  EXPECT_EQ(read_back(options, {}, {}, recorder_).failed, 0U);
  const AcknowledgedWrites none({"linearizable"}, {});
  EXPECT_EQ(read_back(options, {read_of("a")}, {.within = patient, .writes = &none}, recorder_).failed, 0U);
}

TEST_F(RecoveryTest, AFinalReadIsRepeatedUntilItsShardHasRecovered) {
  RegisterStub late;
  late.set_serving(false);
  const std::jthread repairer([&] {
    while (late.requests() < 8) std::this_thread::sleep_for(1ms);
    late.set_serving(true);
  });
  EXPECT_EQ(read_back(options_of({{"n1", late.address()}}), {read_of("a")}, {.within = patient}, recorder_).read, 1U);
}

TEST_F(RecoveryTest, AKeyThatOnlyOneNodeCannotReadIsReported) {
  RegisterStub first, second;
  for (const bool serves : {true, false}) {
    second.set_serving(serves);
    const ReadBack reads = read_back(options_of({{"n1", first.address()}, {"n2", second.address()}}), {read_of("a")},
                                     {.within = 100ms, .at_every_node = true}, recorder_);
    EXPECT_EQ(reads.failure.empty(), serves);
    EXPECT_EQ(reads.read_at_every_node, serves ? 1U : 0U);
  }
}

TEST_F(RecoveryTest, WhatTheRecorderThrowsIsThrownOnAndAWrongAddressIsRefused) {
  RegisterStub stub;
  Recorder full("/dev/full");
  AskOptions options = options_of({{"n1", stub.address()}, {"n2", stub.address()}});
  EXPECT_THROW(await_recovery(options, read_of("x"), patient, full), std::system_error);
  EXPECT_THROW(read_back(options, {read_of("x")}, {}, full), std::system_error);
  EXPECT_THROW(await_recovery(options_of({{"n1", "n1:80"}}), read_of("x"), patient, full), std::invalid_argument);
}

}  // namespace
}  // namespace ordeal::harness
