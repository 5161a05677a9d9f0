#include "harness/report/html/markup.h"

#include <gtest/gtest.h>

#include <stdexcept>

#include "harness/report/testing/text_parts.h"

namespace ordeal::harness {
namespace {

TEST(Templates, EscapeTextExactlyOnceAtAnyDepth) {
  const TemplateList items{{{"text", "<" + hyperlink("?a&b\"", "<i>")}}, {{"text", 0}}};
  EXPECT_EQ(render("page.html#list", {{"items", items}}).str(),
            "<ul><li>&lt;<a href=\"?a&amp;b&quot;\">&lt;i&gt;</a></li><li>0</li></ul>");
}

TEST(Templates, DoNotExpandTagsInValues) {
  EXPECT_EQ(hyperlink("x", "{{url}}\n\n{{#").str(), "<a href=\"x\">{{url}}\n\n{{#</a>");
}

TEST(Templates, SkipASectionWhoseValueIsFalseOrEmpty) {
  for (const TemplateField& field : TemplateFields{{"items", false}, {"items", ""}, {"items", TemplateList()}}) {
    EXPECT_EQ(render("page.html#list", {field}).str(), "<ul></ul>");
  }
}

TEST(Templates, RejectMisspelledNames) {
  EXPECT_THROW(render("pgae.html#link", {}), std::logic_error);
  EXPECT_THROW(render("page.html#lin", {}), std::logic_error);
  EXPECT_THROW(render("page.html#link", {{"url", "x"}, {"txet", "y"}}), std::logic_error);
}

TEST(HtmlPage, AllowsNoScriptAndDoesNotRefreshByDefault) {
  const std::string page = html_page("title", "body");
  EXPECT_TRUE(contains(page, "content=\"default-src 'none'; style-src 'unsafe-inline'\">"));
  EXPECT_FALSE(contains(page, "refresh"));
  EXPECT_TRUE(contains(html_page("title", "body", {.refresh_s = 2}), "http-equiv=\"refresh\" content=\"2\""));
}

}  // namespace
}  // namespace ordeal::harness
