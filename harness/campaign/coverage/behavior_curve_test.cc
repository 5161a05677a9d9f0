#include "harness/campaign/coverage/behavior_curve.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/record/events/fault_spans.h"
#include "harness/record/redaction/secrets.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/verdict/diagnosis/traits.h"

namespace ordeal::harness {
namespace {

std::vector<std::string> behavior_texts(const TemporaryDirectory& run, const std::vector<FaultSpan>& faults) {
  save_behaviors(run.path(), traits_of(run.path(), Plan(), HistoryDigest()), faults);
  std::vector<std::string> texts;
  for (const Behavior& behavior : load_behaviors(run.path())) texts.push_back(behavior.text);
  return texts;
}

TEST(Behaviors, IncludeCompleteLogLinesWithoutSecrets) {
  const TemporaryDirectory run;
  add_secret("opensesame");
  run.write("nodes/n1/stderr.log", "--- ordeal: starting n1\nterm 1\nlogin with opensesame\nkilled in the mid");
  run.write("nodes/n2/stdout.log", "term 2\n" + std::string(3 << 20, 'x') + " rest\nlast line\n");
  EXPECT_THAT(behavior_texts(run, {}), testing::ElementsAre("last line", "login with *", "term *"));
}

TEST(Behaviors, IncludeFaultsThatTookEffectWithTheirCountsInRanges) {
  FaultSpans faults;
  const auto inject = [&](const char* kind, bool effect, checker::Map fields) {
    fields.insert(fields.end(), {{"id", std::int64_t{1}}, {"phase", "injected"}, {"effect", effect}});
    checker::Event event;
    event.process = checker::nemesis_process;
    event.f = kind;
    event.value = std::move(fields);
    faults.observe(event);
  };
  for (const std::int64_t count : {1, 2, 4, 5})
    inject("kill", true, {{"during", "election"}, {"event", "fsync"}, {"event_count", count}});
  inject("pause", true, {});
  inject("partition", false, {});
  EXPECT_THAT(behavior_texts(TemporaryDirectory(), faults.spans()),
              testing::ElementsAre("any / time / pause", "election / fsync 1 / kill", "election / fsync 2-4 / kill",
                                   "election / fsync 5-16 / kill"));
}

TEST(BehaviorCurves, RiseWhileTheLastQuarterOfTheRunsAddsMoreThanOnePercent) {
  const struct {
    std::size_t runs, in_first_run, last_discovery;
    const char* trend;
  } table[] = {{40, 9, 31, "still rising"},
               {40, 9, 30, "flat"},
               {40, 99, 40, "flat"},
               {8, 9, 2, "too few runs"},
               {40, max_behaviors, 2, "limit reached"}};
  for (const auto& [count, in_first_run, last_discovery, trend] : table) {
    std::vector<BriefRun> runs;
    for (std::size_t at = 1; at <= count; ++at) runs.push_back({.number = 3 * at});  // as in one of three shards
    std::vector<FirstSeen> seen(in_first_run, {.run = 3});
    seen.push_back({.run = 3 * last_discovery});
    EXPECT_STREQ(curve_trend(behavior_curve(BehaviorKind::log_template, seen, runs)), trend) << last_discovery;
  }
}

}  // namespace
}  // namespace ordeal::harness
