#include "harness/run/executor/resource_watch.h"

#include <gtest/gtest.h>

#include "harness/run/testing/fake_environment.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

using ResourceSteps = FakeEnvironmentTest;

TEST_F(ResourceSteps, WaitOnlyWhileSomethingHasGrownAndIsNotReleased) {
  using enum script::Resources::Kind;
  using enum checker::Verdict;
  const struct {
    int threads_per_cycle;
    std::chrono::seconds released, interrupted, waited;
    checker::Verdict verdict;
  } table[] = {
      {0, 1h, 1h, 0s, valid}, {1, 30s, 1h, 30s, valid}, {1, 1h, 1h, 65s, unavailable}, {1, 1h, 5s, 5s, not_exercised}};
  for (const auto& row : table) {
    const auto elapsed = [&, began = time_.now()] { return time_.now() - began; };
    const auto must_end = [&] { return elapsed() >= row.interrupted; };
    int threads = 1;
    Environment cluster = environment(time_);
    cluster.resources = [&](const nemesis::Node&) {
      return ResourceUsage{.threads = elapsed() < row.released ? threads : 1};
    };
    GrowthCheck of_history(GrowthAllowance{});
    recorder_.listen(this, [&](const checker::Event& event) { of_history.observe(event); });
    ResourceWatch watch({}, {}, cluster);
    for (int cycle = 0; cycle < 60; ++cycle, threads += row.threads_per_cycle) watch.execute({sample}, must_end);
    EXPECT_EQ(watch.execute({end_if_stable}, must_end).end == StepEnd::finished, row.threads_per_cycle == 0);
    watch.execute({check}, must_end);
    recorder_.unlisten(this);
    EXPECT_EQ(elapsed(), row.waited);
    EXPECT_EQ(of_history.finding({}).verdict, row.verdict);
  }
}

}  // namespace
}  // namespace ordeal::harness
