#include "harness/cluster/reported_status.h"

#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

TEST(InUsualWords, FindsFieldsTextsAndMetricsWhereTheTargetsFileSaysThatTheyStand) {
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
    EXPECT_EQ(in_usual_words(StatusReading{.fields = row.fields}, row.answer), row.reported) << row.answer;
  }
  EXPECT_EQ(in_usual_words(std::nullopt, R"({"role":"leader","more":1})"), R"({"role":"leader","more":1})");
}

TEST(InUsualWords, TakeTheRoleFromWhatALeaderAnswersWhereNoFieldTellsIt) {
  const LeaderProbe leads{
      .question = {}, .field = "leader", .equals_field = "/header/member_id", .term_field = "raftTerm"};
  const StatusReading etcd{.fields = {{"term", {.field = "raftTerm"}}}, .leader = leads};
  EXPECT_EQ(in_usual_words(etcd, R"({"header":{"member_id":"9"},"leader":"9","raftTerm":"4"})"),
            R"({"role":"leader","term":4})");
  EXPECT_EQ(in_usual_words(etcd, R"({"header":{"member_id":"8"},"leader":"9","raftTerm":"4"})"),
            R"({"role":"follower","term":4})");
}

}  // namespace
}  // namespace ordeal::harness
