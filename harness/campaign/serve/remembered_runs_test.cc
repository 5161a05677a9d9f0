#include "harness/campaign/serve/remembered_runs.h"

#include <gtest/gtest.h>

#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

std::vector<RememberedRun> two_runs() {
  return {{.stamp = UINT64_MAX,
           .run = {.plan = "quick",
                   .build = "raftd",
                   .seed = 7,
                   .started = "2026-12-24T09:00:00Z",
                   .outcome = RunStatus::failed,
                   .verdict = "invalid",
                   .fingerprint = "linearizable/stale/links",
                   .folder = "quick/a",
                   .first_verdict_s = 1.5}},
          {.stamp = 2, .run = {.folder = "quick/b"}}};
}

TEST(RememberedRuns, AreThereTheNextTime) {
  const TemporaryDirectory store;
  RememberedRuns(store.path()).save(two_runs());
  std::vector<RememberedRun> changed{{.stamp = 3, .run = {.verdict = "valid", .folder = "quick/b"}}};
  RememberedRuns(store.path()).save(changed);
  const std::vector<RememberedRun> runs = RememberedRuns(store.path()).load();
  ASSERT_EQ(runs.size(), 2U);
  const RememberedRun& first = runs[0].run.folder == "quick/a" ? runs[0] : runs[1];
  const RememberedRun& second = runs[0].run.folder == "quick/a" ? runs[1] : runs[0];
  EXPECT_EQ(first.stamp, UINT64_MAX);
  EXPECT_EQ(first.run.seed, 7U);
  EXPECT_EQ(first.run.outcome, RunStatus::failed);
  EXPECT_EQ(first.run.fingerprint, "linearizable/stale/links");
  EXPECT_EQ(first.run.first_verdict_s, 1.5);
  EXPECT_EQ(second.stamp, 3U);
  EXPECT_EQ(second.run.verdict, "valid");
}

TEST(RememberedRuns, ReplaceAFileThatIsDamaged) {
  const TemporaryDirectory store;
  store.write("single-runs.sqlite", std::string(4096, 'x'));
  RememberedRuns(store.path()).save(two_runs());
  EXPECT_EQ(RememberedRuns(store.path()).load().size(), 2U);
}

TEST(RememberedRuns, DoWithoutAFileWhereNoneCanBeWritten) {
  RememberedRuns nowhere("/proc/self");
  nowhere.save(two_runs());
  EXPECT_TRUE(nowhere.load().empty());
}

}  // namespace
}  // namespace ordeal::harness
