#include "harness/study/target/test_result.h"

#include <gmock/gmock.h>

#include "harness/record/redaction/secrets.h"

namespace ordeal::harness {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

TEST(TargetTestResults, ShowRequestsAndTheHintOnlyForAFailure) {
  TargetTestResult result{TestStatus::failed, "register", "write 1", {{"SET 1 1\n", "ERR\r\n\x1b[2J\n"}}, "fix it"};
  EXPECT_EQ(to_text(result),
            "  FAIL   register     write 1\n"
            "                      request:  SET 1 1\n"
            "                      response: ERR\\r\\n\\x1b[2J\n"
            "                      hint:     fix it\n");
  result.status = TestStatus::passed;
  EXPECT_EQ(to_text(result), "  ok     register     write 1\n");
}

TEST(TargetTestResults, ShowTheStartOfTheLastRequests) {
  TargetTestResult result{TestStatus::failed, "set", "read"};
  for (int i = 1; i <= 100; ++i) result.requests.push_back({"GET " + std::to_string(i), std::string(10'000, 'x')});
  EXPECT_THAT(to_text(result), AllOf(HasSubstr("95 of 100 requests"), HasSubstr("GET 100\n"), HasSubstr("xxx...\n")));
  EXPECT_LT(to_text(result).size(), 6000U);
}

TEST(TargetTestResults, HideSecretsEvenWhereTheTextIsCut) {
  const std::string secret = "hunter-0123456789";
  add_secret(secret);
  EXPECT_THAT(to_text({TestStatus::failed, "register", secret, {{secret, std::string(990, ' ') + secret}}}),
              Not(HasSubstr("hunter")));
}

}  // namespace
}  // namespace ordeal::harness
