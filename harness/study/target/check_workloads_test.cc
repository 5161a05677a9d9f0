#include "harness/study/target/check_workloads.h"

#include <gmock/gmock.h>

#include <set>

#include "harness/cluster/testing/scripted_server.h"
#include "harness/run/testing/register_stub.h"
#include "harness/spec/target/client_abilities.h"

namespace ordeal::harness {
namespace {

using testing::SizeIs;
using namespace std::chrono_literals;

std::string able(const std::string& f) {
  return why_not_able({}, f, "linearizable");
}

std::vector<TargetTestResult> of_register(std::vector<TargetTestResult> results) {
  std::erase_if(results, [](const TargetTestResult& one) { return one.label != "register"; });
  return results;
}

TEST(WorkloadExamples, PassOnACorrectServer) {
  const RegisterStub server;
  const std::vector<TargetTestResult> expected{{TestStatus::passed, "register", "write 1: ok"},
                                               {TestStatus::passed, "register", "read: ok 1"},
                                               {TestStatus::passed, "register", "cas [1, 2]: ok"},
                                               {TestStatus::passed, "register", "cas [1, 3]: fail: mismatch"},
                                               {TestStatus::passed, "register", "read: ok 2"}};
  EXPECT_EQ(of_register(check_workloads({.address = server.address()}, able, 60s)), expected);
}

TEST(EncodingHint, NamesBase64OnlyIfItExplainsTheValue) {
  EXPECT_THAT(encoding_hint("MTk=", 19, "other"), testing::HasSubstr("encoding: base64"));
  for (const checker::Value& read :
       {checker::Value("MTg="), checker::Value("19!"), checker::Value(18), checker::Value()})
    EXPECT_EQ(encoding_hint(read, 19, "other"), "other");
}

TEST(WorkloadExamples, FailWithTheExpectedOutcomeAndTheRequest) {
  const RefusingPort nobody;
  const std::vector<TargetTestResult> results = check_workloads({.address = nobody.address()}, able, 60s);
  std::set<std::string> workloads;
  for (const TargetTestResult& one : results) workloads.insert(one.label);
  EXPECT_THAT(results, SizeIs(workloads.size())) << "the first of each workload";
  EXPECT_THAT(to_text(results[0]),
              testing::MatchesRegex(
                  "  FAIL   register     write 1: fail: refused; expected ok\n.*PUT .*/kv/1 .*response: .*refused.*"));
}

TEST(WorkloadExamples, AreSkippedIfTheClientOrTheTargetDoesNotSupportThem) {
  const RegisterStub server;
  const auto no_cas = [](const std::string& f) { return f == "cas" ? "cannot" : able(f); };
  const std::vector<TargetTestResult> results =
      of_register(check_workloads({.address = server.address()}, no_cas, 60s));
  ASSERT_THAT(results, SizeIs(3));
  EXPECT_EQ(results[2], (TargetTestResult{TestStatus::skipped, "register", "cas: cannot"}));
  EXPECT_EQ(check_workloads({.address = server.address()}, able, 60s, {"register"}).front().status,
            TestStatus::skipped);
}

TEST(WorkloadExamples, FailIfAReadReturnsAnotherValue) {
  const std::string answered = http_answer(200, R"({"index":1})");
  ScriptedServer server({{ReceiveRequest{}, SendBytes{answered}},
                         {ReceiveRequest{}, SendBytes{http_answer(200, R"({"key":"1","value":"7","index":2})")}},
                         {Close{}},
                         {Close{}}});
  const std::vector<TargetTestResult> results =
      of_register(check_workloads({.address = server.address()}, able, 300ms));
  ASSERT_THAT(results, SizeIs(2));
  EXPECT_EQ(results[1].status, TestStatus::failed);
  EXPECT_EQ(results[1].text, "read: ok 7; expected ok 1");
  EXPECT_EQ(results[1].requests.at(0).response, R"(HTTP 200 {"key":"1","value":"7","index":2})");
}

}  // namespace
}  // namespace ordeal::harness
