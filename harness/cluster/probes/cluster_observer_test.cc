#include "harness/cluster/probes/cluster_observer.h"

#include <gmock/gmock.h>

#include <atomic>
#include <stdexcept>

#include "checker/status/leader_claim.h"
#include "harness/cluster/nodes/node_description.h"
#include "harness/cluster/testing/fake_cluster.h"
#include "harness/cluster/testing/scripted_server.h"

namespace ordeal::harness {
namespace {

using checker::LeaderClaim;
using ::testing::ElementsAre;

class ClusterObserverTest : public ::testing::Test {
 protected:
  static NodeProbes node_at(const std::string& name, const std::string& address) {
    NodeProbes probes{.node = name, .endpoint = address, .claim = fake_target().leader};
    probes.requests[ProbeKind::status].question = probe_at("http://" + address + "/status");
    probes.requests[ProbeKind::metrics].question = probe_at("http://" + address + "/metrics");
    return probes;
  }
  static std::string body(const std::string& role, int term) {
    return R"({"role":")" + role + R"(","term":)" + std::to_string(term) + "}";
  }
  static SendBytes reports(const std::string& role, int term) { return {http_answer(200, body(role, term))}; }

  void observe(const std::vector<NodeProbes>& nodes) {
    std::vector<std::string> names;
    for (const NodeProbes& node : nodes) names.push_back(node.node);
    const auto clock = [this] {
      if (++responses_ == ends_at_response_) observer_->node_ended("n1");
      return std::chrono::nanoseconds(responses_.load());
    };
    observer_.emplace(nodes, [names] { return names; }, clock);
  }
  // A leader probe that is added later is not polled, so the server receives only the test's requests.
  void add_leader_probe(NodeProbes node) {
    node.requests[ProbeKind::leader] = node.requests.at(ProbeKind::status);
    observer_->set_probes(node);
  }
  void record(ClusterObserver& observer, bool status) {
    const auto keep = [this](checker::Event event) {
      const std::lock_guard lock(mutex_);
      events_.push_back(std::move(event));
    };
    observer.start_recording(keep, status);
  }
  void record_until_played(std::size_t script) {
    record(*observer_, true);
    server_->wait_until_played(script);
    server_.reset();
    observer_->stop_recording();
  }
  NodeProbes serve(std::vector<Script> scripts) { return node_at("n1", server_.emplace(std::move(scripts)).address()); }
  std::vector<LeaderClaim> claims() {
    const std::lock_guard lock(mutex_);
    std::vector<LeaderClaim> all;
    for (const checker::Event& event : events_) all.push_back(checker::leader_claim_of(event).value());
    return all;
  }
  Quantity queried_term() { return observer_->query({"n1"}, true, false)["n1"].status["term"]; }

  const ReceiveRequest request_{};
  const SendBytes follows_ = reports("follower", 7), leads_ = reports("leader", 7);
  std::atomic<int> responses_ = 0, ends_at_response_ = 0;
  std::mutex mutex_;
  checker::History events_;
  std::optional<ScriptedServer> server_;
  std::optional<ClusterObserver> observer_;
};

TEST_F(ClusterObserverTest, PollsTheStatusOnOneConnectionAndOnceMoreAtTheEnd) {
  observe({serve({answers_with(follows_.bytes, 1000)})});
  record(*observer_, true);
  ASSERT_TRUE(await([&] { return claims().size() >= 2; }));
  observer_->stop_recording();
  EXPECT_GE(events_.size(), 3U);
  EXPECT_EQ(events_.size(), server_->received().size());
  EXPECT_THAT(server_->received().front(), ::testing::StartsWith("GET /status HTTP/1."));
  EXPECT_EQ(observer_->failure(), nullptr);
}

TEST_F(ClusterObserverTest, RecordsAClaimToLeadOnlyWhenTheNextResponseRepeatsIt) {
  observe({serve({{request_, leads_, request_, leads_, request_, reports("leader", 8), request_, reports("follower", 8),
                   request_}})});
  record_until_played(0);
  EXPECT_THAT(claims(), ElementsAre(LeaderClaim{"n1", true, 7}, LeaderClaim{"n1", false, 8}));
}

TEST_F(ClusterObserverTest, PollsOverTcpWhereTheTargetHasNoHttp) {
  NodeProbes node = serve({{ReceiveBytes{5}, SendBytes{"role=follower term=7\n"}, Close{}}, {ReceiveBytes{5}}});
  node.requests[ProbeKind::status].question = {.way = ProbeSpec::Way::tcp, .address = node.endpoint, .send = "INFO\n"};
  node.reading = StatusReading{.fields = {{"role", {.matches = "role=(\\w+)"}}, {"term", {.matches = "term=(\\d+)"}}}};
  observe({node});
  record_until_played(1);
  ASSERT_EQ(events_.size(), 1U);
  EXPECT_EQ(events_[0].value,
            checker::Value(checker::Map{{"node", "n1"}, {"life", 0}, {"role", "follower"}, {"term", 7}}));
}

TEST_F(ClusterObserverTest, DropsTheResponseAndTheConnectionOfALifeThatHasEnded) {
  observe({serve({{request_, follows_}, {request_, reports("follower", 8), request_}})});
  ends_at_response_ = 1;
  record_until_played(1);
  ASSERT_THAT(claims(), ElementsAre(LeaderClaim{"n1", false, 8}));
  EXPECT_EQ(events_[0].value.integer_at("life"), 1);
}

TEST_F(ClusterObserverTest, RecordsNothingForAFailedRequest) {
  const RefusingPort down;
  observe({serve({{request_, SendBytes{http_answer(503, "{}")}, request_}}), node_at("n2", down.address())});
  record_until_played(0);
  EXPECT_TRUE(events_.empty());
}

TEST_F(ClusterObserverTest, KeepsTheFailureOfTheRecorder) {
  observe({serve({{request_, follows_}})});
  observer_->start_recording([](const checker::Event&) { throw std::runtime_error("disk full"); }, true);
  observer_->stop_recording();
  EXPECT_NE(observer_->failure(), nullptr);
}

TEST_F(ClusterObserverTest, LatestStartsPollingAndKeepsTheLastResponseOfThePresentLife) {
  observe({serve({{request_, follows_, request_, Reset{}}})});
  EXPECT_NE(observer_->latest(false).at("n1").silent, "");
  server_->wait_until_played(0);
  EXPECT_EQ(observer_->latest(false).at("n1").silent, "");
  EXPECT_EQ(observer_->latest(false).at("n1").status.at("term"), Quantity(7));
  EXPECT_NE(observer_->latest(/*metrics=*/true).at("n1").silent, "");
  observer_->node_ended("n1");
  EXPECT_NE(observer_->latest(false).at("n1").silent, "");
}

TEST_F(ClusterObserverTest, FetchesEachStatusOrTheReasonWhyThereIsNone) {
  const ScriptedServer failing({{request_, SendBytes{http_answer(503, "{}")}}}), silent({{request_}});
  const RefusingPort down;
  observe({serve({{request_, leads_}}), node_at("n2", failing.address()), node_at("n3", silent.address()),
           node_at("n4", down.address())});
  using ::testing::_;
  using ::testing::FieldsAre;
  EXPECT_THAT(
      observer_->fetch_status(std::chrono::milliseconds(200)),
      ElementsAre(FieldsAre("n1", _, body("leader", 7), ""), FieldsAre("n2", _, "", "HTTP status 503"),
                  FieldsAre("n3", _, "", "no response within 200 ms"), FieldsAre("n4", _, "", "connection refused")));
}

TEST_F(ClusterObserverTest, AfterATimeoutFallsBackOnTheLastStatusAndAbandonsTheConnection) {
  observe({serve({{request_, follows_}, {request_, reports("follower", 8)}})});
  EXPECT_EQ(queried_term(), Quantity(7));
  EXPECT_THAT(observer_->fetch_status(std::chrono::milliseconds(20)).at(0),
              ::testing::FieldsAre("n1", std::chrono::nanoseconds(1), body("follower", 7), "no response within 20 ms"));
  EXPECT_EQ(queried_term(), Quantity(8));
}

TEST_F(ClusterObserverTest, RepeatsAQueryWhoseKeptConnectionBreaks) {
  observe({serve({{request_, follows_, request_, Reset{}}, {request_, SendBytes{http_answer(200, "sent 4\n")}}})});
  NodeView view = observer_->query({"n1"}, true, true).at("n1");
  EXPECT_EQ(view.silent, "");
  EXPECT_EQ(view.status["term"], Quantity(7));
  EXPECT_EQ(view.metrics["sent"], 4);
}

TEST_F(ClusterObserverTest, AStatusAlsoServesAsTheLeaderProbeButAnErrorResponseIsNoClaim) {
  const NodeProbes node = serve({{request_, leads_, request_, SendBytes{http_answer(503, body("leader", 7))}}});
  observe({node});
  add_leader_probe(node);
  queried_term();
  EXPECT_EQ(observer_->leader(), "n1");
  EXPECT_EQ(observer_->find_leader({}, false), std::nullopt);
  EXPECT_EQ(observer_->leader(), std::nullopt);
}

TEST_F(ClusterObserverTest, FindsTheHighestClaimAndCallsItNewOnlyOnce) {
  FakeCluster cluster(loopback_nodes(3));
  cluster.start();
  ClusterObserver& observer = cluster.processes->observer();
  EXPECT_EQ(observer.find_leader({}, false), std::nullopt);
  cluster.tell("n3", "/lead/0");  // as on a target that reports no terms
  for (int i = 0; i < 2; ++i) EXPECT_EQ(observer.find_leader({}, true), "n3");
  cluster.tell("n1", "/lead/3");
  cluster.tell("n2", "/lead/4");
  EXPECT_EQ(observer.find_leader({}, true), "n2");
  EXPECT_EQ(observer.find_leader({}, true), std::nullopt);
  EXPECT_EQ(observer.find_leader({"n2"}, false), "n1");
  EXPECT_EQ(observer.query({"n2"}, true, false).at("n2").status,
            (std::map<std::string, Quantity>{{"role", "leader"}, {"term", 4}}));
  cluster.kill_as_announced("n2");
  EXPECT_THAT(observer.unresponsive({}), ElementsAre("n2"));
  EXPECT_THAT(observer.unresponsive({"n2"}), ElementsAre());
  cluster.start_again("n2");  // ends the backoff
  EXPECT_THAT(observer.unresponsive({}), ElementsAre());
}

TEST_F(ClusterObserverTest, WithoutAStatusRecordsRepeatedClaimsWhileTwoNodesLead) {
  FakeCluster cluster(loopback_nodes(2));
  cluster.start();
  record(cluster.processes->observer(), true);
  for (const char* node : {"n1", "n2"}) cluster.tell(node, "/lead/0");
  EXPECT_TRUE(await([&] {
    const std::lock_guard lock(mutex_);
    return !events_.empty() && events_.back().f == "still-leader" && !checker::leader_claim_of(events_.back());
  }));
}

TEST_F(ClusterObserverTest, WithoutAStatusRecordsEachChangeOfAClaimAndEachLeaderThatIsFound) {
  FakeCluster cluster(loopback_nodes(1));
  cluster.start();
  cluster.processes->observe_leader_closely(true);
  record(cluster.processes->observer(), true);
  ASSERT_TRUE(await([&] { return !claims().empty(); }));
  cluster.tell("n1", "/lead/3");
  ASSERT_TRUE(await([&] { return claims().back().leads; }));
  for (int i = 0; i < 2; ++i) cluster.processes->observer().find_leader({}, false);
  EXPECT_THAT(claims(),
              ElementsAre(LeaderClaim{"n1", false, 0}, LeaderClaim{"n1", true, 3}, LeaderClaim{"n1", true, 3}));
}

}  // namespace
}  // namespace ordeal::harness
