#include "harness/record/results/rate.h"

#include <gtest/gtest.h>

#include <cmath>

namespace ordeal::harness {
namespace {

// The probability of at most `failed` failures in `runs` runs, if each run fails with probability p.
double at_most(int failed, int runs, double p) {
  double sum = 0;
  for (int k = 0; k <= failed; ++k) {
    double one = 1;
    for (int i = 0; i < k; ++i) one *= static_cast<double>(runs - i) / (k - i) * p;
    sum += one * std::pow(1 - p, runs - k);
  }
  return sum;
}

TEST(Rate, BeyondItsIntervalWhatWasSeenIsUnlikely) {
  for (int runs = 1; runs <= 30; ++runs) {
    for (int failed = 0; failed <= runs; ++failed) {
      const Interval interval = interval_95({.failed = failed, .runs = runs});
      if (failed < runs) {
        EXPECT_NEAR(at_most(failed, runs, interval.most), 0.025, 1e-6);
      }
      if (failed > 0) {
        EXPECT_NEAR(1 - at_most(failed - 1, runs, interval.least), 0.025, 1e-6);
      }
      EXPECT_EQ(failed == runs, interval.most == 1);
      EXPECT_EQ(failed == 0, interval.least == 0);
    }
  }
}

TEST(Rate, IsSaidWithItsInterval) {
  EXPECT_EQ(to_string(Rate{.failed = 7, .runs = 20}), "7 of 20 (35%; 95% confidence interval: 15% to 59%)");
  EXPECT_EQ(to_string(Rate{}), "0 of 0");
}

}  // namespace
}  // namespace ordeal::harness
