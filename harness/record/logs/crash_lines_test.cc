#include "harness/record/logs/crash_lines.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

TEST(CrashLines, ComeFromAboveALongDumpAndFromTheLifeThatCrashed) {
  const std::string start = "--- ordeal: starting n1 at 1.000 s: kv\n";
  const std::string end = "--- ordeal: n1 (pid 7) ended at 2.000 s: signal 6, unexpectedly\n";
  std::string dump;
  for (int line = 0; line < 500; ++line) dump += "used_memory:1\n";
  const TemporaryDirectory run;
  run.write("nodes/n1/stdout.log",
            start + "PANIC\nflush failed\n" + dump + "RAM error?\n" + end + start + "up\n" + end);
  const auto exits =
      with_crash_lines({{.node = "n1", .expected = true, .status = "signal 9", .last_lines = {}},
                        {.node = "n1", .expected = false, .status = "signal 6", .last_lines = {"RAM error?"}},
                        {.node = "n1", .expected = false, .status = "signal 6", .last_lines = {"up"}}},
                       run.path());
  EXPECT_THAT(exits[1].last_lines, ::testing::ElementsAre("PANIC", "flush failed"));
  EXPECT_THAT(exits[2].last_lines, ::testing::ElementsAre("up"));
}

}  // namespace
}  // namespace ordeal::harness
