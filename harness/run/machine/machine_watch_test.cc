#include "harness/run/machine/machine_watch.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <atomic>
#include <thread>

#include "harness/cluster/sandbox/sandbox.h"
#include "harness/cluster/sandbox/testing/world.h"
#include "harness/record/events/run_events.h"
#include "harness/record/testing/recorded_history.h"
#include "harness/record/testing/temporary_directory.h"
#include "harness/run/machine/disk_probe.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

TEST(MachineStrain, IsWhatANodeWaitsForEachTurnOnAProcessor) {
  struct Case {
    std::string about;
    ProcessorShares before, after;
    std::chrono::nanoseconds late;
    std::chrono::nanoseconds wait;
    bool too_much;
  };
  const Case cases[] = {
      {"nobody ran", {}, {}, 0ms, 0ms, false},
      {"short waits", {{7, {1s, 100}}}, {{7, {1200ms, 200}}}, 1ms, 2ms, false},
      {"long waits", {{7, {1s, 100}}}, {{7, {3s, 120}}}, 1ms, 100ms, true},
      {"the mean of two", {{7, {0s, 0}}, {8, {0s, 0}}}, {{7, {300ms, 20}}, {8, {0s, 80}}}, 1ms, 3ms, false},
      {"a thread that began or ended meanwhile", {{7, {9s, 9}}}, {{8, {9s, 90}}}, 1ms, 0ms, false},
      {"a handful of turns says nothing", {{7, {0s, 0}}}, {{7, {300ms, 3}}}, 1ms, 0ms, false},
      {"many that wait and get no turn",
       {{7, {0s, 0}}, {8, {0s, 0}}},
       {{7, {900ms, 1}}, {8, {900ms, 0}}},
       1ms,
       1800ms,
       true},
      {"a few turns came late, and no timer", {{7, {0s, 0}}}, {{7, {300ms, 20}}}, 15ms, 15ms, false},
      {"turns and timers came late", {{7, {0s, 0}}}, {{7, {300ms, 20}}}, 80ms, 15ms, true},
      {"a busy thread hardly runs, beside one that sleeps much",
       {{7, {0s, 0}}, {8, {0s, 0}}},
       {{7, {900ms, 30}}, {8, {0s, 270}}},
       9ms,
       3ms,
       true},
      {"nodes get their turns, and the harness that they wait for does not",
       {{7, {0s, 0}}, {2, {0s, 0, true}}},
       {{7, {400ms, 500}}, {2, {3s, 100, true}}},
       90ms,
       30ms,
       true},
      {"the harness itself is late", {}, {}, 700ms, 0ms, true},
  };
  for (const Case& one : cases) {
    SCOPED_TRACE(one.about);
    const Strain strain = strain_between(one.before, one.after, one.late);
    EXPECT_EQ(strain.wait, one.wait);
    EXPECT_EQ(strain.late, one.late);
    EXPECT_EQ(is_too_much(strain), one.too_much);
  }
}

TEST(MachineStrain, IsTooMuchIfTheDiskIsSlowToSync) {
  EXPECT_FALSE(is_too_much({.sync = 100ms}));
  EXPECT_TRUE(is_too_much({.sync = 600ms}));
  EXPECT_THAT(words_of({.sync = 600ms}, 3), ::testing::HasSubstr("an fsync took 600 ms"));
}

TEST(DiskProbe, TimesSyncsAndLeavesNoFile) {
  const TemporaryDirectory folder;
  DiskProbe probe(folder.path());
  while (probe.longest_sync() == 0ns) std::this_thread::yield();
  EXPECT_TRUE(std::filesystem::is_empty(folder.path()));
}

TEST(MachineStrain, SaysHowManyNodesTheMachineBears) {
  EXPECT_EQ(bearable_nodes(100, {.wait = 500ms, .late = 1ms}), 10);
  EXPECT_EQ(bearable_nodes(100, {.wait = 1ms, .late = 800ms}), 50);
  EXPECT_EQ(bearable_nodes(3, {.wait = 10s, .late = 1ms}), 1);
}

TEST(MachineStrain, SurvivesTheHistory) {
  const Strain strain{.wait = 400ms, .late = 7ms, .queued = 900ms, .sync = 3ms};
  EXPECT_EQ(strain_of(machine_event(strain)), strain);
  EXPECT_FALSE(strain_of(stage_event(stage::healed)));
}

// Starts sixty processes for each processor. They do nothing but run, with the lowest priority on this machine.
TEST(MachineWatch, SeesThatTooManyRunAndRecordsIt) {
  ORDEAL_SKIP_UNLESS_POSSIBLE(testing::why_no_sandbox());
  const TemporaryDirectory folder;
  const int code = run_in_sandbox([&] {
    std::vector<pid_t> busy;
    for (unsigned i = 0; i < 60 * std::max(1U, std::thread::hardware_concurrency()); ++i) {
      const pid_t child = ::fork();
      if (child == 0) {
        if (::nice(19) < 0) ::_exit(1);
        for (std::atomic<std::uint64_t> count = 0;;) ++count;
      }
      busy.push_back(child);
    }
    Recorder recorder(folder.path() / "history.jsonl");
    MachineWatch watch(recorder, folder.path());
    for (int attempt = 0; attempt < 600 && !watch.overload(); ++attempt) std::this_thread::sleep_for(100ms);
    const bool seen = watch.overload().has_value();
    watch.stop();
    for (const pid_t child : busy) ::kill(child, SIGKILL);
    const checker::History history = recorded(recorder);
    return seen && !history.empty() && strain_of(history.front()) ? 0 : 1;
  });
  EXPECT_EQ(code, 0);
}

}  // namespace
}  // namespace ordeal::harness
