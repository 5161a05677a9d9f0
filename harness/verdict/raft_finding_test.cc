#include "harness/verdict/raft_finding.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <re2/re2.h>
#include <boost/json.hpp>

#include <map>
#include <random>
#include <sstream>

#include "harness/record/directory/run_directory.h"
#include "harness/record/testing/child.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {
namespace {

using ::testing::HasSubstr;

constexpr const char* restart_line = "--- ordeal: starting n at 1.000 s: server\n";

RaftFinding check_outputs(const std::vector<std::string>& outputs, const RaftEventsSpec& spec = {},
                          const nemesis::Nodes& damaged = {}) {
  const TemporaryDirectory run;
  for (std::size_t id = 1; id <= outputs.size(); ++id) {
    const std::filesystem::path node = run.path() / fmt::format("nodes/n{}", id);
    create_directories(node);
    write_file(node / (spec.log + ".log"), fmt::format("--- ordeal: new server with ID {}\n{}", id, outputs[id - 1]));
  }
  return check_raft_events(run.path(), spec, damaged, {});
}

// Expands "vote term=4 for=1; restart; append 5@2" to a log. Entry 5@2 has index 5 and term 2.
std::string as_output(std::string events) {
  const std::pair<const char*, std::string> expansions[] = {
      {R"(\bnew\b)", "start term=0 for=null last=0@0; configuration voters=[1,2,3]"},
      {R"(last=(\d+)@(\d+))", R"(last_index=\1 last_term=\2)"},
      {R"((\d+)@(\d+))", R"(index=\1 term=\2)"},
      {R"( (\w+)=)", R"(,"\1":)"},
      {R"((\w+)(,[^;]*)(; |$))", "{\"raft\":\"\\1\"\\2}\n"},
      {"restart; ", restart_line},
      {"replaced; ", "--- ordeal: new server with ID 9\n"},
      {"dropped; ", "--- ordeal: dropped 99 bytes\n"}};
  for (const auto& [pattern, text] : expansions) RE2::GlobalReplace(&events, pattern, text);
  return events;
}

RaftFinding check_events(const std::string& servers, const nemesis::Nodes& damaged = {}) {
  std::vector<std::string> outputs;
  std::istringstream all(servers);
  for (std::string one; std::getline(all, one, '|');) outputs.push_back(as_output(one));
  return check_outputs(outputs, {}, damaged);
}

TEST(RaftEvents, NameTheBrokenRuleAndPassOnItsCorrectTwins) {
  const struct {
    const char* events;  // of the servers, separated by |
    const char* broken;  // in place of {}
    const char* statement;
    std::vector<const char*> correct;
  } cases[] = {
      {"|vote term=4 for=1{}; vote term=4 for=3|term term=4",
       "; restart",
       "one vote per term: n2 voted for n1 in term 4, restarted, and voted for n3 in term 4",
       {" synced=false; restart", "; replaced"}},
      {"vote term=4 for=1 synced=false; vote {}",
       "term=4 for=2",
       "one vote per term",
       {"term=5 for=2", "term=4 for=\"n1\""}},
      {"vote term=4 for=1 by={}|vote term=4 for=2 by=3|term term=4", "3", "one vote per term: n3", {"1", "7"}},
      {"vote term=4 for=1; restart; start {}",
       "term=4 for=null",
       "persistent state: n1 voted in term 4",
       {"term=4", "term=4 for=1", "term=5 for=null"}},
      {"leader term=2; term term=4{}; restart; start term=3",
       "",
       "persistent state: n1 stored term 4",
       {" synced=false"}},
      {"commit 2@1 leader_term=1|append 1@1; append 2@1{}",
       "; restart; start term=1 last=1@1",
       "persistent state: n2 stored entry 2 of term 1, which n1 committed, and then restarted without it",
       {" synced=false; restart; start term=1 last=1@1", "; append 3@1; restart; start term=1 last=2@1"}},
      {"append 1@1 count=2; append 3@2; commit 3@2 leader_term=2|append 1@1 count=2; {}",
       "term term=3; restart; start term=3 last=0@0",
       "persistent state: n2 stored entry 1 of term 1, which n1 committed, and then restarted without it",
       {"term term=3; restart; start term=3 last=2@1", "append 3@1; term term=3; restart; start term=3 last=2@1"}},
      {"append 1@1 count=2 voters=[1,2]; restart; configuration {}",
       "last=2@1 voters=[1,2,3]",
       "latest configuration: with a log that ended at entry 2 of term 1, n1 used the voters 1, 2, but later the same",
       {"last=2@1 voters=[2,1]", "last=3@1 voters=[1,2,3]", "last=2@2 voters=[1,2,3]", "last=2@1 voters=[]"}},
      {"append 5@1 voters=[1,2]|append 5@1 voters=[1,2]{}", " old_voters=[1]", "latest configuration", {""}},
      {"commit 1@1 leader_term=1|append 1@1 voters=[1,2,3]; {}",
       "leader term=2; append 2@2; append 3@2 voters=[1,2]",
       "one change at a time: n2, the leader of term 2, changed the voters to 1, 2 before it had committed an entry",
       {"leader term=2; append 2@2; commit 2@2 leader_term=2; append 3@2 voters=[1,2]", "append 2@2 voters=[1,2]",
        "append 2@1; leader term=2; append 3@2 voters=[1,2]",
        "leader term=2; append 2@2 voters=[1,2] old_voters=[1,2,3]"}},
      {"leader term=1; append 1@1 voters=[1,2,3]; append 2@1 voters=[1,2] old_voters=[1,2,3]; {}append 3@1 "
       "voters=[1,2]",
       "commit 1@1 leader_term=1; ",
       "one change at a time: n1, the leader of term 1, changed the voters to 1, 2 before it had committed its "
       "previous",
       {"commit 2@1 leader_term=1; ", "commit 1@1 leader_term=1; dropped; ", ""}},
      {"leader term=2|leader term={}", "2", "election safety: n1 and n2 both", {"3"}},
      {"new; leader term=2|new; vote term=2 for=2|new; {}append 1@3",
       "",
       "election safety: n1 became the leader of term 2, although n2 and n3",
       {"vote term=2 for=1; ", "restart; ", "dropped; ", "restart; start term=2 for=1 last=0@0; "}},
      {"append 1@1 count=2; leader term=2; append {}", "2@2", "leader append-only: n1", {"3@2", "2@3"}},
      {"snapshot 9@3; leader term=4; append {}", "5@4", "leader append-only", {"10@4", "5@3"}},
      {"commit 5@2 leader_term=2|leader {}",
       "term=3 last=6@1",
       "leader completeness",
       {"term=3 last=5@2", "term=1 last=4@1"}},
      {"commit 5@2 leader_term=2|append 1@2 count=5; append {}", "5@3", "leader completeness", {"6@3"}},
      {"append 1@1; append 2@3|append 1@2; {}append 2@3",
       "",
       "log matching",
       {"append 1@1; ", "restart; ", "snapshot 1@1; "}},
      {"append 1@1 hash=7|append {}", "1@1 hash=8", "log matching", {"1@1 hash=\"7\"", "1@2 hash=8"}},
      {"snapshot 4@3; append {}", "5@2", "log matching: n1 stored entry 5 of term 2 after an entry of term 3", {"5@3"}},
      {"append 1@1 count=3; append 4@2|append {}", "3@2", "log matching", {"5@2"}},
      {"commit 2@2{}",
       " leader_term=4",
       "commit rule: n1, the leader of term 4, committed entry 2 of term 2",
       {"", " leader_term=2"}},
      {"new; append 1@1; commit 1@1 leader_term=1|new; snapshot 3@2; append 4@2|new; {}snapshot 3@2; append 4@2",
       "",
       "commit rule: n1 committed entry 1 in term 1, although n2 and n3",
       {"append 1@1; ", "restart; ", "restart; start term=2 for=null last=0@0; "}},
      {"configuration voters=[1]{}; append 1@1; commit 1@1 leader_term=1|new; snapshot 3@2; append 4@2",
       " old_voters=[1,2]",
       "commit rule",
       {"", " old_voters=[1,2,3]", "; configuration voters=[1,2]"}},
      {"apply index=3 hash=1|apply {}",
       "index=3 hash=2",
       "state machine safety: n1 and n2 applied entry 3",
       {"index=3 hash=1", "index=4 hash=2"}},
      {"commit 5@1|snapshot {}", "4@2", "state machine safety", {"4@1", "6@2"}},
      {"append 1@1 count=3; apply 2@1; truncate index={}", "2", "truncation rule", {"3"}},
      {"append 1@1 count=3; apply index={}; truncate index=2", "3", "truncation rule", {"1"}},
      {"append 1@1 count=3; apply 2@1; snapshot 9@1{}; truncate index=3",
       "; append 10@1; apply 10@1",
       "truncation rule: n1 stored entry 10",
       {"", "; append 10@1", "; restart; start term=1 last=9@1"}},
      {"append 1@1 count=9; apply 9@1; snapshot {}; truncate index=3", "8@1", "truncation rule", {"9@1", "12@2"}},
      {"new; leader term=2|new; vote term=3 for=2|new; vote {}",
       "term=3 for=2",
       "election safety",
       {"term=1 for=1", "term=3 for=2 synced=false; restart; "}},
      {"append 1@1 hash=7 synced=false; {}restart; |append 1@1 hash=8 synced=false",
       "commit 1@1; ",
       "log matching",
       {""}},
      {"append 1@1 count=9; commit {}; restart; start term=1 last=9@1; snapshot 5@1; restart; start term=1 last=5@1",
       "9@1",
       "persistent state",
       {"5@1"}},
      {"leader term=5; commit 1@5 leader_term=5; restart; start term={}", "0", "persistent state", {"5"}},
      {"{}start term=2 for=0; vote term=2 for=1", "configuration voters=[0,1]; ", "one vote per term", {""}},
      {"vote term=2 for=1; restart; start term={} for=0", "2", "one vote per term", {"3"}},
      {"vote term=3 for=11 id=12; start term=0 id={}", "12", "persistent state", {"14"}},
      {"vote term=2 for={}; restart; start term=2 for=null", "1", "persistent state", {"0"}},
      {"vote term=2 for=1 id=1; vote term=2 for=2 id={}", "\"n1\"", "one vote per term", {"2"}},
      {"append 1@1 hash=7 synced=false; {}|append 1@1 hash=8", "dropped; ", "log matching", {"dropped; restart; "}},
      {"commit {}|append 1@2; truncate index=1", "1@2 leader_term=2", "truncation rule", {"2@4 leader_term=4", "1@2"}},
  };
  for (const auto& one : cases) {
    SCOPED_TRACE(one.events);
    const auto with = [&](const char* part) {
      return check_events(fmt::format(fmt::runtime(one.events), part)).finding;
    };
    EXPECT_EQ(with(one.broken).verdict, checker::Verdict::invalid);
    EXPECT_THAT(with(one.broken).summary, ::testing::StartsWith(one.statement));
    for (const char* part : one.correct)
      EXPECT_EQ(with(part).verdict, checker::Verdict::valid) << part << with(part).summary;
  }
}

TEST(RaftEvents, LeadWithTheEarliestTermAndShowTheLogs) {
  const RaftFinding found = check_events("append 1@1 count=2; apply 2@1; append 2@2; leader term=5|leader term=5");
  ASSERT_TRUE(found.broken_rule);
  EXPECT_EQ(found.broken_rule->rule, "truncation rule");
  EXPECT_THAT(found.finding.details.back(), HasSubstr("also election safety"));
  EXPECT_THAT(found.broken_rule->logs.front().terms, ::testing::ElementsAre(1, 1));
  EXPECT_THAT(found.broken_rule->logs.back().terms, ::testing::ElementsAre(1, 2));
}

TEST(RaftEvents, MayBeForgottenByANodeWithCorruptedFiles) {
  EXPECT_FALSE(check_events("vote term=4 for=1; restart; start term=3", {"n1"}).broken_rule);
}

TEST(RaftEvents, ThatAreMalformedOrAbsentGiveNoVerdict) {
  const std::pair<std::string, const char*> cases[] = {
      {as_output("vote term=4"), "vote needs `for`"},
      {as_output("append 0@1"), "`index` must be an integer of at least 1, not 0"},
      {as_output("term term=1.5"), "`term` must be"},
      {as_output("elected term=1"), "unknown event elected"},
      {"{\"raft\":\"term\",\nmore\n", "invalid JSON"}};
  for (const auto& [output, message] : cases) {
    const checker::Finding finding = check_outputs({output}).finding;
    EXPECT_EQ(finding.verdict, checker::Verdict::unknown);
    EXPECT_THAT(finding.summary, HasSubstr(std::string("nodes/n1/stdout.log:2: malformed Raft event: ") + message));
  }
  EXPECT_EQ(check_outputs({"hello\n"}).finding.verdict, checker::Verdict::not_exercised);
}

TEST(RaftEvents, ComeFromTheLogOfEtcdUnlessACrashMayHaveCutTheLine) {
  const RaftEventsSpec spec = load_target("etcd-events", ORDEAL_CONFIGS).raft_events.value();
  const std::string elected = "INFO: a1 became leader at term 2\n";
  EXPECT_TRUE(check_outputs({elected + "more\n", elected + "more\n"}, spec).broken_rule);
  EXPECT_FALSE(check_outputs({elected + "more\n", elected + restart_line}, spec).broken_rule);
}

TEST(RaftEvents, NeedPatternsWithTheirFields) {
  for (const auto& [group, message] :
       {std::pair("for", "needs the group (?P<term>"), std::pair("trem", "did you mean")}) {
    const std::string yaml = fmt::format("{}raft-events: {{lines: [{{event: vote, matches: '(?P<{}>.)'}}]}}",
                                         read_file(ORDEAL_CONFIGS "/targets/raftd.yaml"), group);
    EXPECT_THAT([&] { parse_target(yaml, "mine.yaml"); }, ::testing::ThrowsMessage<ConfigError>(HasSubstr(message)));
  }
}

// With an even seed, every other process loses the end of its output, from a random byte on.
std::vector<std::string> simulated_outputs(unsigned seed) {
  const TemporaryDirectory directory;
  Child({RAFTD_SIM, "--events", "--seed", std::to_string(seed)}, directory.path() / "events").wait();
  std::map<std::size_t, std::vector<std::string>> processes;
  std::istringstream lines(read_file(directory.path() / "events"));
  std::size_t id = 0;
  for (std::string line; std::getline(lines >> id >> std::ws, line) && line.starts_with("{");) {
    if (line.starts_with(R"({"raft":"start")")) processes[id].emplace_back();
    processes[id].back() += line + "\n";
  }
  std::mt19937 random(seed);
  std::vector<std::string> outputs;
  for (const auto& [server, texts] : processes) {
    outputs.resize(server);
    for (const std::string& text : texts) {
      const bool is_cut = seed % 2 == 0 && random() % 2 == 0;
      outputs.back() += restart_line + (is_cut ? text.substr(0, random() % text.size()) + "\n" : text);
    }
  }
  return outputs;
}

TEST(RaftEvents, OfRaftdsSimulationBreakNoRuleEvenIfCrashesCutThemShort) {
  const char* seeds = std::getenv("ORDEAL_RAFT_SEEDS");
  for (unsigned seed = 1; seed <= (seeds != nullptr ? std::stoul(seeds) : 60); ++seed) {
    const checker::Finding finding = check_outputs(simulated_outputs(seed)).finding;
    EXPECT_LE(finding.verdict, seed % 2 == 0 ? checker::Verdict::not_exercised : checker::Verdict::valid)
        << "seed " << seed << ": " << finding.summary << ::testing::PrintToString(finding.details);
  }
}

TEST(RaftFinding, EachGroupHasItsOwnLeaders) {
  const auto leader_of = [](int group) {
    return fmt::format(R"({{"raft":"leader","term":2,"group":{}}})", group) + "\n";
  };
  EXPECT_EQ(check_outputs({leader_of(1), leader_of(2)}).finding.verdict, checker::Verdict::valid);
  EXPECT_THAT(check_outputs({leader_of(1) + leader_of(2), leader_of(2)}).finding.summary, HasSubstr("in group 2, "));
}

TEST(RaftEvents, AreFoundAmongOtherTextWithTheirKeysInAnyOrder) {
  const std::string leader = as_output("leader term=2");
  for (const std::string line :
       {R"({"at":{"ms":1},"term":2,"raft" : "leader"})", R"(INFO {"term":2,"raft":"leader"} done)"})
    EXPECT_TRUE(check_outputs({leader, line + "\n"}).broken_rule) << line;
  for (const std::string line : {R"(INFO loaded {"raft":{"heartbeat":50}})",
                                 R"({"level":"info","raft":"follower","term":2})", R"({"logger":"raft","term":2})"})
    EXPECT_EQ(check_outputs({line + "\n" + leader}).finding.verdict, checker::Verdict::valid) << line;
}

TEST(RaftEvents, StopAtALimitAndKeepWhatTheyHaveProven) {
  for (const auto& [second, verdict] :
       {std::pair(1, checker::Verdict::unknown), std::pair(2, checker::Verdict::invalid)}) {
    const TemporaryDirectory run;
    std::string log = as_output(fmt::format("replaced; vote term=1 for=1; vote term=1 for={}", second));
    log.append(2000, '\n');
    create_directories(run.path() / "nodes/n1");
    write_file(run.path() / "nodes/n1/stdout.log", log);
    EXPECT_EQ(check_raft_events(run.path(), {}, {}, {}, {}, {.memory_limit = 1, .memory_in_use = [] { return 2U; }})
                  .finding.verdict,
              verdict);
  }
}

using ReportedEvent = std::pair<std::size_t, boost::json::object>;  // with its server

// The reference compares every pair of events.
bool has_conflicting_events(const std::vector<ReportedEvent>& events) {
  for (auto one = events.begin(); one != events.end(); ++one) {
    for (auto other = events.begin(); other != one; ++other) {
      const boost::json::object &later = one->second, &earlier = other->second;
      const auto are = [&](const char* first, const char* second) {
        return earlier.at("raft") == first && later.at("raft") == second;
      };
      const auto agree_in = [&](const char* field) { return earlier.at(field) == later.at(field); };
      const bool is_one_server = one->first == other->first;
      if (are("leader", "leader") && !is_one_server && agree_in("term")) return true;
      if (are("vote", "vote") && is_one_server && agree_in("term") && !agree_in("for")) return true;
      if (are("commit", "commit") && agree_in("index") && !agree_in("term")) return true;
      if (are("vote", "start") && is_one_server && later.at("term").as_int64() < earlier.at("term").as_int64())
        return true;
    }
  }
  return false;
}

void plant_conflict(std::vector<ReportedEvent>& events, std::mt19937& random) {
  const char* kind = std::array{"leader", "vote", "commit"}[random() % 3];
  std::vector<std::ptrdiff_t> places;
  for (auto event = events.begin(); event != events.end(); ++event) {
    if (event->second.at("raft") == kind) places.push_back(event - events.begin());
  }
  if (places.empty()) return;
  const auto place = events.begin() + places[random() % places.size()];
  auto [server, copy] = *place;
  if (copy.at("raft") == "leader") server = server == 0 ? 1 : 0;
  if (copy.at("raft") == "commit") copy["term"].as_int64() += 1;
  if (copy.at("raft") == "vote") copy["for"] = 99;
  if (copy.at("raft") == "vote" && random() % 2 == 0) copy = {{"raft", "start"}, {"term", copy["term"].as_int64() - 1}};
  events.insert(place + 1, {server, copy});
}

TEST(RaftEvents, AgreeWithTheReferenceOnAPlantedViolationHoweverTheyArePrinted) {
  const char* seeds = std::getenv("ORDEAL_RAFT_SEEDS");
  int violations = 0;
  for (unsigned seed = 1; seed <= (seeds != nullptr ? std::stoul(seeds) : 30); ++seed) {
    std::mt19937 random(seed);
    std::vector<std::string> outputs = simulated_outputs(2 * seed + 1);
    std::vector<ReportedEvent> events;
    for (std::size_t server = 0; server < outputs.size(); ++server) {
      std::istringstream lines(std::exchange(outputs[server], ""));
      std::string line;
      for (int count = 0; count < 200 && std::getline(lines, line); ++count) {
        if (line.starts_with('{')) events.emplace_back(server, boost::json::parse(line).as_object());
      }
    }
    if (seed % 3 > 0) plant_conflict(events, random);
    outputs.emplace_back();  // for a second leader in a cluster of one
    for (const auto& [server, event] : events) {
      std::vector<std::string> fields;
      for (const auto& field : event)
        fields.push_back(fmt::format(R"("{}": {})", field.key_c_str(), serialize(field.value())));
      std::ranges::shuffle(fields, random);
      if (seed % 2 == 0 && random() % 100 == 0) outputs[server] += "{\"raft\":\"teINFO\n";
      outputs[server] += fmt::format("{}{{{}}}\n", random() % 2 == 0 ? "INFO " : "", fmt::join(fields, ", "));
    }
    const RaftFinding found = check_outputs(outputs);
    EXPECT_EQ(found.broken_rule.has_value(), has_conflicting_events(events))
        << "seed " << seed << ": " << found.finding.summary;
    violations += found.broken_rule ? 1 : 0;
  }
  EXPECT_GT(violations, 0);
}

}  // namespace
}  // namespace ordeal::harness
