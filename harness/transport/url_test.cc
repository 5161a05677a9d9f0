#include "harness/transport/url.h"

#include <gtest/gtest.h>

namespace ordeal::harness {
namespace {

TEST(WebAddresses, SayWhatIsAskedForAndAreWrittenBack) {
  const std::pair<const char*, WebAddress> cases[] = {
      {"/", {}},
      {"/runs?page=2&plan=a%26b", {.path = {"runs"}, .is_folder = false, .query = {{"page", "2"}, {"plan", "a&b"}}}},
      {"/store/a%20b/%3Ci%3E/", {.path = {"store", "a b", "<i>"}, .is_folder = true}},
      {"/store/n1%2Bn2", {.path = {"store", "n1+n2"}, .is_folder = false}},
  };
  for (const auto& [text, address] : cases) {
    const auto parsed = parse_address(text);
    ASSERT_TRUE(parsed) << text;
    EXPECT_EQ(*parsed, address) << text;
    EXPECT_EQ(to_string(*parsed), text);
  }
  EXPECT_EQ(parse_address("/runs?plan=a+b")->asked("plan"), "a b") << "as forms send a blank";
  EXPECT_EQ(parse_address("/runs?plan=[a|b]").value().asked("plan"), "[a|b]") << "as typed into a browser";
  EXPECT_EQ(parse_address("/runs")->asked("plan"), "");
}

TEST(WebAddresses, KeepEveryByteOfANameOrAValue) {
  for (int byte = 1; byte < 256; ++byte) {
    if (byte == '/') continue;
    const std::string text = {static_cast<char>(byte), 'x', static_cast<char>(byte)};
    const WebAddress address{.path = {text, text}, .query = {{text, text}, {"plan", text}}};
    EXPECT_EQ(parse_address(to_string(address)), address) << byte;
  }
}

TEST(Urls, AreEncodedExceptForUnreservedCharacters) {
  EXPECT_EQ(percent_encoded(""), "");
  EXPECT_EQ(percent_encoded("aZ9-._~ /+%41\xff"), "aZ9-._~%20%2F%2B%2541%FF");
  EXPECT_EQ(url_path("a b/c:d?/"), "a%20b/c%3Ad%3F/");
}

TEST(WebAddresses, LeadNowhereElse) {
  for (const char* text :
       {"", "runs", "http://example.org/", "*", "//example.org/", "/store/../x", "/store/%2e%2e/x", "/store/./x",
        "/store//x", "/store/a%2Fb", "/store/%00", "/store/%", "/store/%2", "/store/%zz", "/runs?plan=%"}) {
    EXPECT_FALSE(parse_address(text)) << text;
  }
}

}  // namespace
}  // namespace ordeal::harness
