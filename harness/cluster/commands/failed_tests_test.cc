#include "harness/cluster/commands/failed_tests.h"

#include <gtest/gtest.h>

#include <sstream>

namespace ordeal::harness {
namespace {

TEST(FailedTests, AreFoundInTheOutputOfEachRunner) {
  const std::pair<const char*, std::vector<std::string>> rows[]{
      {"--- FAIL: TestA (0.00s)\n    a_test.go:3: began\n    a_test.go:5: lost\n--- FAIL: TestB (0.1s)\nFAIL",
       {"TestA: lost", "TestB"}},
      {"=== RUN   TestA\n    a_test.go:3: fine\n--- PASS: TestA (0s)\n=== RUN   TestB\n    a_test.go:9: lost\n--- "
       "FAIL: TestB (0s)\n"
       "=== RUN   TestC\n    a_test.go:20: fine\n--- PASS: TestC (0s)",
       {"TestB: lost"}},
      {"--- FAIL: TestA (0s)\n    --- FAIL: TestA/one (0s)\n        a_test.go:7: stale", {"TestA/one: stale"}},
      {"FAILED t.py::test_a[x - y] - assert 1 == 2\nERROR t.py::T::test_b\n=== 1 failed ===",
       {"t.py::test_a[x - y]: assert 1 == 2", "t.py::T::test_b"}},
      {"FAIL: test_a (t.Bank.test_a)\nFAILED (failures=1)", {"test_a"}},
      {"test bank::sums ... FAILED\ntest result: FAILED. 0 passed", {"bank::sums"}},
      {"[  FAILED  ] Bank.Sums (0 ms)\n[  FAILED  ] 1 test, listed below:\n[  FAILED  ] Bank.Sums", {"Bank.Sums"}},
      {"ok 1 reads\nnot ok 2 - sums match\nnot ok 3 later # TODO", {"sums match"}},
      {"ERROR: request failed (timeout)\nFAIL: lost 3 keys\nFAILED to connect", {}}};
  for (const auto& [output, expected] : rows) {
    FailedTests tests;
    std::istringstream lines(output);
    for (std::string line; std::getline(lines, line);) tests.observe(line);
    EXPECT_EQ(tests.descriptions(), expected) << output;
  }
}

}  // namespace
}  // namespace ordeal::harness
