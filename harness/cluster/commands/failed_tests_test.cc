#include "harness/cluster/commands/failed_tests.h"

#include <gtest/gtest.h>

#include <sstream>

namespace ordeal::harness {
namespace {

FailedTests in(const char* output) {
  FailedTests tests;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) tests.observe(line);
  return tests;
}

TEST(FailedTests, AreFoundInTheOutputOfEachRunner) {
  const std::pair<const char*, std::vector<std::string>> rows[]{
      {"--- FAIL: TestA (0.00s)\n    a_test.go:3: began\n    a_test.go:5: lost\n--- FAIL: TestB (0.1s)\nFAIL",
       {"TestA: lost", "TestB"}},
      {"=== RUN   TestA\n    a_test.go:3: fine\n--- PASS: TestA (0s)\n=== RUN   TestB\n    a_test.go:9: lost\n--- "
       "FAIL: TestB (0s)\n"
       "=== RUN   TestC\n    a_test.go:20: fine\n--- PASS: TestC (0s)",
       {"TestB: lost"}},
      {"--- FAIL: TestA (0s)\n    --- FAIL: TestA/one (0s)\n        a_test.go:7: stale", {"TestA/one: stale"}},
      {"=== RUN   TestA\n=== RUN   TestA/one\n    a_test.go:7: stale\n--- FAIL: TestA (0s)\n    --- FAIL: TestA/one "
       "(0s)",
       {"TestA/one: stale"}},
      {R"({"Time":"t","Action":"output","Test":"TestA","Output":"--- FAIL: TestA (0s)\n"})", {"TestA"}},
      {"___ test_a ___\n    def test_a():\n>       assert a == b\nE       assert 1 == 2\n\nt.py:3: AssertionError\n"
       "___ T.test_b ___\n>       row[1]\nE       KeyError: 1\n=== summary ===\nFAILED t.py::test_a - assert 1 == 2",
       {"test_a: assert a == b", "T.test_b: KeyError: row[1]"}},
      {R"(\x1b[31mFAILED\x1b[0m t.py::test_a[x - y] - AssertionError: ackn...)"
       "\nERROR t.py::test_b - OSError: 1",
       {"test_a[x - y]", "test_b: OSError"}},
      {"FAIL: test_a (t.Bank.test_a) (i=1)\nTraceback (most recent call last):\n  File \"t.py\", line 3, in test_a\n   "
       " self.assertEqual(a, b)\n"
       "AssertionError: 1 != 2\nFAILED (failures=1)",
       {"test_a: self.assertEqual(a, b)"}},
      {"--- FAIL: TestA/one (0s)\n--- FAIL: TestA (0s)", {"TestA/one"}},
      {"FAIL: test_a (t.Bank.test_a) [no loss]", {"test_a [no loss]"}},
      {"test bank::sums ... FAILED\ntest result: FAILED. 0 passed", {"bank::sums"}},
      {"[  FAILED  ] Bank.Sums (0 ms)\n[  FAILED  ] 1 test, listed below:\n[  FAILED  ] Bank.Sums", {"Bank.Sums"}},
      {"ok 1 reads\n    not ok 1 - sums match\nnot ok 2 - bank\nnot ok 3 later # TODO\nnot ok 4 - last",
       {"sums match", "last"}},
      {"Exception in thread Thread-1:\nTraceback (most recent call last):\n    assert a\nAssertionError: stale",
       {"a thread: AssertionError: stale"}},
      {"Exception in thread \"w\" java.lang.AssertionError: stale", {"a thread: java.lang.AssertionError: stale"}},
      {"Exception in thread Thread-1:\nOSError: reset\nAssertionError: handled", {}},
      {"ERROR: request failed (timeout)\nFAIL: lost 3 keys\nFAILED to connect", {}}};
  for (const auto& [output, expected] : rows) EXPECT_EQ(in(output).descriptions(), expected) << output;
}

TEST(FailedTests, ARunnerThatSkipsEverythingHasRunNothing) {
  for (const char* output : {"=== 6 skipped in 0.1s ===", "6 deselected in 0.01s",
                             "testing: warning: no tests to run\nPASS", "--- SKIP: TestA (0s)\nPASS"})
    EXPECT_TRUE(in(output).ran_nothing()) << output;
  for (const char* output : {"", "=== 1 passed, 5 skipped in 0.1s ===", "--- SKIP: TestA (0s)\n--- PASS: TestB (0s)",
                             "ok  a 0.1s [no tests to run]\nok  b 0.2s"})
    EXPECT_FALSE(in(output).ran_nothing()) << output;
}

}  // namespace
}  // namespace ordeal::harness
