#include "harness/verdict/sanitizer_finding.h"

#include <gmock/gmock.h>

#include "harness/record/directory/run_directory.h"
#include "harness/verdict/stage_findings.h"
#include "harness/verdict/testing/decided.h"
#include "nemesis/inject/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

// `crash` and `alarm` are what the other checks have found; empty: nothing.
Results with_reports_in(const std::string& log, const std::string& crash = "", const std::string& alarm = "") {
  const nemesis::TemporaryDirectory run;
  create_directories(run.path() / "nodes/n1");
  write_file(run.path() / "nodes/n1/stderr.log", log);
  std::vector<Violation> violations = crashes_among({{"n1", {}, crash.empty(), "exit status 1", {crash}}}, {});
  if (!alarm.empty()) violations.push_back(alarm_with(alarm));
  std::ranges::move(sanitizer_violations(read_sanitizer_reports(run.path())), std::back_inserter(violations));
  return decided(violations);
}

constexpr const char* use_after_free_report =
    R"(==7==ERROR: AddressSanitizer: heap-use-after-free on address 0x60 at pc 0x55
    #0 0x7f in __interceptor_memcpy ../sanitizer_common_interceptors.inc:827
    #1 0x55 in append /src/log.c:18
)";

TEST(SanitizerReports, AreNamedByTheirKindAndTheirCode) {
  const std::pair<const char*, std::string> cases[] = {
      {use_after_free_report, "heap-use-after-free-in-append"},
      {R"(WARNING: DATA RACE
Write at 0x00c0 by goroutine 6:
  runtime.mapassign()
      /go/src/runtime/map.go:578 +0x0
  example.org/kv.(*Store).Put()
Previous read at 0x00c0 by main goroutine:
  example.org/kv.(*Store).Get.func1()
Goroutine 6 (running) created at:
  main.main()
)",
       "data-race-in-kv-store-get-func1-and-kv-store-put"},
      {R"(WARNING: ThreadSanitizer: data race (pid=9)
  Write of size 4 at 0x55 by main thread:
    #0 Log::append(int, int) /src/log.cc:7 (server+0x11d1)
  Previous write of size 4 at 0x55 by thread T1:
    #0 <null> <null> (server+0x12aa)
)",
       "data-race-in-log-append-int-int-and-server-0x12aa"},
      {"\x1b[1m../log.c:20:19:\x1b[31m runtime error: index 7 out of bounds for type 'int [4]'\n",
       "index-out-of-bounds-for-type-in-log-c-20"},
      {"(/opt/kv+0x12): runtime error: division by zero\n", "division-by-zero-in-kv-0x12"},
      {"server.go:12: runtime error: index out of range, recovered\n", ""},
      {"http: panic serving 10.0.0.1:50162: runtime error: invalid memory address or nil pointer dereference\n", ""},
      {"==7==ERROR: LeakSanitizer: detected memory leaks\n", ""},
      {"built with ThreadSanitizer: yes; no DATA RACE so far\n", ""}};
  for (const auto& [log, name] : cases) {
    const Results results = with_reports_in(std::string(log) + log);
    EXPECT_EQ(results.fingerprint, name.empty() ? "" : "sanitizers/" + name + "/any-fault");
    EXPECT_THAT(results.other_fingerprints, testing::IsEmpty());
  }
}

TEST(SanitizerReports, ExplainTheCrashAndTheAlarmThatTheyCause) {
  const std::string log = use_after_free_report, header = log.substr(0, log.find('\n')),
                    end = "--- ordeal: n1 ended at 1.000 s: exit status 1, unexpectedly\n";
  const Results crashed = with_reports_in(log + end, "ABORTING"), alarmed = with_reports_in(log, "", header);
  for (const Results& results : {crashed, alarmed}) {
    EXPECT_EQ(results.fingerprint, "sanitizers/heap-use-after-free-in-append/any-fault");
    EXPECT_EQ(results.failures.size(), 1U);
  }
  EXPECT_EQ(with_reports_in(log, "ABORTING", "slow disk").failures.size(), 3U) << "the node outlived the report";
}

}  // namespace

}  // namespace ordeal::harness
