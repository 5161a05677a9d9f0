#include "harness/cluster/clients/redirected_client.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/cluster/clients/testing/asker.h"
#include "harness/cluster/testing/scripted_server.h"
#include "harness/spec/target/templates_section.h"

namespace ordeal::harness {
namespace {

using checker::EventType;

const std::vector<NodePlace> three{
    {"n1", "10.77.0.1:8100"}, {"n2", "10.77.0.2:8100", {"7002", "9002"}}, {"n12", "10.77.0.12:8100"}};

TEST(NodeNamedIn, FindsTheOneOtherNodeThatAHintMeans) {
  const struct {
    const char* hint;
    const char* found;  // empty: none
  } table[] = {
      {"http://10.77.0.2:8100/kv/x", "n2"},
      {"not the leader, ask 10.77.0.12", "n12"},
      {R"({"error":"not leader","leader":"n2"})", "n2"},
      {"10.77.0.1:7100", "n1"},  // its address among the peers
      {"The leader is 10.77.0.1.", "n1"},
      {"110.77.0.1:80", ""},
      {"0.10.77.0.1", ""},
      {"http://localhost:9002/kv/x", "n2"},
      {"127.0.0.1:17002", ""},
      {"no leader", ""},
      {"", ""},
      {"one of n1, n2", ""},
      {"I am n12, n1 leads", "n1"},  // n12 is the node that was asked
  };
  for (const auto& row : table) {
    const std::string asked = std::string(row.hint).starts_with("I am") ? "n12" : "n3";
    const NodePlace* found = node_named_in(row.hint, three, asked);
    EXPECT_EQ(found == nullptr ? "" : found->node, row.found) << row.hint;
  }
}

ClientTemplates plain_text() {
  const YamlNode root = parse_document(
      "responses: [{is: not-leader, status: 503, text: leader}]\n"
      "read: {url: \"/${key}\", value: text}\n"
      "write: {method: PUT, url: \"/${key}\", body: \"${value}\"}\n",
      "http.yaml");
  return client_templates_of({root, ""});
}

// Writes at n1; n2 is the other node.
Outcome write_at(const ScriptedServer& n1, const std::string& n2, const std::string& leader, ClusterGuide guide = {}) {
  guide.nodes = {{"n1", n1.address()}, {"n2", n2}};
  guide.leader = [leader] { return leader.empty() ? std::nullopt : std::optional(leader); };
  ClientOptions options{.node = "n1", .address = n1.address()};
  options.client.kind = ClientKind::templated;
  options.client.templates = plain_text();
  options.client.guide = std::make_shared<ClusterGuide>(guide);
  return Asker(options).ask({"write", "x", 7});
}

std::string redirection(int status, const std::string& to) {
  return "HTTP/1.1 " + std::to_string(status) + " Elsewhere\r\nLocation: " + to + "\r\nContent-Length: 0\r\n\r\n";
}

TEST(RedirectedClient, FollowsARedirectionAHintOrWhoeverIsKnownToLead) {
  const struct {
    const char* about;
    bool redirects;
    bool hints;
    const char* known;
  } table[] = {{"307 with a Location", true, false, ""},
               {"503 with a text that names it", false, true, ""},
               {"503 without, and n2 says that it leads", false, false, "n2"}};
  for (const auto& row : table) {
    SCOPED_TRACE(row.about);
    ScriptedServer n2({{ReceiveRequest{}, SendBytes{http_answer(200, "done")}}});
    const std::string refusal = http_answer(503, row.hints ? "the leader is " + n2.address() : "no leader here");
    const std::string answer = row.redirects ? redirection(307, "http://" + n2.address() + "/x") : refusal;
    ScriptedServer n1({{ReceiveRequest{}, SendBytes{answer}}});
    EXPECT_EQ(write_at(n1, n2.address(), row.known).type, EventType::ok);
    EXPECT_THAT(n2.received().at(0), ::testing::HasSubstr("PUT /x HTTP/1.1"));
  }
}

TEST(RedirectedClient, ReportsWhoRejectsAndWhoAcceptsAWrite) {
  const ScriptedServer n1({answers_with(http_answer(503, "the leader is n2"), 1)});
  const ScriptedServer n2({answers_with(http_answer(200, "done"), 1)});
  std::string seen;
  write_at(n1, n2.address(), "",
           {.nodes = {},
            .on_not_leader = [&](const std::string& node, const std::string& named) { seen += node + ">" + named; },
            .on_write_accepted = [&](const std::string& node) { seen += ", ok at " + node; }});
  EXPECT_EQ(seen, "n1>n2, ok at n2");
}

TEST(RedirectedClient, GivesUpWhereNobodyLeadsOrTwoPointAtEachOther) {
  ScriptedServer alone({{ReceiveRequest{}, SendBytes{http_answer(503, "no leader")}}});
  const Outcome refused = write_at(alone, "127.0.0.1:1", "");
  EXPECT_EQ(refused.type, EventType::fail);
  EXPECT_EQ(refused.error, not_leader);
  ScriptedServer n1({answers_with(http_answer(503, "the leader is n2"), 3)});
  ScriptedServer n2({answers_with(http_answer(503, "the leader is n1"), 3)});
  EXPECT_EQ(write_at(n1, n2.address(), "").error, not_leader);
  const auto asked = [](const ScriptedServer& node) {
    return std::ranges::count_if(node.received(), [](const std::string& one) { return one.starts_with("PUT"); });
  };
  EXPECT_EQ(asked(n1) + asked(n2), 4) << "the first request, and three redirections";
}

TEST(RedirectedClient, AChangeWithoutAnAnswerIsNotRepeatedElsewhere) {
  ScriptedServer n1({{ReceiveRequest{}, Close{}}});
  EXPECT_EQ(write_at(n1, "127.0.0.1:1", "n2").type, EventType::info);
}

}  // namespace
}  // namespace ordeal::harness
