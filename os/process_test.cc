#include "os/process.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <stdexcept>
#include <system_error>
#include <thread>
#include <tuple>
#include "os/exit_status.h"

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

TEST(ExitStatus, IsParsedOnceFromItsStoredForm) {
  const std::tuple<ExitStatus, std::optional<int>, std::optional<int>, bool> rows[]{{"exit status 0", 0, {}, false},
                                                                                    {"exit status 134", 134, {}, true},
                                                                                    {"signal 6", {}, 6, true},
                                                                                    {"signal 11", {}, 11, false},
                                                                                    {"never started", {}, {}, false}};
  for (const auto& [status, code, signal, aborted] : rows) {
    EXPECT_EQ(status.code(), code) << status.text();
    EXPECT_EQ(status.signal(), signal) << status.text();
    EXPECT_EQ(status.means_signal(SIGABRT), aborted) << status.text();
  }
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

void make_call_fail(unsigned call, unsigned error) {
  sock_filter code[] = {{BPF_LD | BPF_W | BPF_ABS, 0, 0, 0},
                        {BPF_JMP | BPF_JEQ, 0, 1, call},
                        {BPF_RET, 0, 0, SECCOMP_RET_ERRNO | error},
                        {BPF_RET, 0, 0, SECCOMP_RET_ALLOW}};
  const sock_fprog program{std::size(code), code};
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) != 0)
    ::_exit(9);
}

TEST(Process, RunsOnAKernelWithoutPidfds) {
  Process parent = Process::fork([] {
    make_call_fail(SYS_pidfd_open, ENOSYS);
    return run(shell("echo text"), hang_limit).output == "text\n" ? 0 : 1;
  });
  EXPECT_EQ(parent.wait(), 0);
}

TEST(Process, LeavesNoChildBehindIfDescriptorsRunOut) {
  Process parent = Process::fork([] {
    make_call_fail(SYS_epoll_create1, EMFILE);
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
