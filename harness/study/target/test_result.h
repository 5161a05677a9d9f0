// The result of one test of `ordeal targets check`, and its text. Any thread.

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace ordeal::harness {

// Raw text: to_text() redacts, escapes and shortens it.
struct TracedRequest {
  std::string request;
  std::string response;  // or the reason why none came
  bool operator==(const TracedRequest&) const = default;
};

enum class TestStatus : std::uint8_t { passed, failed, skipped };

struct TargetTestResult {
  TestStatus status = TestStatus::passed;
  std::string label;                      // "register"
  std::string text;                       // "cas [1, 2]: ok"
  std::vector<TracedRequest> requests{};  // those that explain a failure, oldest first
  std::string hint{};
  std::vector<std::string> advice{};  // what the user should change even if all tests pass
  bool operator==(const TargetTestResult&) const = default;
};

using ReportTest = std::function<void(const TargetTestResult&)>;

// Complete lines of bounded length, without secrets or control characters. Only a failure shows its requests and hint:
//
//   FAIL   register     write 1: info: http-500; expected ok
//                       request:  PUT http://10.77.0.1:8100/kv/1 1
//                       response: HTTP 500 disk full
std::string to_text(const TargetTestResult& result);

}  // namespace ordeal::harness
