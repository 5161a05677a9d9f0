#include "harness/study/bisect/git_bisect.h"

#include <gtest/gtest.h>

#include <set>

#include "harness/record/testing/temporary_directory.h"
#include "harness/spec/schema/config_error.h"
#include "harness/study/bisect/confidence.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

class SixteenCommits : public testing::Test {
 protected:
  void SetUp() override {
    if (shell("command -v git").empty()) GTEST_SKIP() << "git is not installed";
    shell(
        "git init -q; for n in $(seq 0 16); do git -c user.name=t -c user.email=t@t commit -q --allow-empty -m $n; "
        "done");
  }
  std::string shell(const std::string& command) const {
    return os::run({.arguments = {"sh", "-c", command}, .directory = repository_.path()}, std::chrono::minutes(1))
        .output;
  }

  const TemporaryDirectory repository_;
};

TEST_F(SixteenCommits, NarrowToTheFirstBadCommitAndItsSkippedParentsWithoutAChangeToTheRepository) {
  const std::string list_files = "find . -type f | sort | xargs cksum", before = shell(list_files);
  const struct {
    int first_bad;
    std::set<int> skipped, left;
  } table[] = {{1, {}, {1}}, {16, {}, {16}}, {11, {8}, {11}}, {11, {9, 10}, {9, 10, 11}}};
  for (const auto& row : table) {
    const TemporaryDirectory scratch;
    GitBisect git(repository_.path(), "HEAD~16", "HEAD", scratch.path() / "clone");
    const auto number = [&](const std::string& commit) { return std::stoi(git.describe(commit).substr(13)); };
    git.run([&](const std::string& commit) {
      if (row.skipped.contains(number(commit))) return CommitVerdict::skip;
      return number(commit) >= row.first_bad ? CommitVerdict::bad : CommitVerdict::good;
    });
    std::set<int> left;
    for (const std::string& commit : git.candidates()) left.insert(number(commit));
    EXPECT_EQ(left, row.left);
  }
  EXPECT_EQ(shell(list_files), before);
}

TEST_F(SixteenCommits, RejectWrongRevisionsAndStopAtAnAbort) {
  const TemporaryDirectory scratch;
  for (const char* good : {"HEAD", "HEAD~1", "nothing", "--all"})
    EXPECT_THROW(GitBisect(repository_.path(), good, "HEAD~1", scratch.path() / "clone"), ConfigError) << good;
  GitBisect git(repository_.path(), "HEAD~16", "HEAD", scratch.path() / "clone");
  git.run([](const std::string&) { return CommitVerdict::abort; });
  EXPECT_EQ(git.candidates().size(), 16U);
}

TEST(BisectConfidence, NeedsMoreReplaysForARarerOrLessWellMeasuredFailure) {
  EXPECT_DOUBLE_EQ(miss_chance({6, 6}, 2), 1.0 / 8 * 2 / 9);
  EXPECT_EQ(replays_needed({6, 6}, 0.01, 100), 3);
  EXPECT_EQ(replays_needed({500, 1000}, 0.01, 100), 7) << "0.5 to the power of 7 is below 1%";
  EXPECT_EQ(replays_needed({6, 12}, 0.01, 100), 10);
  EXPECT_EQ(replays_needed({1, 100}, 0.01, 100), 100);
}

}  // namespace
}  // namespace ordeal::harness
