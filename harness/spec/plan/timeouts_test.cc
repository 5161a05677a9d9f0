#include "harness/spec/plan/timeouts.h"

#include <gtest/gtest.h>

#include <filesystem>

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

using std::chrono::milliseconds;

TEST(Plan, WaitsForAnAnswerLongerThanItsPausesUnlessItSaysSo) {
  const auto plan = [](const std::string& more) {
    return parse_plan("{name: x, nemesis: {duration: 1s..3s, faults: " + more + "}", "plan.yaml", {});
  };
  const struct {
    std::string more;
    milliseconds timeout;
    std::string warning;  // the beginning of the warning; empty: none
  } cases[] = {
      {"[kill]}", milliseconds(2000), ""},
      {"[kill]}, timeout: 10ms", milliseconds(10), ""},
      {"[kill, pause]}", milliseconds(3500), ""},
      {"[{pause: {duration: 100ms..1s}}]}", milliseconds(2000), ""},
      {"[pause, {pause: {duration: 30s}}]}", milliseconds(3500), ""},
      {"[{pause: {duration: 5s..30s}}]}", milliseconds(10'000), "timeout: 10s is not longer than the pauses"},
      {"[pause]}, timeout: 3s", milliseconds(3000), "timeout: 3s is not longer than the pauses of this plan, up to 3s"},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.more);
    const Plan read = plan(c.more);
    EXPECT_EQ(read.timeout.most, c.timeout);
    const std::string warning = impatience(read).value_or("");
    EXPECT_EQ(warning.empty(), c.warning.empty()) << warning;
    EXPECT_TRUE(warning.starts_with(c.warning)) << warning;
  }
}

TEST(Plan, ThatIsShippedWaitsLongerThanItsPauses) {
  for (const auto& file : fs::recursive_directory_iterator(ORDEAL_CONFIGS)) {
    const std::string folder = file.path().parent_path().filename();
    if (file.path().extension() != ".yaml" || (folder != "configs" && folder != "mutants")) continue;
    SCOPED_TRACE(file.path());
    EXPECT_EQ(impatience(load_plan(file.path(), {})), std::nullopt);
  }
}

}  // namespace
}  // namespace ordeal::harness
