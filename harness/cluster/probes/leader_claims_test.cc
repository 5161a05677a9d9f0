#include "harness/cluster/probes/leader_claims.h"

#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

using std::chrono::milliseconds;

const LeaderClaims::Time start{};

TEST(LeaderClaims, NobodyLeadsUntilSomebodyClaimsIt) {
  EXPECT_EQ(LeaderClaims().leader(start), std::nullopt);
}

TEST(LeaderClaims, TheLargestTermIsBelievedWhateverTheOrder) {
  LeaderClaims claims;
  claims.add("n1", 3, start);
  EXPECT_EQ(claims.leader(start), "n1");
  claims.add("n2", 10, start);
  EXPECT_EQ(claims.leader(start), "n2");
  claims.add("n3", 9, start + milliseconds(5));
  EXPECT_EQ(claims.leader(start + milliseconds(5)), "n2");
}

TEST(LeaderClaims, OfEqualTermsTheLaterClaimIsBelieved) {
  LeaderClaims claims;
  claims.add("n2", 3, start + milliseconds(1));
  claims.add("n1", 3, start + milliseconds(2));
  claims.add("n3", 3, start);
  EXPECT_EQ(claims.leader(start + milliseconds(2)), "n1");
}

TEST(LeaderClaims, AClaimExpiresAndIsRenewedByItsRepetition) {
  LeaderClaims claims;
  claims.add("n1", 3, start);
  claims.add("n2", 4, start + milliseconds(200));
  claims.add("n1", 3, start + milliseconds(900));
  EXPECT_EQ(claims.leader(start + milliseconds(1200)), "n2");
  EXPECT_EQ(claims.leader(start + milliseconds(1201)), "n1");
  EXPECT_EQ(claims.leader(start + milliseconds(1901)), std::nullopt);
}

TEST(LeaderClaims, AWithdrawnClaimIsNotBelieved) {
  LeaderClaims claims;
  claims.add("n1", 3, start);
  claims.add("n2", 4, start);
  claims.withdraw("n2");
  claims.withdraw("n9");
  EXPECT_EQ(claims.leader(start), "n1");
}

}  // namespace
}  // namespace ordeal::harness
