#include "checker/alike_values.h"

#include <gtest/gtest.h>

#include <vector>

namespace ordeal::checker {
namespace {

TEST(AlikeValues, AreToldApartInWords) {
  struct Case {
    Value one, other;
    std::string words;
  };
  const std::vector<Case> cases = {
      {12, 12, ""},
      {12, 13, ""},
      {Nil(), 13, ""},
      {12, "13", ""},
      {"12", 12, "\"12\" is a string and 12 is a number"},
      {true, "true", "true is a boolean and \"true\" is a string"},
      {List{"row", 3}, 3, "[\"row\", 3] is a list that contains 3"},
      {3, List{3}, "[3] is a list that contains 3"},
      {Map{{"value", "a"}, {"version", 1}}, "a", "{\"value\": \"a\", \"version\": 1} is a map that contains \"a\""},
      {Map{{"value", "a"}, {"version", 1}}, Map{{"version", 2}, {"value", "a"}}, "the two values differ in version"},
      {Map{{"value", "a"}, {"version", 1}}, Map{{"value", "b"}, {"version", 2}}, ""},
      {"a", "a\n", "\"a\" and \"a\\n\" differ in whitespace"},
      {"a", "b", ""},
      {"", " ", "\"\" and \" \" differ in whitespace"},
  };
  for (const Case& c : cases) EXPECT_EQ(why_not_equal(c.one, c.other), c.words);
}

}  // namespace
}  // namespace ordeal::checker
