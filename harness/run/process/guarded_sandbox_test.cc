#include "harness/run/process/guarded_sandbox.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/resource.h>

#include <stdexcept>
#include <thread>

#include "harness/cluster/sandbox/testing/world.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/events/recorder.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

TEST(GuardedSandbox, ACrashIsAHarnessFailureWithItsSignalAndReason) {
  ORDEAL_SKIP_UNLESS_POSSIBLE(testing::why_no_sandbox());
  const TemporaryDirectory folder;
  const std::filesystem::path log = folder.path() / "ordeal.log";
  const auto returns_without_a_call = [&] {
    Recorder(folder.path() / "history.jsonl").record({.process = 1, .type = checker::EventType::ok, .f = "read"});
    return 0;
  };
  const auto throws_on_a_thread = [] {
    std::thread([] { throw std::runtime_error("no more\nmemory"); }).join();
    return 0;
  };
  const struct {
    std::function<int()> inside;
    int exit_code;
    const char* logged;  // a regular expression for the whole log
  } cases[] = {
      {returns_without_a_call, 255, "ordeal crashed: signal 6 .SIGABRT.: .*recorder.cc.*check_contract.*Assertion.*"},
      {throws_on_a_thread, 255, "ordeal crashed: signal 6 .SIGABRT.: uncaught exception: no more.x0amemory. This .*"},
      {[] { return ::raise(SIGABRT); }, 255, "ordeal crashed: signal 6 .SIGABRT.. This is a bug in ordeal.*"},
      {[] { return ::raise(SIGKILL); }, 255, "ordeal crashed: signal 9 .SIGKILL.. .* out of memory.*"},
      {[] { return ::raise(SIGTERM); }, 128 + SIGTERM, ""},
      {[] { return 254; }, 254, ""},
      {[] { return 1; }, 1, ""},
  };
  for (const auto& one : cases) {
    write_file(log, "");
    const int code = testing::in_fresh_process([&] {
      const rlimit no_core_dump{};
      ::setrlimit(RLIMIT_CORE, &no_core_dump);
      return run_in_guarded_sandbox(one.inside, SandboxNetwork::own, log);
    });
    EXPECT_EQ(code, one.exit_code) << one.logged;
    EXPECT_THAT(read_file(log), ::testing::MatchesRegex(one.logged));
  }
}

}  // namespace
}  // namespace ordeal::harness
