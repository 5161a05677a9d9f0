#include "harness/cluster/evidence_redaction.h"

#include <gtest/gtest.h>

#include "harness/cluster/secrets.h"

namespace ordeal::harness {
namespace {

TEST(EvidenceRedaction, HidesUndeclaredCredentialsAndKeepsOtherSettings) {
  const std::pair<const char*, const char*> table[] = {
      {"db --password=abc --id=1", "db --password=****** --id=1"},
      {"requirepass abc\nport 1", "requirepass ******\nport 1"},
      {R"({"api_key": "a b", "key": "7"})", R"({"api_key": ******, "key": "7"})"},
      {"GET /7?token=abc&stale (Authorization: Bearer abc)",
       "GET /7?token=******&stale (Authorization: Bearer ******)"},
      {"pg://me:abc@n1:5432/db", "pg://me:******@n1:5432/db"},
      {"-----BEGIN EC PRIVATE KEY-----\nabc\n-----END", "-----BEGIN EC PRIVATE KEY-----******-----END"},
      {"--no-password --token-ttl=5 http://n1:80", "--no-password --token-ttl=5 http://n1:80"}};
  for (const auto& [text, expected] : table) EXPECT_EQ(without_credentials(text), expected);
  EXPECT_EQ(without_credentials("token expired; token=abc", /*is_prose=*/true), "token expired; token=******");
}

TEST(EvidenceRedaction, LeavesNoPartOfASecretAtACut) {
  add_secret("cut-in-two");
  EXPECT_EQ(without_middle("a cut-in-two 000041", 8), "a **[... 11 bytes omitted ...]0041");
}

}  // namespace
}  // namespace ordeal::harness
