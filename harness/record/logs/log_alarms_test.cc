#include "harness/record/logs/log_alarms.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>

#include "harness/record/redaction/secrets.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {

void PrintTo(const LogAlarm& alarm, std::ostream* out) {
  *out << alarm.node << " " << alarm.file << ":" << alarm.line << ": " << alarm.text;
}

namespace {

using namespace std::string_literals;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

const std::vector<std::string> alarms = {"panic:", "Assertion"};

TEST(LogAlarms, EveryLineThatHoldsAnAlarmIsFoundInTheOrderOfNodeFileAndLine) {
  TemporaryDirectory run;
  run.write("nodes/n10/stderr.log", "panic: ten");
  run.write("nodes/n2/stdout.log", "fine\nan Assertion, and panic: too\n");
  run.write("nodes/n2/stderr.log", "\n\npanic: two\nPANIC: \npanic : \n");
  run.write("nodes/n3/stdout.log", "fine\nAssertion output will be sent to: \"antithesis-1.jsonl\"\n");
  run.write("nodes/n3/data/stderr.log", "panic: not a log\n");
  EXPECT_THAT(scan_logs(run.path(), alarms),
              ElementsAre(LogAlarm{"n2", "nodes/n2/stderr.log", 3, "panic: two"},
                          LogAlarm{"n2", "nodes/n2/stdout.log", 2, "an Assertion, and panic: too", "",
                                   "an-assertion-and-panic-too"},
                          LogAlarm{"n10", "nodes/n10/stderr.log", 1, "panic: ten"}));
}

TEST(LogAlarms, ThatBeginAPanicAreNamedByItsCauseAlsoAfterManyOthers) {
  const auto python = [](const std::string& function, const std::string& error) {
    return "Traceback (most recent call last):\n  File \"kv.py\", line 3, in " + function + "\n    x()\n" + error +
           "\n";
  };
  std::string log;
  for (int i = 0; i < 30; ++i) log += python("apply", "KeyError: 7");
  log += python("compact", "AssertionError") +
         "thread 'worker' panicked at src/log.rs:3:5:\nassertion failed: index <= last\nnote: run with a backtrace\n"
         "12:00:00 http: panic serving 10.77.0.254:50162: runtime error: invalid memory address\n"
         "goroutine 43 [running]:\npanic({0x7cbd80?, 0xba51e0?})\n\t/go/panic.go:860\nmain.compact()\n\t/kv.go:11\n"
         "12:00:01 panic mode is off\n"
         "12:00:02 panic in the updater\njava.lang.NullPointerException\n\tat kv.Log.add(Log.java:3)\n";
  TemporaryDirectory run;
  run.write("nodes/n1/stderr.log", log);
  std::vector<std::string> signatures;
  for (const LogAlarm& alarm : scan_logs(run.path(), {"Traceback", "panic"}, 1)) signatures.push_back(alarm.signature);
  EXPECT_THAT(signatures, ElementsAre("keyerror-in-apply", "assertionerror-in-compact",
                                      "assertion-failed-index-last-in-log", "runtime-error-invalid-memory-in-compact",
                                      "panic-mode-is-off", "nullpointerexception-in-add"));
}

TEST(LogAlarms, PatternsAreFoundBesideTexts) {
  TemporaryDirectory run;
  const std::string filler(200'000, 'x');
  run.write("nodes/n1/stderr.log", "12:00 FATAL no quorum\nnot FATAL: /store/FATAL here\n0 errors\n7 errors\n" +
                                       filler + "9 errors" + filler + "\n--- ordeal: starting n1: server --7 errors\n");
  const auto lines = [&](const std::vector<std::string>& alarms, const std::vector<std::string>& patterns) {
    std::vector<std::size_t> found;
    for (const LogAlarm& alarm : scan_logs(run.path(), alarms, 20, patterns)) found.push_back(alarm.line);
    return found;
  };
  EXPECT_THAT(lines({}, {R"(^\S+ FATAL )"}), ElementsAre(1));
  EXPECT_THAT(lines({}, {R"([1-9]\d* errors)"}), ElementsAre(4, 5));
  EXPECT_THAT(lines({"quorum"}, {R"(^[1-9]\d* errors$)"}), ElementsAre(1, 4));
  EXPECT_THAT(lines({}, {"^x", "^9"}), ElementsAre(5));  // only at the beginning of a line, not of a piece of one
  EXPECT_THAT(lines({}, {"^9"}), IsEmpty());
}

TEST(LogAlarms, WhatTheHarnessWroteIsNoAlarm) {
  TemporaryDirectory run;
  run.write("nodes/n1/stderr.log", "--- ordeal: starting n1 at 0.1 s: raftd --say=panic:\n");
  EXPECT_THAT(scan_logs(run.path(), alarms), IsEmpty());
}

// A server that stops itself because its disk failed says so; in Go, that is a panic.
TEST(LogAlarms, WhatANodeWritesWhenItWasFreeToEndIsExcusedUnlessItCrashes) {
  const std::string start = "--- ordeal: starting n1 at 1.0 s: server\n";
  const std::string may_end = "--- ordeal: from 2.0 s on n1 may end: its disk failed a call\n";
  const std::string disk_error = "--- ordeal: from 2.0 s on n1 may end: a disk error was injected\n";
  const std::string survived = "--- ordeal: the node has kept serving, so it may no longer end\n";
  struct Case {
    const char* about;
    std::string log;
    std::vector<std::string> excuses;  // of the alarms, in order
  };
  const std::vector<Case> cases = {
      {"it stops itself",
       start + may_end + "panic: EIO\n--- ordeal: n1 (pid 7) ended at 2.1 s: exit status 2\n",
       {"its disk failed a call"}},
      {"it still runs", start + may_end + "panic: EIO\n", {"its disk failed a call"}},
      {"it panicked before", start + "panic: nil\n" + may_end, {""}},
      {"it crashes",
       start + may_end + "panic: EIO\n--- ordeal: n1 (pid 7) ended at 2.1 s: signal 11, unexpectedly\n",
       {""}},
      {"the disk failed in an earlier life",
       start + may_end + "--- ordeal: n1 (pid 7) ended at 2.1 s: signal 9\n" + start + "panic: nil\n",
       {""}},
      {"a later life crashes",
       start + may_end + "panic: EIO\n" + start + "panic: nil\n--- ordeal: n1 ended: signal 11, unexpectedly\n",
       {"its disk failed a call", ""}},
      {"it crashes long after the error",
       start + disk_error + "panic: a\n" + survived + "panic: nil\n--- ordeal: n1 ended: signal 11, unexpectedly\n",
       {"a disk error was injected", ""}},
      {"it names the error long afterwards",
       start + disk_error + survived + "panic: no space left on device\n",
       {"a disk error was injected"}},
      {"it exits by design",
       "--- ordeal: the node may exit by design with giving up\n" + start +
           "panic: a\ngiving up\npanic: exit\n--- ordeal: n1 ended: signal 6, as it announced\n",
       {"", "it announces an expected exit"}},
  };
  for (const Case& one : cases) {
    SCOPED_TRACE(one.about);
    TemporaryDirectory run;
    run.write("nodes/n1/stderr.log", one.log);
    std::vector<std::string> excuses;
    for (const LogAlarm& alarm : scan_logs(run.path(), alarms)) excuses.push_back(alarm.permitted_because);
    EXPECT_EQ(excuses, one.excuses);
  }
}

TEST(LogAlarms, AFloodOfExcusedLinesHidesNoAlarmAfterIt) {
  TemporaryDirectory run;
  std::string log = "--- ordeal: starting n1\n--- ordeal: from 2.0 s on n1 may end: its disk failed a call\n";
  for (int i = 0; i < 100; ++i) log += "panic: EIO\n";
  run.write("nodes/n1/stderr.log", log + "--- ordeal: starting n1\npanic: nil\n");
  const std::vector<LogAlarm> found = scan_logs(run.path(), alarms, 3);
  EXPECT_EQ(found.size(), 4U);
  EXPECT_EQ(found.back(), (LogAlarm{"n1", "nodes/n1/stderr.log", 104, "panic: nil"}));
}

// The data folder of the mutant wal-corrupt-truncate has the mutant's name in its path, which must raise no alarm.
TEST(LogAlarms, AFolderMayBeCalledAnything) {
  struct Case {
    const char* line;
    bool alarm;
  };
  const std::vector<Case> cases = {
      {"info recovered from /store/wal-corrupt-truncate/nodes/n1/data: term 3", false},
      {"starting ./corrupt/raftd --data=/corrupt", false},
      {"\"dir\":\"/corrupt/x\"", false},
      {"corrupt log: /store/wal-1.log at offset 7", true},
      {"/store/wal-corrupt/wal-1.log is corrupt", true},
      {"/store/a: corrupt", true},
      {"corrupted", true},
      {"error opening /etc/fatal now", true},
  };
  for (const Case& one : cases) {
    TemporaryDirectory run;
    run.write("nodes/n1/stderr.log", one.line + "\n"s);
    EXPECT_EQ(scan_logs(run.path(), {"corrupt", "/etc/fatal"}).size(), one.alarm ? 1U : 0U) << one.line;
  }
}

TEST(LogAlarms, NothingIsFoundWithoutAlarmsOrLogs) {
  TemporaryDirectory run;
  EXPECT_THAT(scan_logs(run.path(), alarms), IsEmpty());
  run.write("nodes/n1/stderr.log", "panic: at once\n");
  EXPECT_THAT(scan_logs(run.path(), {}), IsEmpty());
  EXPECT_THAT(scan_logs(run.path(), {""}), IsEmpty());
}

TEST(LogAlarms, OfEachNodeOnlyTheFirstAreKept) {
  TemporaryDirectory run;
  std::string many;
  for (int i = 0; i < 50; ++i) many += "panic: " + std::to_string(i) + "\n";
  run.write("nodes/n1/stderr.log", many);
  run.write("nodes/n1/stdout.log", many);
  run.write("nodes/n2/stderr.log", "panic: 0\n");
  run.write("nodes/n2/stdout.log", many);
  const std::vector<LogAlarm> found = scan_logs(run.path(), alarms, 2);
  EXPECT_THAT(found, ElementsAre(LogAlarm{"n1", "nodes/n1/stderr.log", 1, "panic: 0"},
                                 LogAlarm{"n1", "nodes/n1/stderr.log", 2, "panic: 1"},
                                 LogAlarm{"n2", "nodes/n2/stderr.log", 1, "panic: 0"},
                                 LogAlarm{"n2", "nodes/n2/stdout.log", 1, "panic: 0"}));
}

// A line is read in pieces of 64 KiB; the alarm may be anywhere, also across two pieces.
TEST(LogAlarms, AnAlarmIsFoundOnceWhereverItStandsInALongLine) {
  TemporaryDirectory run;
  for (std::size_t before = 2 * 65536 - 8; before < 2 * 65536 + 3; ++before) {
    SCOPED_TRACE(before);
    run.write("nodes/n1/stderr.log",
              "\n" + std::string(before, '.') + "panic:" + std::string(200000, '.') + "\npanic: b");
    const std::vector<LogAlarm> found = scan_logs(run.path(), alarms);
    ASSERT_EQ(found.size(), 2u);
    EXPECT_EQ(found[0].line, 2u);
    EXPECT_THAT(found[0].text, ::testing::MatchesRegex("\\.\\.\\.\\.+panic:\\.*\\.\\.\\."));
    EXPECT_LT(found[0].text.size(), 1000u);
    EXPECT_EQ(found[1], (LogAlarm{"n1", "nodes/n1/stderr.log", 3, "panic: b"}));
  }
}

TEST(LogAlarms, BinaryJunkIsSearchedAndShownEscaped) {
  TemporaryDirectory run;
  run.write("nodes/n1/stdout.log", "\x00\xff\x1b[31m\npanic: \x00\xfe\x1b"s + "\n"s);
  EXPECT_THAT(scan_logs(run.path(), alarms),
              ElementsAre(LogAlarm{"n1", "nodes/n1/stdout.log", 2, "panic: \\x00\\xfe\\x1b"}));
}

TEST(LogAlarms, ALogThatCannotBeReadIsAnError) {
  TemporaryDirectory run;
  std::filesystem::create_directories(run.path() / "nodes/n1/stderr.log");
  EXPECT_THROW(scan_logs(run.path(), alarms), std::runtime_error);
}

TEST(LogAlarms, RedactionNeitherHidesNorCreatesAnAlarm) {
  add_secret("kvstore_1");
  const std::vector<std::string> texts{"***", "kvstore_1 lost"}, patterns{"kvstore_1 .* corrupt"};
  const TemporaryDirectory run;
  run.write("nodes/n1/stdout.log", "opened kvstore_1\n");
  run.write("nodes/n1/stderr.log", "kvstore_1 is fine\nkvstore_1 \"log\" is corrupt\nkvstore_1 lost it\n");
  for (const char* log : {"nodes/n1/stdout.log", "nodes/n1/stderr.log"})
    redact_log(run.path() / log, {texts, patterns});
  EXPECT_THAT(scan_logs(run.path(), texts, 20, patterns),
              ElementsAre(LogAlarm{"n1", "nodes/n1/stderr.log", 2, "********* \"log\" is corrupt"},
                          LogAlarm{"n1", "nodes/n1/stderr.log", 3, "********* lost it"}));
  for (const auto& file : std::filesystem::directory_iterator(run.path() / "nodes/n1"))
    EXPECT_EQ(content_of(file).find("kvstore_1"), std::string::npos) << file;
}

TEST(LogAlarms, AlarmsThatWereOnlyPartlyStoredAreAnError) {
  add_secret("kvstore_2");
  const std::vector<std::string> texts{"kvstore_2 lost"};
  const TemporaryDirectory run;
  run.write("nodes/n1/stderr.log", "kvstore_2 lost it\n");
  redact_log(run.path() / "nodes/n1/stderr.log", {texts, {}});
  for (const unsigned size : {12U, 2U, 0U}) {
    std::filesystem::resize_file(run.path() / "nodes/n1/stderr.alarms", size);
    EXPECT_THROW(scan_logs(run.path(), texts), std::runtime_error) << size;
  }
}

}  // namespace
}  // namespace ordeal::harness
