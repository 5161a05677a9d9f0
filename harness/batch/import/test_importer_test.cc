#include "harness/batch/import/test_importer.h"

#include <gmock/gmock.h>

#include <set>

#include "harness/record/directory/recorded_run.h"
#include "harness/record/directory/test_files.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

TestRequest request_for(TestFormat format, const std::string& name, std::uint64_t seed = 7) {
  return {.format = format, .name = name, .binary = "/bin/true", .seed = seed};
}

TEST(StoredTest, IsReadAsItWasWritten) {
  std::vector<TestRequest> requests;
  for (const std::string& name : shipped_scenarios()) requests.push_back(request_for(TestFormat::scenario, name));
  for (std::uint64_t seed = 0; seed < 12; ++seed) {
    for (const char* name : {"general", "swarm"}) requests.push_back(request_for(TestFormat::plan, name, seed));
    for (const char* name : {"random", "theme"}) requests.push_back(request_for(TestFormat::scenario, name, seed));
  }
  TestImporter importer;
  for (TestRequest& request : requests) {
    request.time_limit = 90s;
    request.keep_going = request.deterministic = *request.seed % 2 == 0;
    const harness::Test written = importer.load(request);
    SCOPED_TRACE(written.command);
    const TemporaryDirectory directory;
    write_test(written, RunDirectory(directory.path()));
    const harness::Test read = read_test(RunDirectory(directory.path()));
    EXPECT_TRUE(read.script.steps == written.script.steps);
    EXPECT_TRUE(read.script == written.script);
    EXPECT_TRUE(read.policy == written.policy);
    EXPECT_EQ(std::tie(read.target.yaml, read.build, read.clock.is_simulated, read.listing, read.command),
              std::tie(written.target.yaml, written.build, request.deterministic, written.listing, written.command));
  }
}

TEST(StoredTest, WithoutItsManifestGetsThePolicyOfItsFormatAndADamagedManifestIsNamed) {
  for (const TestRequest& request :
       {request_for(TestFormat::plan, "quickstart"), request_for(TestFormat::scenario, "split-brain")}) {
    const TemporaryDirectory root;
    const RunDirectory directory(root.path());
    const harness::Test written = TestImporter().load(request);
    write_test(written, directory);
    root.write("test.json", "{\"build\":");
    EXPECT_THAT([&] { read_test(directory); },
                ::testing::ThrowsMessage<ConfigError>(HasSubstr("test.json: unexpected end of JSON input")));
    std::filesystem::remove(directory.test());
    const harness::Test replayed = read_recorded_run(directory).test;
    EXPECT_TRUE(replayed.policy == written.policy && replayed.script == written.script) << request.name;
  }
}

TEST(TestImporter, AppliesOverridesAndQuotesThemInTheRepeatCommandOfBothFormats) {
  for (TestRequest request :
       {request_for(TestFormat::plan, "quickstart"), request_for(TestFormat::scenario, "split-brain")}) {
    request.overrides = {"knobs={timing: fast}"};
    const harness::Test test = TestImporter().load(request);
    EXPECT_EQ(test.settings().knobs.at("timing"), "fast");
    EXPECT_THAT(test.command, HasSubstr(" --seed 7 --set 'knobs={timing: fast}'"));
    request.overrides = {"nodez=3"};
    EXPECT_THAT([&] { TestImporter().load(request); },
                ::testing::ThrowsMessage<ConfigError>(HasSubstr("--set nodez=3")));
  }
}

TEST(TestImporter, GivesASlowTimingMoreTimeUnlessThePlanSetsTheBound) {
  const struct {
    std::vector<std::string> overrides;
    std::chrono::milliseconds availability, recovery;
  } rows[]{
      {{"knobs={timing: usual}"}, 10s, 20s},
      {{"knobs={timing: fast}"}, 10s, 20s},
      {{"knobs={timing: slow}"}, 37500ms, 37500ms},
      {{"knobs={timing: slow}", "recovery.within=auto"}, 37500ms, 37500ms},
      {{"knobs={timing: slow}", "availability.within=10s", "recovery.within=20s"}, 10s, 20s},
  };
  const TemporaryDirectory directory;
  const std::string file = directory.write("plan.yaml", "{name: x, target: etcd}");
  for (const auto& row : rows) {
    TestRequest request = request_for(TestFormat::plan, file);
    request.overrides = row.overrides;
    const Plan plan = TestImporter().load(request).settings();
    EXPECT_EQ(plan.availability_within, row.availability) << testing::PrintToString(row.overrides);
    EXPECT_EQ(plan.recovery_within, row.recovery) << testing::PrintToString(row.overrides);
  }
}

TEST(TestImporter, GivesASlowTimingMoreTimeIfTheSeedChoosesIt) {
  TestImporter importer;
  std::set<std::string> timings;
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    TestRequest request = request_for(TestFormat::plan, "swarm", seed);
    request.target = "etcd";
    const Plan plan = importer.load(request).settings();
    const bool is_slow = plan.knobs.at("timing") == "slow";
    timings.insert(plan.knobs.at("timing"));
    EXPECT_EQ(plan.availability_within, is_slow ? 37500ms : 10s) << seed;
    EXPECT_EQ(plan.recovery_within, is_slow ? 37500ms : 30s) << seed;
  }
  EXPECT_THAT(timings, testing::ElementsAre("fast", "slow", "usual"));
}

}  // namespace
}  // namespace ordeal::harness
