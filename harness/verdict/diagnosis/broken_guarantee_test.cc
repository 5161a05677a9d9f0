#include "harness/verdict/diagnosis/broken_guarantee.h"

#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

TEST(BrokenGuarantee, DescribesAFailedOperationInPlainWordsAndKeepsItApartFromOutages) {
  using enum checker::Verdict;
  const struct {
    const char *check, *anomaly;
    checker::Verdict verdict;
    const char* title;
  } rows[]{{"step-down", "late", unavailable, "A leader that is cut off from its majority does not step down in time"},
           {"steps", "addition-fails", unavailable, "A healthy cluster does not add a member"},
           {"steps", "restore-changes-state", invalid, "A restored cluster has the wrong data"},
           {"steps", "assert-term", invalid, "A step fails: assert term"}};
  for (const auto& row : rows) {
    const RunFailure failure = named_failure(row.check, row.anomaly, "nodes", row.verdict);
    EXPECT_EQ(broken_guarantee(failure).title, row.title);
    EXPECT_EQ(broken_guarantee(failure).name, failure.without_fault());
  }
}

}  // namespace
}  // namespace ordeal::harness
