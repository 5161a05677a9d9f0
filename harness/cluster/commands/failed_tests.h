// Finds the failed tests in the output of go test, pytest, unittest, cargo test, GoogleTest, Node.js and TAP, and the
// failed assertions of threads. Pure; one thread at a time.
//
// A description becomes a fingerprint, so it quotes the failed statement where the message would contain values:
//
//   --- FAIL: TestSum (0.00s)              "TestSum: total is 990"
//       sum_test.go:58: total is 990
//   ______ test_keys ______                "test_keys: assert found == written"
//   >       assert found == written

#pragma once

#include <map>
#include <string>
#include <vector>

namespace ordeal::harness {

class FailedTests {
 public:
  void observe(std::string line);                                // as printable() returns it
  std::vector<std::string> descriptions() const;                 // of the first 20
  bool has_failed_thread() const { return has_failed_thread_; }  // which does not change a program's exit status
  bool ran_nothing() const { return has_skipped_ && !has_passed_ && failures_.empty(); }

 private:
  struct Failure {
    std::string name{}, reason{}, exception{};
  };
  void observe_python(const std::string& line);
  void add(Failure failure);

  std::vector<Failure> failures_;
  bool is_in_last_ = false;                    // whether the lines still describe the last failure
  std::string running_;                        // the Go test that is logging
  std::map<std::string, std::string> logged_;  // by Go test, its last message, which precedes its result with -v
  std::size_t indentation_ = 0;                // of the last failure in TAP
  int dying_threads_ = 0;
  bool has_sections_ = false, has_failed_thread_ = false, has_skipped_ = false, has_passed_ = false;
};

}  // namespace ordeal::harness
