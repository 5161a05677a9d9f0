#include "harness/verdict/growth_check.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <cmath>

#include "checker/testing/first_anomaly.h"

namespace ordeal::harness {
namespace {

using checker::Verdict;

constexpr std::int64_t mebibyte = 1 << 20;
using UsageByCycle = ResourceUsage (*)(std::int64_t);

ResourceUsage on_disk(std::int64_t mib) {
  return {.disk = mib * mebibyte, .threads = 1, .files = {{"*.snap", {mib / 4, mib * mebibyte}}, {"lock", {1, 0}}}};
}
ResourceUsage in_memory(std::int64_t mib, std::int64_t reserved) {
  return {.memory = mib * mebibyte, .reserved = reserved * mebibyte, .threads = 1};
}
ResourceUsage leaked_snapshots(std::int64_t cycle) {
  return on_disk(4 * cycle);
}

// Clients send 128 KiB per cycle. Cycle 73 is the idle period.
GrowthCheck after_cycles(std::int64_t cycles, UsageByCycle usage, const GrowthAllowance& allowance = {}) {
  GrowthCheck check(allowance);
  for (std::int64_t i = 1; i <= cycles; ++i)
    check.observe(resources_event("n2", {usage(i), i * mebibyte / 8, i == 73}));
  return check;
}

TEST(GrowthCheck, SuspectsALeakEarlyAndNamesItsResource) {
  const std::pair<const char*, UsageByCycle> leaks[] = {
      {"disk", leaked_snapshots},
      {"disk", [](auto i) { return on_disk(4 * i + i % 3 * 50); }},
      {"memory", [](auto i) { return in_memory(20 + 3 * i, 500 + 3 * i); }},
      {"descriptors", [](auto i) { return ResourceUsage{.descriptors = 10 + i / 2, .threads = 1}; }},
      {"threads", [](auto i) { return ResourceUsage{.descriptors = i, .threads = i}; }}};
  for (const auto& [resource, usage] : leaks) {
    for (const int cycles : {9, 18, 36, 72, 73}) {
      const GrowthCheck check = after_cycles(cycles, usage);
      EXPECT_NE(check.suspect(), "") << cycles;
      EXPECT_EQ(first_anomaly(check), cycles == 73 ? resource : "") << cycles;
      EXPECT_EQ(check.finding({}).verdict, cycles == 73 ? Verdict::unavailable : Verdict::not_exercised);
    }
  }
}

TEST(GrowthCheck, AcceptsBoundedGrowth) {
  const std::pair<const char*, UsageByCycle> bounded[] = {
      {"a log or old versions", [](auto i) { return on_disk(i * 3 / 2); }},
      {"compaction", [](auto i) { return on_disk(i % 50 * 8); }},
      {"preallocation", [](auto i) { return on_disk(i / 20 * 128); }},
      {"fifty retained snapshots", [](auto i) { return on_disk(8 * std::min<std::int64_t>(i, 50)); }},
      {"a purge on a timer", [](auto i) { return on_disk(i == 73 ? 20 : 4 * i); }},
      {"a cache that fills ever more slowly",
       [](auto i) { return on_disk(std::lround(2000 * (1 - std::pow(0.97, i)))); }},
      {"garbage in a reserved heap", [](auto i) { return in_memory(8 * i, 1024); }},
      {"garbage until the heap doubles", [](auto i) { return in_memory(400 + 5 * i, 400 + 5 * i); }},
      {"a thread pool", [](auto i) { return ResourceUsage{.threads = std::min<std::int64_t>(8 * i, 200)}; }}};
  for (const auto& [name, usage] : bounded)
    EXPECT_EQ(after_cycles(73, usage).finding({}).verdict, Verdict::valid) << name;
}

TEST(GrowthCheck, AcceptsWhatTheTargetAllows) {
  EXPECT_EQ(after_cycles(73, leaked_snapshots, {.disk = 300 * mebibyte}).suspect(), "");
  EXPECT_EQ(after_cycles(73, leaked_snapshots, {.amplification = 32}).suspect(), "");
}

TEST(GrowthCheck, IsInconclusiveWithFewSamples) {
  for (const int cycles : {1, 8, 59}) {
    GrowthCheck check = after_cycles(cycles, leaked_snapshots);
    check.observe(resources_event("n2", {.usage = leaked_snapshots(cycles), .after_idle = true}));
    EXPECT_EQ(check.finding({}).verdict, Verdict::not_exercised);
  }
}

TEST(GrowthCheck, ReportsTheNodeTheSeriesAndTheFiles) {
  const checker::Finding finding = after_cycles(73, leaked_snapshots).finding({});
  EXPECT_EQ(
      finding.summary,
      "the disk use of n2 grew steadily from 4 MiB to 288 MiB in 72 cycles; *.snap has reached 288 MiB in 72 files");
  EXPECT_THAT(finding.details.front(), testing::EndsWith("240 MiB, 288 MiB, and 292 MiB after the idle period"));
}

}  // namespace
}  // namespace ordeal::harness
