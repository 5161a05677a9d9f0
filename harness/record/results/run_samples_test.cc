#include "harness/record/results/run_samples.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

TEST(RunSamples, UseOnlyWhatWasSampledAndStopAtADamagedLine) {
  const std::string csv = "time_ns,a,b\n10,0,1\n20,5,1\n30,9,1\n";
  for (const char* damage : {"", "40,12", "5,20,20\n", "\xff\n50,20,20\n"}) {
    const RunSamples samples = RunSamples::from_csv(csv + damage);
    EXPECT_EQ(samples.to_csv(), csv);
    EXPECT_EQ(samples.increase("a", 11ns, 99ns), 4U);
    EXPECT_EQ(samples.increase("a", 11ns, 29ns), std::nullopt);
    EXPECT_EQ(samples.increase("c", 0ns, 99ns), std::nullopt);
    EXPECT_EQ(samples.reached("a", 6), std::pair(20ns, 30ns));
    EXPECT_EQ(samples.reached("a", 10), std::nullopt);
  }
}

TEST(RunSamples, OfALongRunLoseResolutionInThePastButNoCount) {
  RunSamples samples({"a"}, 100);
  for (std::uint64_t at = 0; at <= 5000; ++at) samples.add(std::chrono::nanoseconds(at), {at});
  EXPECT_LE(std::ranges::count(samples.to_csv(), '\n'), 101);
  EXPECT_EQ(samples.increase("a", 0ns, 5000ns), 5000U);
  EXPECT_EQ(samples.reached("a", 4960), std::pair(4959ns, 4960ns));
}

}  // namespace
}  // namespace ordeal::harness
