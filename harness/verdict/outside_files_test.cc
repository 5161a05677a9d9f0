#include "harness/verdict/outside_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/record/events/fault_event.h"
#include "harness/record/events/run_events.h"

namespace ordeal::harness {
namespace {

using OutsideUse = nemesis::OutsideFile::Use;

// The load begins at 1 s, the fault targets n1 at 2 s, and the file is used at 3 s.
OutsideFiles after_use_of(const nemesis::OutsideFile& file, const nemesis::Fault& fault = nemesis::PowerFailure{}) {
  OutsideFiles files;
  std::chrono::seconds now{0};
  for (checker::Event event :
       {stage_event(stage::load_began), fault_event({.fault = fault}, "injected", {.nodes = {"n1"}}, {}),
        outside_file_event(file)}) {
    event.time = ++now;
    files.observe(event);
  }
  return files;
}

TEST(OutsideFiles, StateThatADiskFaultMissedMakesTheRunInconclusive) {
  for (const std::string path : {"raft.log", "block", "rapid", "lock/table"}) {
    const auto finding = after_use_of({"n1", path, OutsideUse::read_back}).finding();
    ASSERT_TRUE(finding) << path;
    EXPECT_EQ(finding->verdict, checker::Verdict::not_exercised);
    EXPECT_THAT(finding->summary, ::testing::EndsWith("nodes/n1/" + path));
  }
  EXPECT_EQ(after_use_of({"n1", "wal", OutsideUse::read_back}, nemesis::Kill{}).finding()->verdict,
            checker::Verdict::valid);
}

TEST(OutsideFiles, OtherFilesAreOnlyNamed) {
  const std::vector<nemesis::OutsideFile> harmless{
      {"n1", "server.log", OutsideUse::written},
      {"n1", "/run/server.pid", OutsideUse::read_back},
      {"n1", "LOCK", OutsideUse::read_back},
      {"n1", "from-the-setup", OutsideUse::read_back, std::chrono::seconds(3)},
      {"n2", "of-another-node", OutsideUse::read_back}};
  for (const nemesis::OutsideFile& file : harmless) {
    EXPECT_EQ(after_use_of(file).finding()->verdict, checker::Verdict::valid) << file.path;
    EXPECT_THAT(after_use_of(file).finding()->not_checked, ::testing::ElementsAre(::testing::HasSubstr(file.path)));
  }
  EXPECT_FALSE(OutsideFiles().finding());
}

TEST(OutsideFiles, AnOlderFilePointsToAnEarlierRun) {
  EXPECT_THAT(after_use_of({"n1", "/tmp/wal", OutsideUse::left_over}).finding()->not_checked.back(),
              ::testing::HasSubstr("/tmp/wal; if an earlier run"));
}

}  // namespace
}  // namespace ordeal::harness
