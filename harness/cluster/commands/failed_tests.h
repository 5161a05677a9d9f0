// Finds the failed tests in the output of a test runner: go test, pytest, unittest, cargo test, GoogleTest and TAP.
// Pure; one thread at a time.
//
//   --- FAIL: TestSum (0.00s)                     "TestSum: total is 990"
//       sum_test.go:58: total is 990
//   FAILED t.py::test_keys - KeyError: 'a'        "t.py::test_keys: KeyError: 'a'"

#pragma once

#include <string>
#include <vector>

namespace ordeal::harness {

class FailedTests {
 public:
  void observe(const std::string& line);
  std::vector<std::string> descriptions() const;  // of the first 20

 private:
  struct Failure {
    std::string name, reason;
  };
  std::vector<Failure> failures_;
  std::string logged_;       // the last message of the current Go test, which precedes its result with -v
  bool is_in_last_ = false;  // whether Go's messages belong to the last failure
};

}  // namespace ordeal::harness
