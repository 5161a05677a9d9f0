#include "harness/record/logs/crash_signature.h"

#include <gtest/gtest.h>

#include "harness/record/events/crash_report.h"

namespace ordeal::harness {
namespace {

TEST(CrashSignature, IsTheMessageOrElseTheTopOfTheStack) {
  std::vector<std::string> survived(200, "12:00:01 served");
  survived.front() = "panic: recovered in a handler";
  const struct {
    const char* status;
    std::vector<std::string> lines;
    int cause;  // -1: none
    const char* signature;
  } cases[] = {
      {"signal 6",
       {"!!!!", "KV PANIC", "!!!!", "", "FileFlush() failed", "=== BUG REPORT START ===",
        "7:M 28 Dec 2026 21:47:54.228 # kv crashed by signal: 6", "Suspect RAM error? Use --test-memory."},
       4,
       "fileflush-failed"},
      {"signal 6", {"fsync failed", "=== BUG REPORT ===", "crashed by signal: 6", "RAM error?"}, 0, "fsync-failed"},
      {"signal 11",
       {"7:M 28 Dec 2026 21:47:54.228 # === ASSERTION FAILED ===", "Object type: 0",
        "7:M 28 Dec 2026 21:47:54.228 # ==> db.c:183 'added' is not true", "crashed by signal: 11"},
       2,
       "added-is-not-true"},
      {"signal 11",
       {"connect failed", "crashed by signal: 11", "Failed assertion: <no assertion failed>", "kv(reply+0x0)[0x56a0]",
        "Backtrace:", "kv(sigsegvHandler+0xb2)[0x5628]", "/lib/libc.so.6(+0x3c050)[0x7f50]", "kv(reply+0x0)[0x56a0]",
        "kv(apply+0xf)[0x5686]"},
       1,
       "sigsegv-in-reply-apply"},
      {"signal 6",
       {"kv: /src/log.cc:7: void kv::Log::append(kv::Entry): Assertion `index == last' failed."},
       0,
       "append-assertion-index-last-failed"},
      {"signal 6",
       {"terminate called after throwing an instance of 'Full'", "  what():  disk full"},
       1,
       "what-disk-full"},
      {"exit status 2",
       {"panic: tocommit(17) is out of range", "", "goroutine 1 [running]:", "main.vote(0xc0)"},
       0,
       "panic-tocommit-is-out-of-range"},
      {"exit status 2",
       {"panic: runtime error: invalid memory address", "[signal SIGSEGV: segmentation violation]",
        "goroutine 9 [running]:", "example.org/kv/raft.(*node).vote(0x0, {0x1, 0x2})", "\t/src/raft.go:7 +0x1d", "",
        "goroutine 1 [select]:", "main.main()"},
       0,
       "runtime-error-invalid-memory-in-vote"},
      {"exit status 101",
       {"thread 'main' panicked at src/log.rs:3:5:", "called `Option::unwrap()` on a `None` value",
        "stack backtrace:", "   1: core::panicking::panic", "   2: kv::log::truncate::h0123456789abcdef"},
       1,
       "unwrap-in-truncate"},
      {"exit status 1",
       {"Exception in thread \"main\" java.lang.RuntimeException: stopped", "\tat kv.Main.run(Main.java:3)",
        "Caused by: java.lang.NullPointerException", "\tat java.base/java.util.TreeMap.get(TreeMap.java:1)",
        "\tat kv.Log.term(Log.java:9)"},
       2,
       "nullpointerexception-in-term"},
      {"exit status 1",
       {"OSError: handled", "Traceback (most recent call last):", "  File \"/a.py\", line 9, in serve", "    vote()",
        "  File \"/a.py\", line 3, in vote", "    peers[name]", "    ~~~~~^^^^^^", "KeyError: 'alice'"},
       7,
       "keyerror-in-vote-serve"},
      {"exit status 1",
       {"==7==ERROR: AddressSanitizer: heap-use-after-free on address 0x60", "    #0 0x4f in __asan_memcpy",
        "    #1 0x5a in kv::Log::at(int) /src/log.cc:3", "SUMMARY: AddressSanitizer: heap-use-after-free"},
       0,
       "addresssanitizer-heap-use-after-free-in-at"},
      {"exit status 101",
       {"thread 'main' panicked at /home/a/.cargo/registry/raft-0.9/src/engine/mod.rs:31:5:",
        "called `Option::unwrap()` on a `None` value", "note: run with `RUST_BACKTRACE=1` to display a backtrace"},
       1,
       "called-option-unwrap-on-none-value-in-engine-31"},
      {"exit status 101",
       {"thread 'worker' panicked at src/log.rs:3:5:", "assertion failed: index <= last"},
       1,
       "assertion-failed-index-last-in-log"},
      {"exit status 1",
       {"Exception in thread \"main\" java.lang.IllegalStateException: gap after entry 7",
        "\tat kv.Log.add(Log.java:3)"},
       0,
       "illegalstateexception-gap-after-entry-in-add"},
      {"exit status 2",
       {"12:00:00 fatal: checksum mismatch", "12:00:01 elected", "panic: bad term"},
       2,
       "panic-bad-term"},
      {"exit status 1",
       {R"({"level":"fatal","msg":"discovery failed","error":"wal: crc mismatch"})"},
       0,
       "discovery-failed-wal-crc-mismatch"},
      {"exit status 101",
       {"thread 'main' panicked at src/log.rs:31:5:", "called `Option::unwrap()` on a `None` value",
        "stack backtrace:", "   0: __rustc::rust_begin_unwind"},
       1,
       "called-option-unwrap-on-none-value-in-log-31"},
      {"exit status 1", {"cannot open /run/7/wal", "shutting down"}, 0, "cannot-open"},
      {"signal 11", {"connect failed"}, -1, "sigsegv"},
      {"signal 9", {"ValueError: handled"}, -1, "sigkill"},
      {"exit status 0", survived, -1, "exit"},
  };
  for (const auto& [status, lines, cause, signature] : cases) {
    NodeExit exit{.node = "n1", .status = status, .last_lines = lines};
    for (const char* source : {"the output", "its excerpt"}) {
      EXPECT_EQ(crash_report(exit).cause, cause < 0 ? "" : lines[static_cast<std::size_t>(cause)]) << source;
      EXPECT_EQ(crash_signature(exit), signature) << source;
      exit.last_lines = crash_report(exit).excerpt;
    }
  }
}

TEST(LineSignature, IgnoresWhatDiffersBetweenRuns) {
  for (const char* line : {"nodes/n1/stdout.log:7: 17:M 28 Dec 2026 21:47:08.882 # lost entry 17",
                           "9:C 01 Jan 2027 00:00:00.000 n2 lost entry 0xdeadbeef \"apple\" /tmp/store/wal",
                           "2026-12-24T09:05:18.079Z raft.go:12 \\x1b[31mlost entry 10.77.0.2:7000 after 3ms",
                           R"({"level":"warn","msg":"lost entry","member":"abc"})"}) {
    const bool timed = std::string_view(line).ends_with("ms");
    EXPECT_EQ(line_signature(line), timed ? "lost-entry-after" : "lost-entry") << line;
  }
}

}  // namespace
}  // namespace ordeal::harness
