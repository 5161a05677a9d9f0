#include "harness/campaign/sweep/attempts.h"

#include <gmock/gmock.h>

#include <fstream>
#include <set>

#include "harness/campaign/sweep/confirmations.h"
#include "harness/campaign/sweep/sweep_report.h"
#include "harness/record/directory/test.h"
#include "nemesis/inject/process/thread_points.h"
#include "nemesis/inject/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

SurveyedAttempts attempts_on_raftd(nemesis::EventKind kind, const std::vector<nemesis::Point>& points) {
  return attempts_after({0, {generate::survey_of(kind)}}, points,
                        {.name = "", .script = {}, .voters = {"L", "F", "G"}, .subject = "G"},
                        load_target("raftd", ORDEAL_CONFIGS));
}

TEST(SweepAttempts, FoldAnIdleLoopButNoFileOperation) {
  const std::vector<nemesis::Point> loop(10, {"L", "write log"});
  EXPECT_EQ(attempts_on_raftd(nemesis::EventKind::thread, loop).folded, 6U);
  std::set<std::string> kills;
  for (const SweepAttempt& attempt : attempts_on_raftd(nemesis::EventKind::file_operation, loop).attempts) {
    if (attempt.disturbances.back().kind == generate::Disturbance::Kind::kill) kills.insert(attempt.key());
  }
  EXPECT_EQ(kills.size(), loop.size());
}

TEST(SweepAttempts, CountAFileOperationFromTheLastNewOneOfItsNode) {
  const nemesis::Point log{"L", "log"}, snapshot{"L", "snapshot"};
  using Row = std::tuple<std::int64_t, std::string, std::size_t>;  // count, landmark, round
  std::vector<Row> rows;
  const std::vector<nemesis::Point> points{log, log, log, snapshot, {"F", "vote"}, log, log};
  for (const SweepAttempt& attempt : attempts_on_raftd(nemesis::EventKind::file_operation, points).attempts) {
    const auto& [kind, point, landmark] = attempt.disturbances.back();
    if (kind == generate::Disturbance::Kind::kill && point.text == "log")
      rows.emplace_back(point.count, landmark ? landmark->text : "", attempt.round);
  }
  EXPECT_EQ(rows, (std::vector<Row>{{1, "", 1}, {1, "log", 1}, {2, "log", 2}, {1, "snapshot", 1}, {2, "snapshot", 1}}));
}

TEST(SweepAttempts, PostponeACrashThatLeavesTheSameFilesAsOneAtASync) {
  std::vector<std::string> postponed;
  const std::vector<nemesis::Point> points{{"L", "write a"}, {"L", "sync a"}, {"L", "rename b"}};
  for (const SweepAttempt& attempt : attempts_on_raftd(nemesis::EventKind::file_operation, points).attempts) {
    const generate::Disturbance& last = attempt.disturbances.back();
    if (attempt.round > 1) postponed.push_back(std::string(name_of(last.kind)) + ": " + last.point.text);
  }
  EXPECT_THAT(postponed, ::testing::ElementsAre("power failure: write a", "kill: rename b", "power failure: rename b"));
}

TEST(Confirmations, TryOneCandidateOfEachSymptomUntilOneFailsOrThreeDoNot) {
  const std::vector<nemesis::Point> points{{"L", "a"}, {"L", "b"}, {"L", "c"}, {"L", "d"}, {"L", "e"}, {"L", "f"}};
  const std::vector<SweepAttempt> attempts = attempts_on_raftd(nemesis::EventKind::file_operation, points).attempts;
  ImageResults images;
  for (const SweepAttempt& attempt : attempts) {
    const generate::Disturbance& crash = attempt.disturbances.back();
    if (crash.kind == generate::Disturbance::Kind::restart && crash.point.text != "f")
      images.candidates.push_back({to_string(crash), crash.point.text == "e" ? "logs an alarm" : "exits"});
  }
  using enum RunStatus;
  const std::pair<std::map<std::string, RunStatus>, std::string> cases[] = {
      {{}, "ae"},
      {{{"a", passed}}, "abe"},
      {{{"a", passed}, {"b", failed}}, "abe"},
      {{{"a", passed}, {"b", inconclusive}, {"c", passed}, {"e", passed}}, "abce"}};
  for (const auto& [ended, expected] : cases) {
    std::map<std::string, SweepResult> results;
    for (const auto& [point, status] : ended) results[point].status = static_cast<int>(status);
    const auto result_of = [&](const SweepAttempt& attempt) {
      const auto found = results.find(attempt.disturbances.back().point.text);
      return found == results.end() ? nullptr : &found->second;
    };
    std::string chosen;
    for (const SweepAttempt& attempt : confirmations(candidates_among(attempts, images), result_of))
      chosen += attempt.disturbances.back().point.text;
    EXPECT_EQ(chosen, expected);
  }
}

TEST(SweepAttempts, BeginWithTheNodeWhoseStateWasPrepared) {
  auto attempts = attempts_on_raftd(nemesis::EventKind::thread, {{"L", "a"}, {"G", "a"}, {"F", "a"}}).attempts;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    sort_by_novelty(attempts, seed);
    EXPECT_EQ(attempts.front().disturbances.back().node(), "G");
  }
}

TEST(SweepAttempts, DisturbAMessageOfEachScriptBeforeASecondOfAny) {
  constexpr auto message = nemesis::EventKind::message;
  auto attempts = attempts_on_raftd(message, {{"G", "1 bytes", "L"}, {"G", "2 bytes", "L"}}).attempts;
  for (const SweepAttempt& other : attempts_on_raftd(message, {{"F", "1 bytes", "L"}}).attempts)
    attempts.emplace_back(other).script = 1;
  sort_by_novelty(attempts, 1);
  std::vector<std::size_t> scripts;
  for (const SweepAttempt& attempt : attempts) {
    if (attempt.disturbances.back().kind == generate::Disturbance::Kind::request) scripts.push_back(attempt.script);
  }
  EXPECT_THAT(scripts, ::testing::ElementsAre(0, 1, 0));
}

// A campaign sorts again after each survey, when it has tried only ten more attempts.
TEST(SweepAttempts, GiveEachKindItsTurnsHoweverOftenTheyAreSorted) {
  std::vector<SweepAttempt> attempts;
  for (const auto kind : {nemesis::EventKind::file_operation, nemesis::EventKind::message}) {
    std::vector<nemesis::Point> points;
    for (char name = 'a'; name <= 'z'; ++name) points.push_back({"F", std::string("sync ") + name, "L"});
    for (const SweepAttempt& attempt : attempts_on_raftd(kind, points).attempts) attempts.push_back(attempt);
  }
  const auto is_kill = [](const SweepAttempt& one) {
    return one.disturbances.back().kind == generate::Disturbance::Kind::kill;
  };
  sort_by_novelty(attempts, 0);
  const auto expected = std::count_if(attempts.begin(), attempts.begin() + 120, is_kill);
  ASSERT_GE(expected, 12);
  for (std::uint64_t seed = 0; seed < 12; ++seed) {
    sort_by_novelty(attempts, seed);
    int left = 10;
    for (SweepAttempt& one : attempts) one.was_tried |= !one.was_tried && left-- > 0;
  }
  const auto kills = std::ranges::count_if(attempts, [&](const auto& one) { return one.was_tried && is_kill(one); });
  EXPECT_LE(std::abs(kills - expected), 6);  // one turn
}

TEST(ThreadPoints, NameALogLineByTheWordsThatAreTheSameInEveryRun) {
  for (const auto& [line, name] : {std::pair{"12:00:01 n2 won term 7\nnext line", "prints won term"},
                                   {R"({"id":"69d88a3f","msg":"voted"})", "prints id msg voted"},
                                   {"a b c d e f g h i j k", "prints a b c d e f g h i j"},
                                   {"\xff\x1b[31m", "prints"}})
    EXPECT_EQ(nemesis::name_of_output(line), name);
}

TEST(SweepAttempts, TryEachClassBeforeASecondPointOfAny) {
  const auto surveyed = attempts_on_raftd(nemesis::EventKind::thread, {{"L", "a"}, {"L", "a"}, {"L", "a"}, {"L", "b"}});
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    std::vector<SweepAttempt> attempts = surveyed.attempts;
    sort_by_novelty(attempts, seed);
    ASSERT_EQ(attempts.size(), 4U);
    EXPECT_EQ(attempts.back().key(), "0; stall at thread 3 \"a\" at L");
  }
}

TEST(SweepAttempts, AreScenariosThatTheirTargetSupports) {
  for (const char* name : {"raftd", "etcd", "consul"}) {
    const harness::Test subject{.target = load_target_file(name, ORDEAL_CONFIGS)};
    const Target& target = subject.target.target;
    const std::vector<generate::SweptScript> scripts = generate::short_scripts(1, target);
    EXPECT_GE(scripts.size(), 10U);
    for (const generate::SweptScript& swept : scripts) {
      const nemesis::Event sync{nemesis::EventKind::file_operation, 1, nemesis::Place::named, swept.voters[0],
                                "sync #"},
          message{nemesis::EventKind::message, 2, nemesis::Place::named, swept.voters[1], "9 bytes", swept.voters[2]};
      for (const nemesis::Event& point : {sync, message}) {
        for (const generate::Disturbance& one : generate::disturbances_at(point, swept.voters, target))
          EXPECT_EQ(with_script(subject, disturbed(swept, {one}, target)).unsupported, "") << name << swept.name;
      }
    }
  }
}

TEST(SweepReports, ClaimCompletenessOnlyIfEverySurveyAndAttemptHasPassed) {
  const SweepAttempt survey{0, {generate::survey_of(nemesis::EventKind::thread)}},
      attempt{0, {{generate::Disturbance::Kind::stall, {}}}};
  const SweepResult good{.status = static_cast<int>(RunStatus::passed)},
      bad{.status = static_cast<int>(RunStatus::failed), .reason = "<b>lost"},
      open{.status = static_cast<int>(RunStatus::inconclusive)};
  using Case = std::tuple<const SweepResult*, const SweepResult*, ExitCode>;
  for (const auto& [surveyed, last, code] :
       {Case{&good, &good, ExitCode::valid}, Case{&good, nullptr, ExitCode::valid}, Case{&good, &open, ExitCode::valid},
        Case{&good, &bad, ExitCode::violated}, Case{&bad, &good, ExitCode::violated},
        Case{&open, &good, ExitCode::inconclusive}, Case{nullptr, &good, ExitCode::inconclusive}}) {
    SweepReport report{.activities = {{"election"}}};
    report.count(survey, surveyed);
    for (const SweepResult* result : {&good, &good, last}) report.count(attempt, result);
    EXPECT_EQ(report.exit_code(), code);
    EXPECT_EQ(report.headline().starts_with("All 3 "), surveyed == &good && last == &good) << report.headline();
    EXPECT_EQ(report.html().find("&lt;b&gt;lost") != std::string::npos, code == ExitCode::violated);
  }
}

SweepJournal open_journal(const std::filesystem::path& file, bool resumes) {
  return {file, resumes, BuildIdentity(harness::Test{.build = "/bin/sh"})};
}

TEST(SweepJournals, RepeatOneAttemptOfEachFailureThatHasNoRunDirectory) {
  const nemesis::TemporaryDirectory directory;
  const std::filesystem::path file = directory.path() / "1.jsonl";
  create_directory(directory.path() / "kept");
  constexpr int failed = static_cast<int>(RunStatus::failed);
  for (const SweepResult& result : std::vector<SweepResult>{{"a", failed, "", "lost", "deleted"},
                                                            {"b", failed, "", "lost"},
                                                            {"c", failed, "", "stale"},
                                                            {"d", failed, "", "stale", "kept"},
                                                            {"e"}})
    open_journal(file, /*resumes=*/true).add(result, RunDirectory(directory.path()));
  const SweepJournal journal = open_journal(file, /*resumes=*/true);
  for (const std::string key : {"a", "b", "c", "d", "e"}) EXPECT_EQ(journal.must_repeat(key), key == "a") << key;
}

TEST(SweepJournals, ResumeAllShardsAndSurviveATornLine) {
  const nemesis::TemporaryDirectory directory;
  const std::filesystem::path own = directory.path() / "1.jsonl";
  constexpr int passed = static_cast<int>(RunStatus::passed);
  open_journal(directory.path() / "2.jsonl", /*resumes=*/false)
      .add({"of another shard", passed}, RunDirectory(directory.path()));
  open_journal(own, /*resumes=*/false).add({"before", passed}, RunDirectory(directory.path()));
  std::ofstream(own, std::ios::app) << R"({"key":"torn)";
  open_journal(own, /*resumes=*/true).add({"after", passed}, RunDirectory(directory.path()));
  for (const char* key : {"of another shard", "before", "after"})
    EXPECT_NE(open_journal(own, /*resumes=*/true).find(key), nullptr) << key;
  const SweepJournal fresh = open_journal(own, /*resumes=*/false);
  EXPECT_EQ(fresh.find("before"), nullptr);
  EXPECT_THROW(open_journal(own, /*resumes=*/true), std::runtime_error);
}

TEST(SweepReport, SaysIfNothingWasListed) {
  EXPECT_EQ(SweepReport().headline(),
            "No fault was tried, because no injection point, such as a disk write or a message, was found yet.");
}

TEST(SweepReport, SaysIfAScenarioFailedWithoutADisturbance) {
  SweepReport report;
  report.failures["linearizable/stale/links"] = {};  // known only from the journal of an earlier sweep
  EXPECT_TRUE(report.headline().starts_with("FAILED. 0 of 0 disturbances"));
  report.failures.begin()->second.first.disturbances.emplace_back();  // the stall of a survey
  EXPECT_EQ(report.headline(), "FAILED. A scenario failed before any disturbance was tried.");
}

}  // namespace
}  // namespace ordeal::harness
