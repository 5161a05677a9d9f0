#include "harness/campaign/serve/served_file.h"

#include <gtest/gtest.h>

#include "harness/report/testing/text_parts.h"

namespace ordeal::harness {
namespace {

TEST(ServedFiles, ArePagesOnlyWhereOrdealWroteThem) {
  const std::string html = "<!DOCTYPE html><script>alert(1)</script>";
  const ServedFile report = served_as(/*is_report=*/true, html.size(), html);
  EXPECT_EQ(report.type, "text/html; charset=utf-8");
  EXPECT_TRUE(contains(report.policy, "sandbox allow-scripts"));
  EXPECT_FALSE(contains(report.policy, "allow-same-origin")) << "it could read the other pages";
  EXPECT_EQ(served_as(/*is_report=*/false, html.size(), html).type, "text/plain; charset=utf-8");
}

TEST(ServedFiles, AreSavedWhereABrowserHasNothingToShow) {
  EXPECT_FALSE(served_as(false, 0, "").is_saved);
  EXPECT_FALSE(served_as(false, 10, "2026 I n1").is_saved);
  EXPECT_TRUE(served_as(false, 10, std::string("WAL\0\1", 5)).is_saved);
  EXPECT_TRUE(served_as(false, 10, "\x28\xB5\x2F\xFD ...").is_saved) << "a packed history";
  EXPECT_TRUE(served_as(false, std::uint64_t{1} << 30, "{\"index\":0").is_saved) << "a browser would choke on it";
}

}  // namespace
}  // namespace ordeal::harness
