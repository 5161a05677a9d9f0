#include "harness/cluster/probes/reported_status.h"

#include <gtest/gtest.h>

#include <boost/json/serialize.hpp>

#include "checker/status/status_check.h"

namespace ordeal::harness {
namespace {

std::string translated(const std::optional<StatusReading>& reading, const std::string& body) {
  return boost::json::serialize(parse_status(reading, body).value());
}

TEST(ParseStatus, FindsFieldsTextsAndMetricsWhereTheTargetsFileSaysThatTheyStand) {
  const struct {
    std::map<std::string, StatusField> fields;
    std::string answer, reported;
  } table[] = {
      {{{"role", {.field = "state"}}, {"term", {.field = "/raft/term"}}},
       R"({"state":"Leader","raft":{"term":"7"}})",
       R"({"role":"leader","term":7})"},
      {{{"role", {.matches = "Mode: (\\w+)"}}, {"applied_index", {.matches = "(?m)^raft_applied (\\d+)"}}},
       "Mode: following\nraft_applied 41\n",
       R"({"applied_index":41,"role":"follower"})"},
      {{{"role", {.field = "state"}}, {"term", {.field = "term"}}},
       R"({"state":"StateCandidate"})",
       R"({"role":"candidate"})"},
      {{{"role", {.field = "state"}}}, R"({"state":"Follower of leader n2"})", R"({"role":"follower"})"},
      {{{"role", {.field = "state"}}}, R"({"state":"NOT_LEADER"})", R"({"role":"follower"})"},
      {{{"role", {.field = "state"}}}, R"({"state":"leader with 2 followers"})", R"({"role":"leader"})"},
      {{{"role", {.field = "state"}}}, "no JSON", "{}"},
  };
  for (const auto& row : table) {
    EXPECT_EQ(translated(StatusReading{.fields = row.fields}, row.answer), row.reported) << row.answer;
  }
  EXPECT_EQ(translated(std::nullopt, R"({"role":"leader","more":1})"), R"({"role":"leader","more":1})");
}

TEST(ParseStatus, TakeTheRoleFromWhatALeaderAnswersWhereNoFieldTellsIt) {
  const LeaderProbe leads{
      .question = {}, .field = "leader", .equals_field = "/header/member_id", .term_field = "raftTerm"};
  const StatusReading etcd{.fields = {{"term", {.field = "raftTerm"}}}, .leader = leads};
  EXPECT_EQ(translated(etcd, R"({"header":{"member_id":"9"},"leader":"9","raftTerm":"4"})"),
            R"({"role":"leader","term":4})");
  EXPECT_EQ(translated(etcd, R"({"header":{"member_id":"8"},"leader":"9","raftTerm":"4"})"),
            R"({"role":"follower","term":4})");
}

TEST(ClaimedTerm, IsReadFromWhateverJsonTheTargetAnswers) {
  const LeaderProbe probe{.question = {}, .field = "role", .equals = "leader", .term_field = "term"};
  const LeaderProbe flag{.question = {}, .field = "leads", .equals = "true", .term_field = ""};
  const LeaderProbe same{
      .question = {}, .field = "/leader", .equals_field = "/header/member_id", .term_field = "/header/term"};
  const LeaderProbe theirs{.question = {}, .field = "leader", .equals_field = "/me/id", .term_field = "/r/term"};
  const LeaderProbe said{.question = {}, .matches = R"(Mode: leader\s+Epoch: (\d+))"};
  const LeaderProbe plain{.question = {}, .matches = "Mode: leader"};
  struct Case {
    const LeaderProbe& probe;
    const char* body;
    std::optional<std::uint64_t> term;
  };
  const Case cases[] = {
      {probe, R"({"role":"leader","term":7})", 7},
      {probe, R"({"role":"leader","term":"18446744073709551615"})", 18446744073709551615U},
      {probe, R"({"role":"leader"})", 0},
      {probe, R"({"role":"leader","term":null})", 0},
      {probe, R"({"role":"follower","term":7})", std::nullopt},
      {probe, R"({"role":["leader"],"term":7})", std::nullopt},
      {probe, R"({"term":7})", std::nullopt},
      {probe, R"(["role","leader"])", std::nullopt},
      {probe, R"({"role":"leader")", std::nullopt},
      {probe, "", std::nullopt},
      {probe, "\xff\x00", std::nullopt},
      {flag, R"({"leads":true})", 0},
      {flag, R"({"leads":false})", std::nullopt},
      {theirs, R"({"leader":"18446744073709551615","me":{"id":"18446744073709551615"},"r":{"term":"4"}})", 4},
      {theirs, R"({"leader":"7","me":{"id":"6"},"r":{"term":"4"}})", std::nullopt},
      {theirs, R"({"me":{"id":"6"},"r":{"term":"4"}})", std::nullopt},
      {theirs, R"({"leader":"7","me":7,"r":{"term":"4"}})", std::nullopt},
      {theirs, R"({"leader":"7"})", std::nullopt},
      {same, R"({"header":{"member_id":"9","term":"3"},"leader":"9"})", 3},
      {same, R"({"header":{"member_id":"8","term":"3"},"leader":"9"})", std::nullopt},
      {same, R"({"header":{"term":"3"}})", std::nullopt},
      {same, "[]", std::nullopt},
      {said, "Zxid: 0x5\nMode: leader\nEpoch: 12\n", 12},
      {said, "Mode: follower\nEpoch: 12\n", std::nullopt},
      {plain, "Mode: leader", 0},
      {plain, "Mode: looking", std::nullopt},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.body);
    EXPECT_EQ(claimed_term(c.probe, c.body), c.term);
  }
}

TEST(StatusEvent, KeepsWhatTheCheckNeeds) {
  const char* const status =
      R"({"id":2,"role":"leader","term":7,"leader":2,"commit_index":210,"applied_index":209,"state_hash":"91ab","keys":3})";
  const auto event = status_event("n2", 1, parse_status({}, status).value());
  EXPECT_EQ(event.f, checker::status_observation);
  EXPECT_EQ(event.process, checker::nemesis_process);
  EXPECT_EQ(event.value, checker::Value(checker::Map{{"node", "n2"},
                                                     {"life", 1},
                                                     {"server", 2},
                                                     {"role", "leader"},
                                                     {"term", 7},
                                                     {"commit", 210},
                                                     {"applied", 209},
                                                     {"hash", "91ab"}}));
}

TEST(StatusEvent, LeavesOutWhatIsNotSaidAndWhatIsNoStatus) {
  EXPECT_EQ(status_event("n1", 0, {{"term", "7"}, {"role", 3}, {"state_hash", nullptr}}).value,
            checker::Value(checker::Map{{"node", "n1"}, {"life", 0}}));
  for (const char* body : {"", "[]", "7", "{\"term\":", "leader"}) EXPECT_FALSE(parse_status({}, body)) << body;
}

TEST(StatusEvent, HasTheFieldsOfOptionalInvariantsOnlyIfTheTargetDeclaresThem) {
  const auto recorded = [](const std::string& status) {
    const auto reading =
        parse_target("{name: a, binary: /a, command: [a], client: raftd, endpoint: '${ip}:80', status: " + status + "}",
                     "a.yaml")
            .status_reading;
    const char* const body =
        R"({"commit_index":5,"commit_term":2,"match_index":{"a":4,"b":"5","c":null},"next_index":7})";
    return checker::to_string(status_event("n1", 0, parse_status(reading, body).value(), reading.has_value()).value);
  };
  for (const char* status : {"/s", "{path: /s, commit_index: commit_index, monotonic-commit: false}"}) {
    EXPECT_EQ(recorded(status), R"({"node": "n1", "life": 0, "commit": 5})") << status;
  }
  EXPECT_EQ(recorded("{path: /s, role: r, term: t, commit_index: commit_index, monotonic-commit: true, "
                     "commit_term: commit_term, match_index: /match_index, next_index: next_index}"),
            R"({"node": "n1", "life": 0, "commit": 5, "monotonic_commit": true, "commit_term": 2, )"
            R"("match_index": {"a": 4, "b": 5}})");
}

TEST(StatusFields, AreTheScalarsOfTheAnswer) {
  const auto fields =
      status_fields(*parse_status({}, R"({"term":3,"role":"leader","voter":true,"leader":null,"members":[1]})"));
  const std::map<std::string, Quantity> expected{
      {"term", std::int64_t{3}}, {"role", "leader"}, {"voter", "true"}, {"leader", "null"}};
  EXPECT_EQ(fields, expected);
  EXPECT_EQ(status_fields({{"applied_index", 4}, {"term", 1}}).at("state_hash"), Quantity(4));
}

TEST(MetricSums, AddTheSamplesOfOneName) {
  const auto sums =
      metric_sums("# HELP sent Messages.\nsent{peer=\"2\"} 4\nsent{peer=\"a } b\"} 5.5\nterm 7\nbad\nnan NaN\n");
  const std::map<std::string, std::int64_t> expected{{"sent", 9}, {"term", 7}};
  EXPECT_EQ(sums, expected);
}

}  // namespace
}  // namespace ordeal::harness
