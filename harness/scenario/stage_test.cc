#include "harness/scenario/stage.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <variant>

#include "harness/clients/base64.h"
#include "nemesis/plan/links.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using Kind = Stage::Kind;

Condition condition(const std::string& text) {
  return std::get<Condition>(parse_condition(text));
}

Target target(const std::string& more) {
  return parse_target(
      "name: x\nbinary: x\ncommand: [x]\nready: {http: 'http://${ip}:1/'}\nclient: etcd-v3\nendpoint: ${ip}:1\n" + more,
      "x.yaml");
}

const std::string says_who_leads = "leader: {http: 'http://${ip}:1/', field: role, equals: leader, term: term}\n";

TEST(Stage, StandsForWhatATargetWithoutAStatusDoesNotTell) {
  const Target mute = target(says_who_leads);
  const struct {
    std::string condition;
    std::optional<Stage> stage;
  } table[] = {
      {"F.last_log_index > base", Stage{.kind = Kind::written, .nodes = {"F"}, .since = "base"}},
      {"F.commit_index == L.commit_index", Stage{.kind = Kind::level, .nodes = {"F", "L"}}},
      {"F.applied_index > base", Stage{.kind = Kind::level, .nodes = {"F"}}},
      {"L.keys == 2", Stage{.kind = Kind::level, .nodes = {"L"}}},
      {"M.commit_index > L.last_log_index", Stage{.kind = Kind::settled, .nodes = {"L", "M"}}},
      {"F.term > 3", std::nullopt},               // nothing outside shows it
      {"F.metrics.elections > 3", std::nullopt},  // the same
      {"L.role == \"follower\"", std::nullopt},   // its answer to the question who leads tells it
      {"now > begun + 300", std::nullopt},
  };
  for (const auto& row : table) EXPECT_EQ(stage_for(condition(row.condition), mute), row.stage) << row.condition;
}

TEST(Stage, StandsForNothingThatTheStatusTells) {
  const Target reported = target(says_who_leads + "status: {path: /status, commit_index: committed}\n");
  EXPECT_EQ(stage_for(condition("F.commit_index == L.commit_index"), reported), std::nullopt);
  EXPECT_TRUE(stage_for(condition("F.last_log_index > base"), reported).has_value());
}

TEST(Stage, APacketWithAnEntryIsKnownByTheMarkedKey) {
  const std::string key = std::string(marked_keys) + "x";
  EXPECT_TRUE(has_marked_key("\x08\x01" + key + "\x12"));
  EXPECT_TRUE(has_marked_key(R"({"key":")" + to_base64(key) + R"("})"));
  EXPECT_FALSE(has_marked_key("heartbeat"));
}

// Times are milliseconds since the stage is awaited; nothing: that was never seen.
struct Seen {
  std::string from, to;
  std::optional<int> data, entry;
};
Observation judge(Kind kind, const std::vector<Seen>& seen, int now) {
  const WireTime zero = WireTime() + 1h;
  Traffic traffic;
  for (const Seen& one : seen) {
    LinkSeen& link = traffic[{one.from, one.to}];
    if (one.data) link.data = zero + std::chrono::milliseconds(*one.data);
    if (one.entry) link.entry = zero + std::chrono::milliseconds(*one.entry);
  }
  return decide({.kind = kind, .nodes = {"n2"}, .since = zero}, traffic, zero + std::chrono::milliseconds(now));
}

TEST(Stage, HasComeWhenTheWireShowsIt) {
  const std::string clients(nemesis::clients_name);
  const struct {
    std::string what;
    Kind kind;
    std::vector<Seen> seen;
    int now;
    bool come;
  } table[] = {
      {"nothing was sent", Kind::written, {}, 900, false},
      {"the entry came before", Kind::written, {{"n1", "n2", -5, -5}}, 900, false},
      {"only a heartbeat came", Kind::written, {{"n1", "n2", 5, -5}, {"n2", "n1", 6, {}}}, 900, false},
      {"it came and was answered", Kind::written, {{"n1", "n2", 5, 5}, {"n2", "n1", 6, {}}}, 7, true},
      {"it came just now", Kind::written, {{"n1", "n2", 5, 5}, {"n2", "n1", 4, {}}}, 7, false},
      {"a leader that is alone has it of a client", Kind::written, {{clients, "n2", 5, 5}}, 300, true},
      {"entries still come", Kind::level, {{"n1", "n2", 800, 800}, {"n2", "n1", 801, {}}}, 900, false},
      {"all is quiet", Kind::level, {{"n1", "n2", 800, 100}, {"n2", "n1", 801, {}}}, 900, true},
      {"nobody talks to it", Kind::level, {{"n1", "n2", -5, -5}}, 900, false},
      {"only clients talk to it", Kind::level, {{clients, "n2", 800, {}}, {"n2", clients, 801, {}}}, 900, false},
      {"no more comes to one that is alone", Kind::settled, {{clients, "n2", 5, 5}}, 900, true},
      {"too early to tell", Kind::settled, {}, 100, false},
  };
  for (const auto& row : table) {
    const Observation judged = judge(row.kind, row.seen, row.now);
    EXPECT_EQ(judged.holds, std::optional(row.come)) << row.what;
    EXPECT_THAT(judged.seen, HasSubstr(row.come ? "from network traffic" : "n2")) << row.what;
  }
}

}  // namespace
}  // namespace ordeal::harness
