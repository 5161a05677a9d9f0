// For tests: the parts of a text that is too long to be printed by a failing matcher, such as a page.

#pragma once

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace ordeal::harness {

inline bool contains(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

// A failure names the first part that is missing.
inline testing::AssertionResult has_parts(const std::string& text, const std::vector<std::string>& parts) {
  for (const std::string& part : parts) {
    if (!contains(text, part)) return testing::AssertionFailure() << "missing: " << part;
  }
  return testing::AssertionSuccess();
}

// Replaces the first `part`. The test fails if there is none.
inline std::string replaced(std::string text, const std::string& part, const std::string& by) {
  const std::size_t at = text.find(part);
  EXPECT_NE(at, std::string::npos) << part;
  return at == std::string::npos ? text : text.replace(at, part.size(), by);
}

}  // namespace ordeal::harness
