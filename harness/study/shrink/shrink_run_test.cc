#include "harness/study/shrink/shrink_run.h"

#include <gmock/gmock.h>

namespace ordeal::harness {
namespace {

TEST(WhyNotShrunk, RejectsFailuresThatACorrectSystemCouldShowWithFewerSteps) {
  RecordedRun run{};
  run.results.emplace().fingerprint = "linearizable/stale-read/kill";
  EXPECT_EQ(why_not_shrunk(run), "");
  for (const char* fingerprint : {"steps/await/kill", "growth/disk/kill"}) {
    run.results->fingerprint = fingerprint;
    EXPECT_THAT(why_not_shrunk(run), ::testing::HasSubstr("a correct system could fail"));
  }
}

}  // namespace
}  // namespace ordeal::harness
