// Clients that retry, pipeline and abandon requests, against scripted servers.

#include <gmock/gmock.h>

#include <utility>
#include <vector>

#include "harness/cluster/clients/retrying_client.h"
#include "harness/cluster/clients/testing/asker.h"
#include "harness/cluster/testing/scripted_server.h"
#include "harness/spec/target/templates_section.h"
#include "harness/transport/pipelines.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;

class ClientBehaviorsTest : public ::testing::Test {
 protected:
  void start(std::unique_ptr<Client> client, const workloads::Operation& operation,
             std::chrono::nanoseconds timeout = Asker::patient) {
    clients_.push_back(std::move(client));
    outcomes_.push_back(
        boost::asio::co_spawn(io_, clients_.back()->invoke(operation, timeout), boost::asio::use_future));
  }

  // Each operation has a client of its own, and all share the pipelines.
  void start(const std::string& address, const workloads::Operation& operation,
             std::chrono::nanoseconds timeout = Asker::patient) {
    start(make_client({.client = spec_, .address = address, .pipelines = pipelines_}, io_), operation, timeout);
  }

  // Waits for the operations that were started.
  std::vector<std::string> results() {
    std::vector<std::string> texts;
    io_.restart();
    for (std::future<Outcome>& future : std::exchange(outcomes_, {})) {
      while (future.wait_for(0s) != std::future_status::ready) io_.run_one();
      const Outcome outcome = future.get();
      texts.push_back(outcome.error.empty() ? to_string(outcome.value) : ended(outcome));
    }
    return texts;
  }

  static std::string value(int number) {
    return http_answer(200, R"({"index":1,"value":")" + std::to_string(number) + "\"}");
  }

  const workloads::Operation read_{"read", "k", checker::Nil{}}, write_{"write", "k", 7};
  const ReceiveRequest request_{};
  boost::asio::io_context io_;
  ClientSpec spec_;
  std::shared_ptr<Pipelines> pipelines_ = std::make_shared<Pipelines>(false);
  std::vector<std::unique_ptr<Client>> clients_;
  std::vector<std::future<Outcome>> outcomes_;
};

TEST_F(ClientBehaviorsTest, PipelinedResponsesAreMatchedByPositionInEveryProtocol) {
  const auto templated = [](Protocol protocol, const std::string& yaml) {
    return ClientSpec{ClientKind::templated, client_templates_of({parse_document(yaml, "t"), ""}, protocol)};
  };
  const std::pair<ClientSpec, Script> cases[] = {
      {{ClientKind::raftd}, {request_, request_, SendBytes{value(1) + value(2)}}},
      {templated(Protocol::resp, R"({read: {send: ["${key}"]}, write: {send: ["${key}${value}"]}})"),
       {ReceiveBytes{22}, SendBytes{":1\r\n:2\r\n"}}},
      {templated(Protocol::lines, R"({responses: [{is: ok, matches: .}], read: {send: "${key}", value: text},
                                      write: {send: "${key}${value}"}})"),
       {ReceiveBytes{4}, SendBytes{"1\n2\n"}}}};
  for (const auto& [spec, script] : cases) {
    ScriptedServer server({script});
    spec_ = spec;
    pipelines_ = std::make_shared<Pipelines>(false);
    start(server.address(), read_);
    start(server.address(), read_);
    EXPECT_THAT(results(), ElementsAre("1", "2"));
  }
}

TEST_F(ClientBehaviorsTest, WritesOnAPipelineThatEndsAreIndeterminateAndNotRepeated) {
  const std::pair<Step, std::string> cases[] = {{Close{}, "info closed"},
                                                {SendBytes{"?\r\n\r\n" + value(2)}, "info bad-answer"}};
  for (const auto& [end, result] : cases) {
    ScriptedServer server({{request_, request_, request_, SendBytes{value(1)}, end}, answers_with(value(3))});
    for (int i = 0; i < 3; ++i) start(server.address(), write_);
    EXPECT_THAT(results(), ElementsAre("7", result, result));
    start(server.address(), read_);
    EXPECT_THAT(results(), ElementsAre("3"));
  }
}

TEST_F(ClientBehaviorsTest, APipelinedWriteFailsIfItWasNeverSent) {
  const RefusingPort refusing;
  const SilentPort silent;
  start(refusing.address(), write_);
  start(refusing.address(), write_);
  start(silent.address(), write_, 20ms);
  EXPECT_THAT(results(), ElementsAre("fail refused", "fail refused", "fail timeout"));
}

TEST_F(ClientBehaviorsTest, AnOverdueRequestDoesNotBlockLaterOnes) {
  ScriptedServer server({{request_}, answers_with(value(2))});
  start(server.address(), read_, 50ms);
  EXPECT_THAT(results(), ElementsAre("fail timeout"));
  start(server.address(), read_);
  EXPECT_THAT(results(), ElementsAre("2"));
}

TEST_F(ClientBehaviorsTest, TheLateResponseToAnAbandonedRequestIsDiscarded) {
  pipelines_ = std::make_shared<Pipelines>(true);
  Script script = answers_with(value(1), 15);
  script.insert(script.end(), {request_, request_, SendBytes{value(2) + value(3)}});
  ScriptedServer server({script});
  for (int i = 0; i < 16; ++i) start(server.address(), write_);
  EXPECT_EQ(results().back(), "info abandoned");
  start(server.address(), read_);
  EXPECT_THAT(results(), ElementsAre("3"));
}

TEST_F(ClientBehaviorsTest, OnlyARequestWithoutEffectOrMeaningIsRetried) {
  const std::string rejected = http_answer(503, R"({"code":"no_leader","definite":true})");
  const std::string unknown = http_answer(504, R"({"code":"timeout","definite":false})");
  const std::string mismatch = http_answer(409, R"({"code":"mismatch","definite":true})");
  const struct {
    workloads::Operation operation;
    std::string first, second, result, node;
  } cases[] = {{write_, rejected, value(1), "7", "n2"},
               {write_, rejected, unknown, "info timeout", "n2"},
               {write_, rejected, rejected, "fail no_leader", "n2"},
               {write_, unknown, value(1), "info timeout", "n1"},
               {read_, unknown, value(1), "1", "n2"},
               {{"cas", "k", checker::List{1, 2}}, mismatch, value(1), "fail mismatch", "n1"}};
  for (const auto& one : cases) {
    ScriptedServer n1({answers_with(one.first)}), n2({answers_with(one.second)});
    const std::vector<ClientOptions> attempts{{.node = "n1", .address = n1.address()},
                                              {.node = "n2", .address = n2.address()}};
    start(std::make_unique<RetryingClient>(attempts, io_), one.operation);
    EXPECT_THAT(results(), ElementsAre(one.result));
    EXPECT_EQ(clients_.back()->asked_last(), one.node);
  }
}

}  // namespace
}  // namespace ordeal::harness
