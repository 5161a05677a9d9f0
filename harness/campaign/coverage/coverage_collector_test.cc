// With real compilers and their tools, on a tiny program.

#include "harness/campaign/coverage/coverage_collector.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "harness/campaign/coverage/coverage_report.h"
#include "harness/record/directory/coverage_environment.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/testing/temporary_directory.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

class CollectedCoverage : public testing::Test {
 protected:
  bool compile(const std::string& compiler) {
    store_.write("node.c", R"(#include <signal.h>
int main(int count, char** arguments) {
  if (*arguments[1] == 'a')
    return 1;
  if (*arguments[1] == 'b')
    return 2;
  if (*arguments[1] == 'k')
    raise(SIGKILL);
  if (*arguments[1] == 'x')
    return count<3;
})");
    std::filesystem::create_directory(store_.path() / "campaign");
    return os::run({.arguments = {"sh", "-c", compiler + " node.c -o node"}, .directory = store_.path()}, timeout)
               .wait_status == 0;
  }

  // Starts or resumes the campaign for one run, in which two nodes start once for each character of `lives`.
  CoverageCollector attempt(const std::string& lives, RunSpec spec = {}) {
    const std::filesystem::path program = store_.path() / "node", run = store_.path() / "run";
    CoverageCollector collector({.builds = {{.name = "mine", .files = {program}}}}, row_, store_.path(),
                                [](const std::string&) {});
    collector.prepare(0, spec);
    ::setenv(coverage_variable, spec.environment.at(coverage_variable).c_str(), 1);
    for (const char life : lives) {
      for (const char* node : {"nodes/n1", "nodes/n2"}) {
        os::Command command{.arguments = {program, std::string(1, life)}};
        add_coverage_environment(run / node, command.environment);
        os::run(command, timeout);
      }
    }
    ::unsetenv(coverage_variable);
    collector.collect(0, run);
    EXPECT_FALSE(std::filesystem::exists(run / coverage_directory));
    return collector;
  }

  BuildCoverage report() { return index_.code_coverage(row_.id).at(0); }

  void expect_coverage(bool survives_kills) {
    attempt("a");  // this campaign is killed before it finishes
    attempt("kb").finish(index_);
    attempt("b").finish(index_);
    ASSERT_EQ(report().error, "");
    EXPECT_EQ(report().limitation.empty(), survives_kills);
    EXPECT_EQ(report().totals.branches, 8U);
    CodeCoverage coverage;
    add_saved_coverage(store_.path() / "campaign", report(), coverage);
    const FileCoverage& file = coverage.at(store_.path() / "node.c");
    EXPECT_TRUE(file.at(4).reached && file.at(6).reached);
    EXPECT_EQ(file.at(8).reached, survives_kills);
    EXPECT_THAT(read_file(store_.path() / "campaign/coverage-1.html"),
                testing::HasSubstr("10 never      return count&lt;3;"));
    EXPECT_FALSE(std::filesystem::exists(store_.path() / "campaign/coverage-1.counters"));
  }

  static constexpr std::chrono::minutes timeout{2};
  const std::string clang_ = "command -v llvm-cov && clang -fprofile-instr-generate -fcoverage-mapping";
  const TemporaryDirectory store_;
  CampaignIndex index_{store_.path()};
  const CampaignRow row_{.id = index_.begin_campaign({}), .folder = "campaign"};
};

TEST_F(CollectedCoverage, OfGcovIncludesNormalExits) {
  ASSERT_TRUE(compile("gcc --coverage"));
  expect_coverage(/*survives_kills=*/false);
}

TEST_F(CollectedCoverage, OfLlvmIncludesNormalExits) {
  if (!compile(clang_)) GTEST_SKIP() << "clang, its profile runtime or llvm-cov is not installed";
  expect_coverage(/*survives_kills=*/false);
}

TEST_F(CollectedCoverage, OfLlvmIncludesKilledNodesIfCountersAreRelocated) {
  if (!compile(clang_ + " -mllvm -runtime-counter-relocation"))
    GTEST_SKIP() << "clang, its profile runtime or llvm-cov is not installed";
  expect_coverage(/*survives_kills=*/true);
}

TEST_F(CollectedCoverage, IsAbsentWithoutInstrumentation) {
  ASSERT_TRUE(compile("gcc"));
  attempt("a").finish(index_);
  EXPECT_TRUE(index_.code_coverage(row_.id).empty());
}

TEST_F(CollectedCoverage, ReportsWhyItIsMissing) {
  ASSERT_TRUE(compile("gcc --coverage"));
  const struct {
    const char *variable, *value, *error;
  } table[] = {{"GCOV", "gcov-none", "gcov-none was not found; install it, or set GCOV to its path"},
               {"GCOV_TOOL", "false", "false failed with exit status 1"},
               {"GCOV_PREFIX", "", "GCOV_PREFIX is set"}};
  for (const auto& [variable, value, error] : table) {
    ::setenv(variable, value, 1);
    attempt("a").finish(index_);
    ::unsetenv(variable);
    EXPECT_THAT(report().error, testing::HasSubstr(error));
  }
  attempt("a", {.limits = {.uses_hosts = true}}).finish(index_);
  EXPECT_EQ(report().error, "Runs on remote hosts are not counted");
  std::filesystem::remove(store_.path() / "node.gcno");
  attempt("a").finish(index_);
  EXPECT_THAT(report().error, testing::HasSubstr("node.gcno is missing"));
  EXPECT_EQ(totals_text(report().totals), "not collected");
}

TEST(CoverageFormats, CountALineOfGoIfAnyOfItsBlocksRan) {
  CodeCoverage coverage;
  add_go_profile("mode: set\nm/a.go:1.13,2.9 1 1\nm/a.go:2.9,3.3 1 0\nm/a.go:7.1,7.2 0 0\n", coverage);
  EXPECT_EQ(to_lcov(coverage), "SF:m/a.go\nDA:1,1\nDA:2,1\nDA:3,0\nend_of_record\n");
}

TEST(CoverageFormats, IgnoreCountsThatUnderflowed) {
  CodeCoverage coverage;
  add_lcov("SF:a\nDA:1,18446744073709551615\nBRDA:1,0,0,-\nDA:broken\n", coverage);
  EXPECT_EQ(to_lcov(coverage), "SF:a\nDA:1,0\nBRDA:1,0,0,0\nend_of_record\n");
}

}  // namespace
}  // namespace ordeal::harness
