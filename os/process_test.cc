#include "os/process.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <stdexcept>
#include <system_error>
#include <thread>

namespace ordeal::os {
namespace {

constexpr std::chrono::minutes hang_limit{1};

Command shell(const std::string& script) {
  return {.arguments = {"sh", "-c", script}};
}

TEST(Process, GetsItsInputEnvironmentAndDirectoryAndReportsOutputAndStatus) {
  Command command = shell("cat; echo $HOME >&2; pwd; exit 3");
  command.environment = {{"HOME", "replaced"}};
  command.directory = "/proc";
  const std::string input(1 << 20, 'x');  // more than a pipe holds
  const Completed result = run(command, hang_limit, input);
  EXPECT_EQ(describe_status(result.wait_status), "exit status 3");
  EXPECT_TRUE(result.output == input + "replaced\n/proc\n");
}

TEST(Process, IsKilledAtTheTimeout) {
  EXPECT_EQ(describe_status(run(shell("sleep 1000"), std::chrono::milliseconds(1)).wait_status), "signal 9");
}

TEST(Process, ReportsTheSignalOfAnotherThreadAndKeepsThatStatus) {
  for (const int number : {SIGTERM, SIGKILL, SIGHUP}) {
    Process process({.arguments = {"sleep", "1000"}});
    EXPECT_EQ(process.wait_status(), std::nullopt);
    const std::jthread other([&] { process.signal(number); });
    EXPECT_TRUE(await_ready(process.pollable(), POLLIN, std::chrono::steady_clock::now() + hang_limit));
    EXPECT_EQ(process.wait(), number);
    process.kill();
    EXPECT_EQ(process.wait_status(), number);
  }
}

TEST(Process, LeavesNoChildBehindIfDescriptorsRunOut) {
  Process parent = Process::fork([] {
    const auto lowest_free = static_cast<rlim_t>(open_file("/dev/null").get());
    const rlimit limit{lowest_free, lowest_free};
    ::setrlimit(RLIMIT_NOFILE, &limit);
    try {
      Process::fork(::pause);
    } catch (const std::system_error&) {
      return ::waitpid(-1, nullptr, WNOHANG) < 0 ? 0 : 1;
    }
    return 2;
  });
  EXPECT_EQ(parent.wait(), 0);
}

TEST(Process, ThatCannotStartNamesTheStepAndTheReason) {
  const auto fail = [] {
    errno = EPERM;
    return "cannot prepare";
  };
  const std::pair<Command, const char*> cases[] = {
      {{.arguments = {"no-such-program"}}, "no-such-program: cannot be executed: No such file or directory"},
      {{.arguments = {"true"}, .directory = "/dev/null"},
       "true: cannot change to its working directory: Not a directory"},
      {{.arguments = {"true"}, .output = 9999}, "true: cannot redirect its input and output: Bad file descriptor"},
      {{.arguments = {"true"}, .before_exec = fail}, "true: cannot prepare: Operation not permitted"},
  };
  for (const auto& c : cases)
    EXPECT_THAT([&] { Process(c.first).wait(); }, testing::ThrowsMessage<std::system_error>(testing::StrEq(c.second)));
}

TEST(Process, TakesItsProcessGroupWithItEvenAfterItHasExited) {
  Pipe output;
  Command command = shell("sleep 1000 & echo started");
  command.output = output.write_end.get();
  EXPECT_TRUE(Process(command).await_exit(hang_limit));
  output.write_end.close();
  EXPECT_EQ(output.read_end.read_rest(), "started\n");  // the end of the file means that sleep is gone
}

TEST(Process, StartsCleanlyFromAParentWithIgnoredSignalsAndNoStandardStreams) {
  Process parent = Process::fork([] {
    for (const int number : {SIGTERM, SIGCHLD}) ::signal(number, SIG_IGN);
    for (const int stream : {0, 1, 2}) ::close(stream);
    const Completed result = run(shell("cat >&2; kill $$"), hang_limit, "text");
    return result.output == "text" && describe_status(result.wait_status) == "signal 15" ? 0 : 1;
  });
  EXPECT_EQ(parent.wait(), 0);
}

TEST(Process, IsReapedIfItsTracerThrows) {
  pid_t traced = 0;
  Command command = shell("sleep 1000");
  command.at_first_instruction = [&](pid_t stopped) {
    traced = stopped;
    throw std::runtime_error("no");
  };
  EXPECT_THROW(Process{command}, std::runtime_error);
  EXPECT_TRUE(traced == 0 || ::kill(traced, 0) != 0);  // 0: this machine forbids tracing
}

}  // namespace
}  // namespace ordeal::os
