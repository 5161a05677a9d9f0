#include "harness/report/table.h"

#include <gtest/gtest.h>

#include "harness/report/testing/text_parts.h"

namespace ordeal::harness {
namespace {

TEST(ReportTables, ShowTheSameCellsSafelyAsTextAndAsHtml) {
  ReportTable table{.columns = {{"name"}, {"runs", "number", 6}}, .style = "list"};
  EXPECT_TRUE(table.html().empty());
  table.add({"<µ\x1b>", "7"}, "bad");
  EXPECT_EQ(table.text(2),
            "name         runs\n"
            "  <µ\\x1b>       7");
  EXPECT_TRUE(contains(table.html().str(),
                       "<tr class=\"bad\"><td>&lt;µ�&gt;</td><td class=\"number\" data-unit=\"runs\">7</td></tr>"));
}

TEST(ReportTables, ThatAreVeryLongKeepTheirFirstRowsAndTheSum) {
  Results results;
  for (int f = 1001; f <= 1400; ++f) results.operations[std::to_string(f)].ok = 1;
  const std::string html = operation_table(results).html().str();
  EXPECT_TRUE(has_parts(html, {"<td>1300</td>", "<td>all</td>", "the first 300 of 400; the rest are in results.json"}));
  EXPECT_FALSE(contains(html, "<td>1301</td>"));
}

}  // namespace
}  // namespace ordeal::harness
