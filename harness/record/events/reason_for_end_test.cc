#include "harness/record/events/reason_for_end.h"

#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

TEST(ReasonForEnd, IsTheLineThatAnnouncesItWhateverFollows) {
  struct Case {
    const char* name;
    std::vector<std::string> lines;
    std::string reason;
  };
  std::vector<std::string> busy(60, "served");
  busy.front() = "n2 failed to answer";
  const Case cases[] = {
      {"an error of long ago", busy, "served"},
      {"nothing was written", {}, ""},
      {"Go", {"term 5", "panic: term went back", "", "goroutine 1 [running]:", "main.vote()"}, "panic: term went back"},
      {"Go, while it panicked", {"panic: first", "\tpanic: second", "main.vote()"}, "\tpanic: second"},
      {"C++",
       {"terminate called after throwing an instance of 'std::runtime_error'", "  what():  disk full"},
       "  what():  disk full"},
      {"C",
       {"raftd: log.cc:7: append: Assertion `index == 4' failed."},
       "raftd: log.cc:7: append: Assertion `index == 4' failed."},
      {"a logger that writes JSON",
       {R"({"level":"fatal","msg":"no peer"})", "bye"},
       R"({"level":"fatal","msg":"no peer"})"},
      {"Python", {"Traceback (most recent call last):", "  File \"a.py\"", "ValueError: 7", ""}, "ValueError: 7"},
      {"a usual line before a plain end", {"leader of term 5", "good bye"}, "good bye"},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.name);
    EXPECT_EQ(reason_for_end(c.lines), c.reason);
  }
}

TEST(CrashedDuringSetup, IsACrashThatTheCommandLineAndTheMachineDoNotExplain) {
  const struct {
    const char* status;
    std::vector<std::string> lines;
    bool crashed;
  } cases[] = {
      {"signal 11", {}, true},
      {"signal 11", {"snapshot: No such file or directory", "starting with an empty log"}, true},
      {"signal 6", {"kvd: log.c:12: append: Assertion `n > 0' failed."}, true},
      {"exit status 139", {"Segmentation fault"}, true},
      {"exit status 2", {"panic: runtime error: index out of range", "goroutine 1 [running]:"}, true},
      {"exit status 101", {"thread 'main' panicked at src/log.rs:3:5:"}, true},
      {"exit status 2", {"panic: listen tcp :8100: bind: address already in use"}, false},
      {"signal 6", {"terminate called after throwing", "  what():  unrecognised option '--idd'"}, false},
      {"exit status 1", {"error: unknown flag --idd"}, false},
      {"exit status 127", {"sh: kvd: not found"}, false},
      {"exit status 0", {}, false},
      {"signal 9", {}, false},
  };
  for (const auto& [status, lines, crashed] : cases) {
    EXPECT_EQ(crashed_during_setup(status, lines), crashed) << status << ": " << reason_for_end(lines);
  }
}

TEST(ProgrammingError, IsWhatNoFaultCanAskFor) {
  for (const char* cause : {"panic: runtime error: index out of range [3]", "panic: assertion failed: durable <= last",
                            "panic: send on closed channel", "fatal error: sync: unlock of unlocked mutex",
                            "free(): double free detected in tcache 2", "  what():  bad optional access",
                            "assertion `left == right` failed", "called `Option::unwrap()` on a `None` value",
                            "internal error: entered unreachable code"})
    EXPECT_TRUE(is_programming_error(cause)) << cause;
  for (const char* cause :
       {"panic: sync /data/wal: input/output error", "fatal error: cannot write", "  what():  No space left on device",
        "called `Result::unwrap()` on an `Err` value: Os { code: 5 }"})
    EXPECT_FALSE(is_programming_error(cause)) << cause;
}

TEST(FinalCrashLine, MayBeFollowedByALaunchersLineButNotByAnotherCause) {
  const std::pair<std::vector<std::string>, bool> table[] = {
      {{"failpoint a", "start.sh: the server failed with status 2"}, true},
      {{"failpoint a", "FATAL: server exited with status 2"}, true},
      {{"failpoint a", "make: *** [Makefile:3: run] Error 134"}, true},
      {{"panic: failpoint a", "", "goroutine 1 [running]:", "main.main()", "start.sh: the server has failed"}, true},
      {{"failpoint a", "error: cannot open the database"}, false},
      {{"panic: failpoint a", "fatal error: concurrent map writes"}, false}};
  for (const auto& [lines, is_failpoint] : table)
    EXPECT_EQ(final_crash_line(lines, {}, "failpoint a").has_value(), is_failpoint) << lines.back();
}

TEST(DeclaredMessage, CountsOnlyNearTheEndAndWithoutAnotherCrash) {
  using Streams = std::vector<std::vector<std::string>>;
  const std::pair<Streams, bool> table[] = {
      {{{"WARN giving up now", "FATAL exit -22", "  at a frame"}}, true},
      {{{"WARN giving up now"}, {"FATAL exit -22"}}, true},
      {{{}, {"panic: giving up", "", "goroutine 1 [running]:"}}, true},
      {{{"WARN giving up now", "panic: nil map"}}, false},
      {{{"WARN giving up now"}, {"panic: nil map"}}, false},
      {{{"giving up", "Traceback (most recent call last):", "  File \"a.py\"", "KeyError: 3"}}, false}};
  for (const auto& [streams, counts] : table)
    EXPECT_EQ(ends_with_message(streams, "giving up"), counts) << streams.back().back();
  std::vector<std::string> lines(11, "elected");
  lines.front() = "WARN giving up now";
  EXPECT_FALSE(ends_with_message(Streams{lines}, "giving up"));
}

}  // namespace
}  // namespace ordeal::harness
